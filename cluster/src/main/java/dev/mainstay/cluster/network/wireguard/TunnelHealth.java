package dev.mainstay.cluster.network.wireguard;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.TunnelState;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.PodEncryption;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.ProblemSummary;
import dev.mainstay.model.file.PodEncryptionKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds tunnels that are down, pairs of nodes that cannot reach each other, and clear text. */
record TunnelHealth(ClusterSpec spec, ClusterFacts facts) {

  List<Problem> problems() {
    if (!PodEncryptionKey.usesHostTunnel(spec)) {
      return StopEncrypting.step(spec, facts).stream()
          .map(_ ->
              Problem.warning(
                  StatusError.CONFIGURATION_DRIFT,
                  "network.encrypt",
                  "encryption is turned off, but some nodes still have a WireGuard tunnel",
                  ClusterHealth.REPAIR))
          .toList();
    }
    Tunnels tunnels = new Tunnels(spec, facts);
    List<NodeSpec> nodes = spec.nodes().stream().filter(facts::isNode).toList();
    boolean isRequired = PodEncryption.isRequired(spec, facts);
    Map<String, TunnelState> states = new TreeMap<>();
    nodes.stream()
        .filter(node -> isRequired || tunnels.of(node).isInstalled())
        .forEach(node -> states.put(node.name().value(), tunnels.of(node)));
    List<Problem> problems = new ArrayList<>();
    connections(states)
        .forEach(problem -> problems.add(isRequired ? problem : problem.asWarning()));
    if (nodes.stream().anyMatch(node -> tunnels.of(node).mode() != TunnelState.Mode.REQUIRE)) {
      problems.add(
          Problem.warning(
              WireGuardError.POD_TRAFFIC_UNENCRYPTED,
              "network.encrypt",
              "the traffic of pods between nodes is not encrypted yet",
              Message.of(
                  "Run %s while all nodes are reachable. To keep sending clear text, set"
                      + " `network.encrypt` to false.",
                  mainstay("apply"))));
    }
    List<String> bypassing =
        nodes.stream()
            .filter(node ->
                spec.network().plugin() == NetworkSpec.Plugin.NONE
                    && tunnels.of(node).carriesTraffic()
                    && tunnels.of(node).flannelAddresses().isEmpty())
            .map(node -> node.name().value())
            .toList();
    if (!bypassing.isEmpty()) {
      problems.add(
          Problem.error(
              WireGuardError.POD_TRAFFIC_UNENCRYPTED,
              "network.encrypt",
              "flannel's VXLAN does not run on %s, and no other pod network is encrypted"
                  .formatted(ProblemSummary.names(bypassing)),
              "Start flannel there. With another network plugin, set `network.encrypt` to false and"
                  + " use the plugin's own encryption."));
    }
    if (!tunnels.installed().isEmpty()
        && (tunnels.hasOutdatedLists()
            || !tunnels.installed().stream().allMatch(tunnels::isListed))) {
      problems.add(
          Problem.warning(
              WireGuardError.WIREGUARD_PEERS_OUTDATED,
              "wireguard",
              "the list of WireGuard peers is outdated on a node or in the API",
              ClusterHealth.REPAIR));
    }
    return problems;
  }

  /** The errors of the tunnels with these node names. Each pair is named once, at its worse end. */
  static List<Problem> connections(Map<String, TunnelState> states) {
    List<Problem> problems = new ArrayList<>();
    Map<String, Set<String>> silent = new TreeMap<>();
    states.forEach((name, state) -> {
      if (state.isDown() || !state.isInstalled()) {
        problems.add(
            Problem.error(
                WireGuardError.WIREGUARD_DOWN,
                name,
                "the WireGuard tunnel is down, or its rules were changed",
                Message.of(
                    "The node normally repairs it within seconds. If it does not, run %s, and check"
                        + " `journalctl -u mainstay-wireguard` on the node.",
                    mainstay("apply"))));
      } else {
        silent.put(name, new TreeSet<>());
      }
    });
    silent.forEach((name, others) -> {
      for (String other : Objects.requireNonNull(states.get(name)).silent()) {
        Optional.ofNullable(silent.get(other))
            .ifPresent(its -> {
              its.add(name);
              others.add(other);
            });
      }
    });
    Set<String> reported = new HashSet<>();
    silent.entrySet().stream()
        .sorted(Comparator.comparingInt(node -> -node.getValue().size()))
        .forEach(node -> {
          List<String> others =
              node.getValue().stream().filter(other -> !reported.contains(other)).toList();
          reported.add(node.getKey());
          if (!others.isEmpty()) {
            problems.add(
                Problem.error(
                    WireGuardError.WIREGUARD_BLOCKED,
                    node.getKey(),
                    "has no WireGuard handshake with %s on UDP port %d"
                        .formatted(ProblemSummary.names(others), TunnelState.PORT),
                    "Allow this port between the nodes, in the hosts' firewalls and in any firewall"
                        + " of your provider."));
          }
        });
    return problems;
  }
}
