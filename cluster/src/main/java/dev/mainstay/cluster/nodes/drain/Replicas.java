package dev.mainstay.cluster.nodes.drain;

import dev.mainstay.cluster.remote.KeyedLines;
import dev.mainstay.model.KubernetesName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The ready pods of a ReplicaSet, StatefulSet or ReplicationController, relative to one node.
 *
 * @param workload {@code NAMESPACE/KIND/NAME}
 * @param here the ready pods on the node, as {@code NAMESPACE/NAME}
 * @param elsewhere the number of ready pods on other nodes
 */
record Replicas(String workload, int desired, List<String> here, int elsewhere) {
  /** Reads the output of {@code replicas.sh}. */
  static List<Replicas> parse(String output, KubernetesName node) {
    Map<String, List<String>> lines = KeyedLines.parse(output);
    Map<String, List<String>> pods =
        KeyedLines.parse(String.join("\n", lines.getOrDefault("ready", List.of())));
    String prefix = node.value() + " ";
    List<Replicas> all = new ArrayList<>();
    for (String line : lines.getOrDefault("desired", List.of())) {
      String[] words = line.split(" ", 2);
      List<String> ready = pods.getOrDefault(words[0], List.of());
      List<String> here =
          ready.stream()
              .filter(pod -> pod.startsWith(prefix))
              .map(pod -> pod.substring(prefix.length()))
              .toList();
      all.add(new Replicas(words[0], Integer.parseInt(words[1]), here, ready.size() - here.size()));
    }
    return all;
  }

  int ready() {
    return here.size() + elsewhere;
  }

  /** Whether a drain would interrupt a workload that has enough replicas to avoid that. */
  boolean dependsOnNode() {
    return desired > 1 && !here.isEmpty() && elsewhere == 0;
  }
}
