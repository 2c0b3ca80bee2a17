package dev.mainstay.cluster.nodes.details;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.controller.api.PodStatus;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** A Node and its pods. */
record ApiView(Node node, List<Pod> pods) {
  static long restarts(Pod pod) {
    return pod.status().containers().mapToLong(PodStatus.Container::restartCount).sum();
  }

  /** The most specific word for the state of a pod, such as {@code CrashLoopBackOff}. */
  static String summary(Pod pod) {
    PodStatus status = pod.status();
    if (pod.isTerminating()) {
      return "Terminating";
    }
    return Optional.of(status.reason())
        .filter(reason -> !reason.isEmpty())
        .or(() -> status.waiting().map(PodStatus.Detail::reason))
        .orElse(status.phase().equals("Running") && !pod.isReady() ? "NotReady" : status.phase());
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
        GoJson.items(api.require(responses.getLast()), Pod.class));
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
