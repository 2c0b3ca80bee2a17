package dev.mainstay.features.drill.nodedown;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Determines what would not survive the loss of a node. */
final class WorkloadRisks {
  /** Their pods belong to one node, and serve no purpose without it. */
  private static final Set<String> PER_NODE = Set.of("DaemonSet", "Node");

  private record Workload(String kind, String name) {}

  private WorkloadRisks() {}

  /**
   * One phrase per risk, from the output of {@code drill/nodedown/pods} and the local volumes by
   * node.
   */
  static List<String> of(String node, String pods, Map<String, List<String>> volumes) {
    Map<Workload, List<String>> placement = new LinkedHashMap<>();
    for (String line : pods.lines().toList()) {
      String[] words = line.split(" ", 5);
      Workload workload =
          words.length == 5
              ? new Workload(words[3], words[0] + "/" + words[4])
              : new Workload("Pod", words[0] + "/" + words[1]);
      placement.computeIfAbsent(workload, _ -> new ArrayList<>()).add(words[2]);
    }
    List<String> risks = new ArrayList<>();
    placement.forEach((workload, nodes) -> {
      if (!PER_NODE.contains(workload.kind()) && nodes.stream().allMatch(node::equals)) {
        risks.add(workload.kind() + " " + workload.name() + ": " + reason(workload, nodes.size()));
      }
    });
    volumes.getOrDefault(node, List.of()).stream()
        .distinct()
        .forEach(volume -> risks.add("Volume " + volume + ": its data is only on this node"));
    return risks;
  }

  private static String reason(Workload workload, int replicas) {
    if (workload.kind().equals("Pod")) {
      return "it has no controller, so nothing recreates it";
    }
    return replicas == 1
        ? "its only replica runs on this node"
        : "all " + replicas + " replicas run on this node";
  }
}
