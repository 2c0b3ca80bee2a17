package dev.mainstay.features.servers;

import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import dev.mainstay.model.SshSpec;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.model.provider.NodeGroups;
import java.util.Objects;
import java.util.Optional;

/** What a node of a group has of its own. {@code sshAddress} and {@code serverId} may be empty. */
public record Member(
    NodeName name, Address address, String sshAddress, String hostKey, String serverId) {
  public Member {
    // Release 0.2.0 has stored members without this field.
    serverId = Objects.requireNonNullElse(serverId, "");
  }

  /** {@code server} must be ready. */
  public static Member of(Server server) {
    return of(server, Labels.key(server, Labels.HOST_KEY).orElseThrow());
  }

  static Member of(Server server, String hostKey) {
    return new Member(
        Labels.node(server),
        new Address(server.address()),
        Address.parse(server.sshAddress()).map(Address::value).orElse(""),
        hostKey,
        server.id());
  }

  static Member of(NodeSpec node) {
    return new Member(
        node.name(),
        node.address(),
        node.ssh().address().orElse(""),
        node.ssh().hostKey().orElse(""),
        NodeGroup.serverId(node));
  }

  /** A name alone proves nothing. */
  boolean runsOn(Server server) {
    return server.label(Labels.NODE).equals(name.value())
        && Labels.key(server, Labels.HOST_KEY).equals(Optional.of(hostKey));
  }

  /** A member whose group was deleted from {@code file} gets only a login. */
  public NodeSpec in(ClusterSpec file) {
    NodeSpec node =
        NodeGroups.groupOf(file, name)
            .map(group -> group.node(name, serverId))
            .orElseGet(() ->
                new NodeSpec(
                    name, Role.WORKER, address, file.masters().getFirst().ssh().ofAnotherHost()));
    // The user data has created this account, whatever ssh_config says.
    return node.at(
        address,
        node.ssh()
            .with(SshSpec.Defaults.NONE)
            .withHostKey(Optional.of(hostKey))
            .withAddress(Optional.of(sshAddress).filter(_ -> !sshAddress.isEmpty())));
  }
}
