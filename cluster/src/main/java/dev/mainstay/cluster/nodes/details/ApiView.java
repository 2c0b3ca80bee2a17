package dev.mainstay.cluster.nodes.details;

import dev.mainstay.cluster.remote.GoJson;
import dev.mainstay.cluster.remote.KeyedLines;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What {@code api.sh} has found. The records follow the JSON of Kubernetes. */
record ApiView(Node node, List<Pod> pods) {
  record Node(Spec spec, Status status) {}

  record Spec(boolean unschedulable, List<Taint> taints) {}

  record Taint(String key, String value, String effect) {}

  record Status(List<Condition> conditions, Map<String, String> allocatable) {}

  record Condition(String type, String status, String message, String lastTransitionTime) {}

  record Pods(List<Pod> items) {}

  record Metadata(String namespace, String name, String deletionTimestamp) {}

  record PodStatus(
      String phase,
      String reason,
      List<Condition> conditions,
      List<Container> initContainerStatuses,
      List<Container> containerStatuses) {}

  record Container(long restartCount, State state) {}

  record State(Waiting waiting) {}

  record Waiting(String reason) {}

  record Pod(Metadata metadata, PodStatus status) {
    private Stream<Container> containers() {
      return Stream.concat(
          status.initContainerStatuses().stream(), status.containerStatuses().stream());
    }

    long restarts() {
      return containers().mapToLong(Container::restartCount).sum();
    }

    /** The most specific word for its state, such as {@code CrashLoopBackOff}. */
    String summary() {
      if (!metadata.deletionTimestamp().isEmpty()) {
        return "Terminating";
      }
      boolean isReady =
          status.conditions().stream()
              .anyMatch(one -> one.type().equals("Ready") && one.status().equals("True"));
      return Stream.concat(
              Stream.of(status.reason()), containers().map(one -> one.state().waiting().reason()))
          .filter(reason -> !reason.isEmpty())
          .findFirst()
          .orElse(status.phase().equals("Running") && !isReady ? "NotReady" : status.phase());
    }
  }

  /** Empty if the output is incomplete. */
  static Optional<ApiView> parse(String output) {
    Map<String, List<String>> lines = KeyedLines.parse(output);
    return document(lines, "node", Node.class)
        .flatMap(node ->
            document(lines, "pods", Pods.class).map(pods -> new ApiView(node, pods.items())));
  }

  static <T> Optional<T> document(Map<String, List<String>> lines, String key, Class<T> type) {
    return lines.getOrDefault(key, List.of()).stream()
        .filter(json -> !json.isEmpty())
        .findFirst()
        .flatMap(json -> GoJson.tryRead(json, type));
  }

  NodeDetails.NodeObject object() {
    return new NodeDetails.NodeObject(
        node.status().conditions().stream()
            .map(one ->
                new NodeDetails.NodeCondition(
                    one.type(),
                    one.status(),
                    one.message(),
                    Optional.of(one.lastTransitionTime())
                        .filter(time -> !time.isEmpty())
                        .map(Instant::parse)))
            .toList(),
        node.spec().unschedulable(),
        node.spec().taints().stream()
            .map(one ->
                one.key() + (one.value().isEmpty() ? "" : "=" + one.value()) + ":" + one.effect())
            .toList(),
        new TreeMap<>(node.status().allocatable()));
  }
}
