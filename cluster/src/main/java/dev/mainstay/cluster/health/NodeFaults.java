package dev.mainstay.cluster.health;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.DiskUsage;
import dev.mainstay.cluster.facts.EtcdCrash;
import dev.mainstay.cluster.facts.NodeRuntime;
import dev.mainstay.cluster.facts.PathLimit;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds the node faults that {@code apply} cannot repair. A pure function of the observed facts.
 */
public final class NodeFaults {
  private static final int NAMES_SHOWN = 3;

  private NodeFaults() {}

  /** Full disks, duplicate manifests and crashing etcd members, in the file's order of nodes. */
  public static List<Problem> all(ClusterSpec spec, ClusterFacts facts) {
    List<Problem> problems = new ArrayList<>();
    for (NodeSpec node : spec.nodes()) {
      if (facts.isNode(node)) {
        NodeRuntime runtime = facts.host(node.name()).orElseThrow().runtime();
        problems.addAll(DiskUsage.problems(node, runtime.disks()));
        runtime.staticPods().duplicates().forEach(file -> problems.add(file.problem(node.name())));
        etcdCrash(spec, facts, node).ifPresent(problems::add);
      }
    }
    return problems;
  }

  /** Why etcd exits on {@code node}, unless a restore or the loss of its data explains that. */
  public static Optional<Problem> etcdCrash(ClusterSpec spec, ClusterFacts facts, NodeSpec node) {
    return facts
        .host(node.name())
        .filter(host ->
            host.isProvisioned() && !host.traces().isInRestore() && !host.hasLostItsMember())
        .flatMap(host -> host.runtime().etcdCrash())
        .map(crash ->
            crash.problem(
                node.name(),
                facts.api().isPresent(),
                facts.members(spec).stream()
                    .anyMatch(other -> !other.equals(node) && !hasCorruptData(facts, other))));
  }

  /** Whether etcd exits on {@code master} because of its data. */
  public static boolean hasCorruptData(ClusterFacts facts, NodeSpec master) {
    return facts
        .host(master.name())
        .flatMap(host -> host.runtime().etcdCrash())
        .filter(EtcdCrash::isDataCorrupt)
        .isPresent();
  }

  /**
   * An error for each node whose full-size packets do not reach others. All errors advise the same
   * {@code network.mtu}: the smallest size that was measured.
   */
  public static List<Problem> pathLimits(
      ClusterSpec spec, ClusterFacts facts, Map<NodeName, List<PathLimit>> limits) {
    int smallest =
        limits.values().stream().flatMap(List::stream).mapToInt(PathLimit::passes).min().orElse(0);
    if (smallest == 0) {
      return List.of();
    }
    Map<Address, String> names = namesByAddress(spec, facts);
    List<Problem> problems = new ArrayList<>();
    for (NodeSpec node : spec.nodes()) {
      List<PathLimit> its = limits.getOrDefault(node.name(), List.of());
      its.stream()
          .min(Comparator.comparingInt(PathLimit::passes))
          .ifPresent(worst ->
              problems.add(
                  Problem.error(
                      ObservationError.LARGE_PACKETS_DROPPED,
                      node.name().value(),
                      "packets of %d bytes to %s are dropped; the largest packet that gets through is %d bytes"
                          .formatted(
                              worst.expected(),
                              its.stream()
                                  .map(
                                      one -> names.getOrDefault(one.target(), one.target().value()))
                                  .distinct()
                                  .sorted()
                                  .limit(NAMES_SHOWN)
                                  .collect(Collectors.joining(", ")),
                              worst.passes()),
                      Message.of(
                          "Fix the MTU of the network between the nodes, or set `network: {mtu:"
                              + " %d}` in the cluster file and run %s.",
                          smallest, mainstay("apply")))));
    }
    return problems;
  }

  /** Node names by their own address and by the first address of their pod network. */
  private static Map<Address, String> namesByAddress(ClusterSpec spec, ClusterFacts facts) {
    Map<Address, String> names = new HashMap<>();
    spec.nodes().forEach(node -> names.put(node.address(), node.name().value()));
    for (ClusterApi.KubeNode node : facts.api().map(ClusterApi::nodes).orElse(List.of())) {
      for (String network : node.podNetworks()) {
        Address.parse(network.split("/", 2)[0])
            .ifPresent(address -> names.put(address, node.name().split("[.]", 2)[0]));
      }
    }
    return names;
  }
}
