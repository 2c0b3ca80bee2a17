package dev.mainstay.server.clusters;

import dev.mainstay.model.Address;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.KeyMatches;
import java.util.List;
import java.util.Optional;

/** Passes every call to other hosts. A subclass overrides the calls that it changes. */
public abstract class ForwardingHosts implements Hosts {
  private final Hosts target;

  protected ForwardingHosts(Hosts target) {
    this.target = target;
  }

  @Override
  public Host login(NodeSpec node) throws InterruptedException {
    return target.login(node);
  }

  @Override
  public KeyMatches findKeys(List<NodeSpec> nodes, List<Address> addresses)
      throws InterruptedException {
    return target.findKeys(nodes, addresses);
  }

  @Override
  public Optional<String> loginKey(NodeSpec node) {
    return target.loginKey(node);
  }

  @Override
  public void close() {
    target.close();
  }
}
