package dev.mainstay.cluster.nodes.drain;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.nodes.data.FindNodeData;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.ControlPlane;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * How many pods of each workload must be ready before the server of a drained node is deleted.
 *
 * <p>The Node records these numbers before the first eviction. Otherwise, the run after an
 * interruption would take the evicted pods for pods that were already broken.
 */
record ExpectedPods(RemoteScripts remote, ControlPlane controlPlane, KubernetesName node) {
  private static final int MAX_EXPLAINED = 5;
  private static final String ANNOTATION = "mainstay.dev/expected-pods";

  /**
   * Adds the workloads that have a ready pod on the node to the record, and returns it. Pods whose
   * data is deleted with the server are not expected.
   */
  Map<String, Integer> record(List<Replicas> workloads) throws InterruptedException {
    Set<String> tied = new FindNodeData(remote, List.of(controlPlane.readyMaster())).tiedPods(node);
    Map<String, Integer> expected = new TreeMap<>();
    String recorded =
        api()
            .findNode(node.value())
            .map(found -> found.metadata().annotation(ANNOTATION))
            .orElse("");
    for (String entry : recorded.strip().split(" ", -1)) {
      if (entry.matches("[^=]+=\\d{1,9}")) {
        String[] parts = entry.split("=", 2);
        expected.put(parts[0], Integer.valueOf(parts[1]));
      }
    }
    for (Replicas one : workloads) {
      if (!tied.containsAll(one.readyOn(node.value()))) {
        int movable = (int) one.ready().stream().filter(pod -> !tied.contains(pod.name())).count();
        expected.merge(one.workload(), movable, Math::max);
      }
    }
    write(expected);
    return expected;
  }

  void write(Map<String, Integer> expected) throws InterruptedException {
    ObjectNode patch = JsonMapper.shared().createObjectNode();
    patch
        .withObject("/metadata/annotations")
        .put(
            ANNOTATION,
            expected.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .collect(Collectors.joining(" ")));
    api().change(List.of(ApiRequest.merge(ApiKind.NODE.path("", node.value()), patch)));
  }

  private KubeClient api() throws InterruptedException {
    return KubeClient.doing(
        "recording the workloads of " + node.value(), remote, controlPlane.readyMaster());
  }

  /** A line for each workload, which says why one of its pods is not ready. */
  String explain(List<Replicas> workloads) throws InterruptedException {
    ApiLists api = new ApiLists("the pods", remote, List.of(controlPlane.readyMaster()));
    Map<String, List<Pod>> listed = new HashMap<>();
    Function<String, List<Pod>> podsIn =
        namespace ->
            listed.computeIfAbsent(
                namespace, _ -> api.items(ApiRequest.get(ApiKind.POD.path(namespace)), Pod.class));
    List<String> lines = new ArrayList<>();
    for (Replicas one : workloads) {
      lines.add(
          "  " + one.workload() + (lines.size() < MAX_EXPLAINED ? ": " + why(podsIn, one) : ""));
    }
    return String.join("\n", lines);
  }

  private static String why(Function<String, List<Pod>> podsIn, Replicas workload) {
    String[] parts = workload.workload().split("/", 3);
    try {
      return podsIn.apply(parts[0]).stream()
          .filter(pod -> !pod.isTerminating())
          .filter(pod ->
              pod.metadata().ownerReferences().stream()
                  .anyMatch(owner -> owner.name().equals(parts[2])))
          .flatMap(pod -> why(pod).stream())
          .findFirst()
          .orElse("its controller has not created the missing pods");
    } catch (Failure.Failed unknown) {
      return unknown.what();
    }
  }

  /** Empty if the pod is ready. The state of a container says more than a condition. */
  private static Optional<String> why(Pod pod) {
    return pod.status()
        .waiting()
        .map(state -> describe(pod, state.reason(), state.message()))
        .or(() ->
            pod.status().conditions().stream()
                .filter(one -> one.status().equals("False") && !one.reason().isEmpty())
                .findFirst()
                .map(one -> describe(pod, one.reason(), one.message())));
  }

  private static String describe(Pod pod, String reason, String message) {
    String text =
        pod.metadata().name()
            + " is not ready: "
            + reason
            + (message.isEmpty() ? "" : " (" + message + ")");
    return text.replaceAll("\\p{Cntrl}+", " ");
  }
}
