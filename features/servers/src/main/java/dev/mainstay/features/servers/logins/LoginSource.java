package dev.mainstay.features.servers.logins;

import dev.mainstay.cluster.remote.KeyedLines;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.model.storage.WholeFile;
import dev.mainstay.ssh.Hosts;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Compares {@code provider.allow} with the address that this machine logs in from. Only a server
 * knows that address, because it may be that of a NAT gateway or of a jump host.
 */
public record LoginSource(Hosts hosts, ClusterHome home) {
  private static final int SERVERS_QUERIED = 3;
  private static final Duration DEADLINE = Duration.ofSeconds(20);

  /**
   * A warning if the address is excluded. If no server responds, the last known address counts.
   *
   * @param current the cluster file with the nodes that it has now
   */
  public List<Problem> warnings(ClusterSpec current) throws InterruptedException {
    List<Cidr> allow = current.get(NodeGroups.KEY).allow();
    if (allow.isEmpty()) {
      return List.of();
    }
    Optional<Address> now = query(current);
    now.ifPresent(this::remember);
    return now
        .or(this::remembered)
        .filter(source -> allow.stream().noneMatch(network -> network.contains(source)))
        // The provider's firewall does not filter the traffic between nodes.
        .filter(source ->
            !source.isLoopback()
                && current.nodes().stream().map(NodeSpec::address).noneMatch(source::equals))
        .map(source ->
            Problem.warning(
                LoginError.CONTROL_MACHINE_NOT_ALLOWED,
                "provider.allow",
                "does not include %s, the address that this machine last logged in from"
                    .formatted(source),
                "Add that address. Otherwise the provider's firewall keeps this machine from"
                    + " reaching SSH and the API."))
        .stream()
        .toList();
  }

  /** The first response counts, so a dead server causes no delay. */
  private Optional<Address> query(ClusterSpec current) throws InterruptedException {
    return FanOut.first(
        current.nodes().stream()
            .filter(node -> node.hasMachine() && NodeGroups.isInGroup(current, node.name()))
            .limit(SERVERS_QUERIED)
            .toList(),
        node -> seenBy(node).orElseThrow());
  }

  private Optional<Address> seenBy(NodeSpec node) throws InterruptedException {
    String output =
        new RemoteScripts(hosts)
            .read(
                node, "reading the login's address", "servers/logins/source", List.of(), DEADLINE);
    return Address.parse(KeyedLines.parse(output).getOrDefault("source", List.of("")).getFirst());
  }

  private void remember(Address source) {
    try {
      Files.createDirectories(home.directory());
      WholeFile.write(home.loginSource(), source + "\n", "rw-r--r--");
    } catch (IOException _) {
      // A plan also works in a read-only directory.
    }
  }

  private Optional<Address> remembered() {
    try {
      return Address.parse(Files.readString(home.loginSource()).strip());
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
