package dev.mainstay.cluster.nodes.details;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.controller.api.Condition;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Metadata;
import dev.mainstay.controller.api.Node.Taint;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A Node and its pods. The records follow the JSON of Kubernetes. */
record ApiView(Node node, List<Pod> pods) {
  record Node(Spec spec, Status status) {}

  record Spec(boolean unschedulable, List<Taint> taints) {}

  record Status(List<Condition> conditions, Map<String, String> allocatable) {}

  record Pods(List<Pod> items) {}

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
      boolean isReady = Condition.isReady(status.conditions());
      return Stream.concat(
              Stream.of(status.reason()), containers().map(one -> one.state().waiting().reason()))
          .filter(reason -> !reason.isEmpty())
          .findFirst()
          .orElse(status.phase().equals("Running") && !isReady ? "NotReady" : status.phase());
    }
  }

  /** Throws {@link Failure} if the Node or its pods cannot be read. */
  static ApiView query(KubeClient api, KubernetesName node) throws InterruptedException {
    List<ApiResponse> responses =
        api.read(
            List.of(
                ApiRequest.get(ApiKind.NODE.path("", node.value())),
                // The API server's cache has an index by node, whereas etcd would have to return
                // every pod.
                ApiRequest.get(ApiKind.POD.path(""))
                    .with("resourceVersion", "0")
                    .with("fieldSelector", "spec.nodeName=" + node.value())));
    return new ApiView(
        GoJson.read(api.require(responses.getFirst()), Node.class),
        GoJson.read(api.require(responses.getLast()), Pods.class).items());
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
        node.spec().taints().stream().map(Object::toString).toList(),
        new TreeMap<>(node.status().allocatable()));
  }
}
