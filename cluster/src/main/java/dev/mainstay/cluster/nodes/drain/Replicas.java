package dev.mainstay.cluster.nodes.drain;

import dev.mainstay.cluster.remote.KeyedLines;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The pods of one controller, except for a DaemonSet.
 *
 * @param workload {@code NAMESPACE/KIND/NAME}
 * @param desired for a controller without a count, such as a Job, its number of pods
 * @param ready without the pods on nodes that are not Ready
 * @param changing the pods that start or terminate
 * @param isSettled whether waiting changes nothing: no pod is about to be created, to start or to
 *     exit. The missing pods are unschedulable, or on nodes that are not Ready
 */
record Replicas(
    String workload, int desired, List<Pod> ready, List<Pod> changing, boolean isSettled) {
  /**
   * One replica.
   *
   * @param node the full name of its node
   * @param name {@code NAMESPACE/NAME}
   */
  record Pod(String node, String name) {}

  /** Reads the output of {@code replicas.sh}. */
  static List<Replicas> parse(String output) {
    Map<String, List<String>> lines = KeyedLines.parse(output);
    Set<String> down = Set.copyOf(lines.getOrDefault("down", List.of()));
    Map<String, List<String>> ready = byWorkload(lines, "ready");
    Map<String, List<String>> changing = byWorkload(lines, "changing");
    Map<String, List<String>> unschedulable = byWorkload(lines, "unschedulable");
    Map<String, Integer> counts = new TreeMap<>();
    for (Map<String, List<String>> state : List.of(ready, changing, unschedulable)) {
      state.forEach((workload, pods) -> counts.merge(workload, pods.size(), Integer::sum));
    }
    counts.keySet().removeIf(workload -> workload.matches(".*/(DaemonSet|Node)/.*"));
    byWorkload(lines, "desired")
        .forEach((workload, count) -> counts.put(workload, Integer.valueOf(count.getFirst())));
    List<Replicas> all = new ArrayList<>();
    for (Map.Entry<String, Integer> count : counts.entrySet()) {
      String workload = count.getKey();
      int desired = count.getValue();
      List<Pod> reported = pods(ready, workload);
      List<Pod> unready = pods(changing, workload);
      // A StatefulSet creates no further pod while one of its pods is stuck.
      boolean isComplete =
          reported.size() >= desired || !unready.isEmpty() || unschedulable.containsKey(workload);
      all.add(
          new Replicas(
              workload,
              desired,
              reported.stream().filter(pod -> !down.contains(pod.node())).toList(),
              unready,
              isComplete && unready.stream().allMatch(pod -> down.contains(pod.node()))));
    }
    return all;
  }

  private static Map<String, List<String>> byWorkload(
      Map<String, List<String>> lines, String state) {
    return KeyedLines.parse(String.join("\n", lines.getOrDefault(state, List.of())));
  }

  private static List<Pod> pods(Map<String, List<String>> byWorkload, String workload) {
    return byWorkload.getOrDefault(workload, List.of()).stream()
        .map(line -> line.split(" ", 2))
        .map(words -> new Pod(words[0], words[1]))
        .toList();
  }

  /**
   * Whether it is a Cluster of CloudNativePG. Its operator decides which pod may leave first. Its
   * budget alone is not enough, because that can still count a new primary as a standby.
   */
  boolean isDatabase() {
    return workload.contains("/Cluster/");
  }

  /**
   * Whether it is a database with an instance that is not ready, or is about to be evicted from one
   * of the {@code draining} nodes.
   */
  boolean isDisruptedDatabase(Set<String> draining) {
    return isDatabase()
        && (ready.size() < desired
            || ready.stream().anyMatch(pod -> draining.contains(pod.node())));
  }

  /** Whether its pods are interchangeable replicas. */
  boolean isReplicated() {
    return workload.matches(".*/(ReplicaSet|StatefulSet|ReplicationController)/.*");
  }

  /** {@code earlier} has the number of ready pods by workload. Scaling down is no loss. */
  boolean hasFewerReadyThan(Map<String, Integer> earlier) {
    return ready.size() < Math.min(desired, earlier.getOrDefault(workload, 0));
  }

  boolean hasPodOn(String node) {
    return Stream.concat(ready.stream(), changing.stream())
        .anyMatch(pod -> pod.node().equals(node));
  }

  /** The names of the ready pods on {@code node}. */
  List<String> readyOn(String node) {
    return ready.stream().filter(pod -> pod.node().equals(node)).map(Pod::name).toList();
  }

  /**
   * Whether a drain of {@code node} would interrupt a workload that has enough replicas to avoid
   * that. The pods on the {@code draining} nodes are about to be evicted too.
   */
  boolean dependsOn(String node, Set<String> draining) {
    return isReplicated()
        && desired > 1
        && !readyOn(node).isEmpty()
        && ready.stream().allMatch(pod -> pod.node().equals(node) || draining.contains(pod.node()));
  }
}
