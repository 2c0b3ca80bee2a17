package dev.mainstay.features.autopilot.instance;

import dev.mainstay.model.Address;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.SshSpec;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.KeyMatches;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The logins of a master. It connects to node addresses, because a firewall may keep it from the
 * addresses and the jump hosts that the control machine uses.
 *
 * @param masterKeys the lines for authorized_keys of all masters
 */
record MasterHosts(
    Hosts transport, Path key, Map<String, Instance.Login> logins, List<String> masterKeys)
    implements Hosts {
  private NodeSpec direct(NodeSpec node) {
    SshSpec ssh = node.ssh();
    Optional<Instance.Login> listed = Optional.ofNullable(logins.get(node.name().value()));
    return node.at(
        node.address(),
        new SshSpec(
            listed.map(Instance.Login::user).orElse(ssh.user()),
            Optional.of(key),
            listed.map(Instance.Login::port).orElse(ssh.port()),
            Optional.empty(),
            listed.map(Instance.Login::hostKey).or(ssh::hostKey)));
  }

  @Override
  public Host login(NodeSpec node) throws InterruptedException {
    return transport.login(node.hasMachine() ? direct(node) : node);
  }

  @Override
  public KeyMatches findKeys(List<NodeSpec> nodes, List<Address> addresses)
      throws InterruptedException {
    return transport.findKeys(nodes.stream().map(this::direct).toList(), addresses);
  }

  /** The comment of the key lets a later plan revoke it. */
  @Override
  public Optional<String> loginKey(NodeSpec node) {
    return transport
        .loginKey(direct(node))
        .flatMap(own -> masterKeys.stream().filter(line -> line.startsWith(own + " ")).findFirst());
  }

  @Override
  public List<String> peerKeys() {
    return masterKeys;
  }

  @Override
  public void close() {
    transport.close();
  }
}
