package dev.mainstay.server.health;

import dev.mainstay.model.Address;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.KeyMatches;
import dev.mainstay.ssh.KnownHosts;
import java.util.List;

/** Lets several read-only operations use the same SSH connections, until it is closed. */
final class SharedLogins implements AutoCloseable {
  private final ManagedCluster original;
  private final Hosts hosts;

  SharedLogins(ManagedCluster cluster) {
    this.original = cluster;
    this.hosts = cluster.transport().apply(new KnownHosts(cluster.home().knownHosts()));
  }

  ManagedCluster cluster() {
    Hosts borrowed =
        new Hosts() {
          @Override
          public Host login(NodeSpec node) throws InterruptedException {
            return hosts.login(node);
          }

          @Override
          public KeyMatches findKeys(List<NodeSpec> nodes, List<Address> addresses)
              throws InterruptedException {
            return hosts.findKeys(nodes, addresses);
          }

          @Override
          public void close() {}
        };
    return original.through(_ -> borrowed);
  }

  @Override
  public void close() {
    hosts.close();
  }
}
