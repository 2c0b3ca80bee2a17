package dev.mainstay.cluster.checks.pods;

import static dev.mainstay.cluster.api.Fields.text;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Says why the scheduler finds no node for pods. They are no fault of the cluster. Pure. */
final class UnschedulablePods {
  /** A rolling update or a drain may leave a pod without a node for a moment. */
  private static final Duration IGNORED = Duration.ofMinutes(1);

  private UnschedulablePods() {}

  /** One warning for each workload in {@code list}, which may be the first of several pages. */
  static List<Problem> problems(Optional<JsonNode> list, ApiClock clock) {
    boolean hasMore = list.filter(page -> !text(page, "/metadata/continue").isEmpty()).isPresent();
    return Fields.items(list)
        .map(pod -> GoJson.read(pod, Pod.class))
        .filter(pod ->
            pod.unschedulable()
                .filter(since -> clock.isOlder(since.lastTransitionTime(), IGNORED))
                .isPresent())
        .collect(Collectors.groupingBy(Pod::workload, TreeMap::new, Collectors.toList()))
        .entrySet()
        .stream()
        .map(workload -> problem(workload.getKey(), workload.getValue(), hasMore))
        .toList();
  }

  private static Problem problem(String workload, List<Pod> pods, boolean hasMore) {
    Pod pod = pods.getFirst();
    // The rest only says that no other pod can make room.
    String why =
        pod.unschedulable()
            .orElseThrow()
            .message()
            .replaceFirst("(?s)[.,]? (no new claims to|preemption:).*", "");
    return Problem.warning(
        OutcomeError.PODS_UNSCHEDULABLE,
        workload,
        "has %s without a node: %s"
            .formatted(
                (hasMore ? "at least " : "") + pods.size() + (pods.size() == 1 ? " pod" : " pods"),
                ClusterMessages.quote(why)),
        "Add a node that suits the pods, or change their requests and constraints. For details, run `kubectl -n %s describe pod %s`."
            .formatted(pod.metadata().namespace(), pod.metadata().name()));
  }
}
