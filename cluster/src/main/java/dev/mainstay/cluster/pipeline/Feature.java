package dev.mainstay.cluster.pipeline;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.FanOut;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One capability of a cluster. A feature has no state, and overrides only the stages that it needs.
 *
 * <p>No method changes a host: the steps of a plan do that. A pure method also queries no host, and
 * reads no file, variable or clock of the control machine.
 */
public interface Feature {
  /**
   * The feature of the core that it precedes in the list. By default, it follows all of them. Only
   * a feature outside the core needs this.
   */
  default Optional<Class<? extends Feature>> precedes() {
    return Optional.empty();
  }

  /**
   * The paths of its files on hosts. The one inspection of each host reports their digests and
   * modes.
   */
  default List<String> paths() {
    return List.of();
  }

  /**
   * Its files on hosts, which must be among its {@link #paths}. An apply writes them, and the
   * status reports their drift. This method may read the local files that {@code spec} refers to,
   * but its result is pure.
   */
  default NodeFiles files(ClusterSpec spec) {
    return (_, _) -> List.of();
  }

  /**
   * Pure: its objects in the API. The one query of the API reads them, the status reports those
   * that are missing or broken, and an apply restores them.
   */
  default List<ObjectGroup> objects(ClusterSpec spec) {
    return List.of();
  }

  /** A plan that must run before an ordinary one can be made. {@code bundle} is slow. */
  default Optional<FirstPlan> firstPlan(
      Hosts hosts,
      ClusterSpec file,
      ClusterFacts facts,
      Clock clock,
      FanOut.Task<KubernetesVersion, Bundle> bundle)
      throws InterruptedException {
    return Optional.empty();
  }

  /**
   * Returns {@code file} with what only the hosts know. {@code record} takes facts for its tasks.
   */
  default ClusterSpec complete(
      Hosts hosts, ClusterSpec file, ClusterFacts facts, Scope scope, Consumer<Object> record)
      throws InterruptedException {
    return file;
  }

  /** Checks the hosts before any artifact is downloaded. An error stops a plan. */
  default List<Problem> preflight(Hosts hosts, ClusterState cluster, Purpose purpose)
      throws InterruptedException {
    return List.of();
  }

  /** Records the additional facts that its tasks need. The artifacts are resolved by now. */
  default void observe(Observation observation) throws InterruptedException {}

  /** Pure: throws {@code Failure.Refused} if no plan may be made for this cluster file. */
  default void validate(ClusterState cluster) {}

  /** Pure: the warnings to show with a plan. */
  default List<Problem> warnings(PlanInput input) {
    return List.of();
  }

  /** Pure: the tasks that add its steps to a plan. */
  default List<PlanTask> tasks() {
    return List.of();
  }

  /** Checks the finished plan against the running cluster, and returns warnings. */
  default List<Problem> review(Hosts hosts, PlanInput input, Plan<Action> plan)
      throws InterruptedException {
    return List.of();
  }

  /**
   * The data that the steps of {@code plan} destroy or leave behind. The plan names it, and runs
   * only if the {@code LossGate} allows it. The step that destroys it must check again with {@code
   * StepContext.announced}. A query that fails must throw.
   */
  default List<Loss> losses(Hosts hosts, ClusterState cluster, Plan<Action> plan)
      throws InterruptedException {
    return List.of();
  }

  /** The problems in the status that need queries of their own. */
  default List<Problem> probe(Hosts hosts, ClusterState cluster) throws InterruptedException {
    return List.of();
  }

  /**
   * Override this instead of {@link #probe} to keep state, to read the clock or to report more than
   * problems.
   */
  default StatusProbe statusProbe(Hosts hosts, Clock clock) {
    return (cluster, _) -> new StatusProbe.Findings(probe(hosts, cluster));
  }

  /** Pure: the problems in the status that follow from the shared facts. */
  default List<Problem> assess(ClusterState cluster) {
    return List.of();
  }

  /** The result of {@link #firstPlan}. {@code part} is a noun phrase for what it contains. */
  record FirstPlan(String part, Bundle bundle, Plan<Action> plan, List<Problem> warnings) {}

  /** The command that runs a preflight check. */
  enum Purpose {
    CHECK,
    PLAN
  }
}
