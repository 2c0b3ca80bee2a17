package dev.mainstay.cluster.pipeline;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Everything that a plan is computed from.
 *
 * @param artifacts empty for the status, which has only the shared facts
 * @param observed the facts of single features, by their classes
 */
public record PlanInput(
    ClusterState cluster,
    Optional<Bundle> artifacts,
    String clusterId,
    NodeFiles files,
    Map<Class<?>, Object> observed) {
  public PlanInput {
    observed = Map.copyOf(observed);
  }

  /** Only the shared facts. Asking it for anything else throws {@link Failure.Failed}. */
  public static PlanInput ofStatus(ClusterState cluster, NodeFiles files) {
    return new PlanInput(
        cluster, Optional.empty(), cluster.facts().clusterId().orElse(""), files, Map.of());
  }

  public Bundle bundle() {
    return artifacts.orElseThrow(() -> onlyInPlans("the bundle"));
  }

  private static Failure onlyInPlans(String what) {
    return Queries.failed("all pending repairs", "only a plan has " + what);
  }

  public ClusterSpec spec() {
    return cluster.spec();
  }

  public ClusterFacts facts() {
    return cluster.facts();
  }

  public Scope scope() {
    return find(Scope.class).orElse(Scope.EVERYTHING);
  }

  /** Empty if no feature has recorded such a fact. */
  public <T> Optional<T> find(Class<T> type) {
    if (artifacts.isEmpty()) {
      throw onlyInPlans(type.getSimpleName());
    }
    return Optional.ofNullable(type.cast(observed.get(type)));
  }

  /** A fact that every plan has. */
  public <T> T get(Class<T> type) {
    return find(type).orElseThrow(() -> new IllegalStateException(type + " was not observed"));
  }

  /** With {@code fact} instead of an earlier one of its class. */
  public PlanInput with(Object fact) {
    Map<Class<?>, Object> all = new HashMap<>(observed);
    all.put(fact.getClass(), fact);
    return new PlanInput(cluster, artifacts, clusterId, files, all);
  }

  public PlanInput withBundle(Bundle other) {
    return new PlanInput(cluster, Optional.of(other), clusterId, files, observed);
  }
}
