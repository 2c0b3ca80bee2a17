package dev.mainstay.features.ingress;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Pod;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The pods of the ingress. */
record TraefikPods(List<Pod> pods) {
  static final ApiRequest QUERY =
      ApiRequest.get("/api/v1/namespaces/traefik/pods")
          .with("labelSelector", "app.kubernetes.io/name=traefik");

  TraefikPods(JsonNode list) {
    this(GoJson.items(list, Pod.class));
  }

  /** Returns false if the pods do not meet {@code condition} in time. */
  static boolean await(
      RemoteScripts remote, KubeClient api, Duration timeout, Predicate<TraefikPods> condition)
      throws InterruptedException {
    return remote
        .waitUpTo(timeout)
        .untilTrue(() -> api.tryGet(QUERY).map(TraefikPods::new).filter(condition).isPresent())
        .unlessStopped()
        .isDone();
  }

  Stream<Pod> on(String node) {
    return pods.stream().filter(pod -> pod.node().equals(node));
  }

  /** Why Traefik does not serve on {@code node}; empty if it is ready. */
  Optional<String> problem(String node) {
    if (on(node).anyMatch(Pod::isReady)) {
      return Optional.empty();
    }
    return Optional.of(
        on(node)
            .findFirst()
            .map(pod -> "its Traefik pod is not ready" + reason(pod))
            .orElse(
                "it has no Traefik pod, for example because of a taint, or because another pod has"
                    + " port 80 or 443"));
  }

  private static String reason(Pod pod) {
    return pod.status().waiting().map(state -> " (" + state.reason() + ")").orElse("");
  }
}
