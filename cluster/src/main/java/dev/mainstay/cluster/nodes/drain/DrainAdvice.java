package dev.mainstay.cluster.nodes.drain;

import dev.mainstay.cluster.remote.KeyedLines;
import java.util.ArrayList;
import java.util.List;

/** Says what to do about the pods that a drain has left on a node. */
final class DrainAdvice {
  private static final int MAX_PODS = 5;

  private record Pod(String namespace, String name, List<String> finalizers) {}

  private DrainAdvice() {}

  /** {@code output} is the standard output of {@code nodes/drain/drain}. */
  static String of(String output) {
    List<Pod> pods =
        KeyedLines.parse(output).getOrDefault("pod", List.of()).stream()
            .map(line -> List.of(line.split(" ", -1)))
            .map(words -> new Pod(words.get(0), words.get(1), words.subList(2, words.size())))
            .toList();
    List<Pod> blocked = pods.stream().filter(pod -> !pod.finalizers().isEmpty()).toList();
    List<String> sentences = new ArrayList<>();
    blocked.stream().limit(MAX_PODS).map(DrainAdvice::forFinalizers).forEach(sentences::add);
    if (blocked.size() > MAX_PODS) {
      sentences.add("Finalizers block %d pods in total.".formatted(blocked.size()));
    }
    if (blocked.isEmpty() || blocked.size() < pods.size()) {
      sentences.add(
          "Make room for the remaining pods on other nodes, add replicas, relax their"
              + " PodDisruptionBudget, or delete the pods yourself.");
    }
    sentences.add("Then run the same command again. To wait longer, pass `--drain-timeout`.");
    return String.join(" ", sentences);
  }

  private static String forFinalizers(Pod pod) {
    String patch =
        "kubectl -n %s patch pod %s --type merge -p '{\"metadata\":{\"finalizers\":null}}'"
            .formatted(pod.namespace(), pod.name());
    return "The pod %s/%s is blocked by the %s %s. Repair the responsible controller, or skip its cleanup with `%s`."
        .formatted(
            pod.namespace(),
            pod.name(),
            pod.finalizers().size() == 1 ? "finalizer" : "finalizers",
            String.join(", ", pod.finalizers()),
            patch);
  }
}
