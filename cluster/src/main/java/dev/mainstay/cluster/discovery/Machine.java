package dev.mainstay.cluster.discovery;

import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.cluster.facts.HostsFile;
import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * What a host reports about itself.
 *
 * @param identity that of a node or a spare
 * @param generation that of its block in /etc/hosts; 0 without one
 * @param addresses those of all its interfaces
 */
record Machine(
    Optional<NodeIdentity> identity, String machineId, int generation, List<Address> addresses) {
  private static final Duration DEADLINE = Duration.ofSeconds(10);

  static Machine read(Hosts hosts, NodeSpec node) throws InterruptedException {
    HostReport lines =
        HostReport.parse(
            new RemoteScripts(hosts)
                .read(node, "identifying the machine", "discovery/identify", List.of(), DEADLINE));
    UnaryOperator<String> value = key -> String.join("\n", lines.all(key));
    return new Machine(
        Optional.of(value.apply("node-json"))
            .filter(json -> !json.isEmpty())
            .flatMap(json -> GoJson.tryRead(json, NodeIdentity.class))
            .filter(its -> !its.node().isEmpty()),
        value.apply("machine-id"),
        new HostsFile(value.apply("hosts") + "\n").generation(),
        lines.all("address").stream().flatMap(text -> Address.parse(text).stream()).toList());
  }

  /** Whether its identity names another node or another cluster. */
  boolean isOtherThan(ClusterName cluster, NodeName node) {
    return identity
        .filter(its -> !its.cluster().equals(cluster.value()) || !its.node().equals(node.value()))
        .isPresent();
  }

  /** Why it is not verifiably a machine of {@code cluster}; empty if it is one. */
  Optional<String> doubt(ClusterName cluster) {
    if (identity.isEmpty()) {
      return Optional.of("Mainstay has not installed it as a node or a spare");
    }
    NodeIdentity its = identity.get();
    if (!its.cluster().equals(cluster.value())) {
      return Optional.of("it belongs to the cluster " + its.cluster());
    }
    return its.machineId().isEmpty() || its.machineId().equals(machineId)
        ? Optional.empty()
        : Optional.of("its machine ID differs from the recorded one");
  }
}
