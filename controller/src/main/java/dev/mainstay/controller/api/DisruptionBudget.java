package dev.mainstay.controller.api;

import java.util.Optional;

/** A PodDisruptionBudget. */
public record DisruptionBudget(Metadata metadata, Spec spec, Status status) {
  public static final String PATH = "/apis/policy/v1/poddisruptionbudgets";

  /** A missing selector selects no pod. */
  public record Spec(Optional<Selector> selector, String unhealthyPodEvictionPolicy) {}

  /** Numbers of pods. */
  public record Status(
      int currentHealthy, int desiredHealthy, int expectedPods, int disruptionsAllowed) {}

  public boolean covers(Pod pod) {
    return metadata.namespace().equals(pod.metadata().namespace())
        && spec.selector().filter(selector -> selector.selects(pod.metadata())).isPresent();
  }
}
