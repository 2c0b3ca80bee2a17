package dev.mainstay.cluster.facts;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSettings;
import dev.mainstay.model.NodeSpec;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The kubelet settings that new clusters get: graceful node shutdown and reserved memory. The
 * kubelet rejects some combinations, so a user's setting replaces the default of its whole topic.
 */
public final class KubeletDefaults {
  public static final String BY_PRIORITY = "shutdownGracePeriodByPodPriority";
  public static final String PERIOD = "shutdownGracePeriod";
  public static final String CRITICAL_PERIOD = "shutdownGracePeriodCriticalPods";

  /** The priority of the class system-cluster-critical. */
  public static final int CLUSTER_CRITICAL = 2_000_000_000;

  /** The priority of the class system-node-critical, which the control plane has. */
  public static final int NODE_CRITICAL = 2_000_001_000;

  private static final String RESERVED = "kubeReserved";

  /** This leaves room for pods on the smallest worker that the preflight checks accept. */
  private static final String MEMORY = "384Mi";

  /**
   * With {@code shutdownGracePeriod}, CoreDNS and the ingress would stop together with kube-proxy
   * and the control plane, which must first remove them from their Services.
   */
  private static final List<Map<String, Integer>> GROUPS =
      List.of(group(0, 30), group(CLUSTER_CRITICAL, 20), group(NODE_CRITICAL, 10));

  private KubeletDefaults() {}

  /** The same cluster with the defaults on each node whose settings allow them. */
  public static ClusterSpec addedTo(ClusterSpec spec) {
    Map<String, Object> own = spec.settings().kubelet();
    Map<String, Object> defaults = new TreeMap<>();
    if (!configuresShutdown(own)) {
      defaults.put(BY_PRIORITY, GROUPS);
    }
    if (!reservesMemory(own)) {
      defaults.put(RESERVED, Map.of("memory", MEMORY));
    }
    return spec.with(
            spec.settings().withKubelet(settings(defaults).overriddenBy(settings(own)).kubelet()))
        .withNodes(
            spec.nodes().stream()
                .map(node -> withoutConflicts(spec, node, defaults.keySet()))
                .toList());
  }

  /** A node's settings are a patch of the cluster's, so empty values must cancel the defaults. */
  private static NodeSpec withoutConflicts(ClusterSpec spec, NodeSpec node, Set<String> defaults) {
    Map<String, Object> own = spec.overridesOf(node).kubelet();
    Map<String, Object> empty = new TreeMap<>();
    if (defaults.contains(BY_PRIORITY)
        && configuresShutdown(own)
        && !own.containsKey(BY_PRIORITY)) {
      empty.put(BY_PRIORITY, List.of());
    }
    if (defaults.contains(RESERVED) && reservesMemory(own) && !hasMemory(own, RESERVED)) {
      empty.put(RESERVED, Map.of("memory", "0"));
    }
    return empty.isEmpty() ? node : node.with(node.settings().overriddenBy(settings(empty)));
  }

  private static boolean configuresShutdown(Map<String, Object> kubelet) {
    return Stream.of(BY_PRIORITY, PERIOD, CRITICAL_PERIOD).anyMatch(kubelet::containsKey)
        || (kubelet.get("featureGates") instanceof Map<?, ?> gates
            && Stream.of(
                    "AllBeta", "GracefulNodeShutdown", "GracefulNodeShutdownBasedOnPodPriority")
                .anyMatch(gate -> Boolean.FALSE.equals(gates.get(gate))));
  }

  /** The kubelet requires {@code reservedMemory} to match the sum of all reservations. */
  private static boolean reservesMemory(Map<String, Object> kubelet) {
    return hasMemory(kubelet, RESERVED)
        || hasMemory(kubelet, "systemReserved")
        || kubelet.containsKey("reservedMemory")
        // With this key, the reservation can become a memory limit for the kubelet itself.
        || kubelet.containsKey("kubeReservedCgroup");
  }

  private static boolean hasMemory(Map<String, Object> kubelet, String key) {
    return kubelet.get(key) instanceof Map<?, ?> resources && resources.containsKey("memory");
  }

  private static NodeSettings settings(Map<String, Object> kubelet) {
    return new NodeSettings(kubelet, NodeSettings.NONE.containerd(), NodeSettings.NONE.host());
  }

  private static Map<String, Integer> group(int priority, int seconds) {
    return Collections.unmodifiableMap(
        new TreeMap<>(Map.of("priority", priority, "shutdownGracePeriodSeconds", seconds)));
  }
}
