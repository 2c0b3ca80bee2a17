package dev.mainstay.cluster.changes;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.certificates.PlanRenewal;
import dev.mainstay.cluster.charts.PlanCharts;
import dev.mainstay.cluster.nodes.Rebuild;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.secrets.PlanEncryption;
import dev.mainstay.cluster.stored.ClusterDescription;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Mutable: plans the steps that make the cluster match the cluster file. The plan is a pure
 * function of the file, the observed facts and the bundle. {@link PlanOrder} defines its order.
 */
public final class Planner {
  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final Bundle bundle;
  private final ClusterDescription description;
  private final String clusterId;
  private final Duration drainTimeout;
  private final ChangeGuard guard;
  private Set<NodeName> rebooted = Set.of();
  private Optional<Step<Action>> approval = Optional.empty();
  private Optional<Rebuild> rebuild = Optional.empty();
  private Optional<PlanEncryption> encryption = Optional.empty();
  private PlanCharts charts = PlanCharts.NONE;
  private PlanRenewal.Renewal renewal = PlanRenewal.Renewal.NONE;

  /** {@code freshId} is the id of the cluster if none exists yet. */
  public Planner(
      ClusterSpec spec,
      ClusterFacts facts,
      Bundle bundle,
      ClusterDescription description,
      String freshId,
      Duration drainTimeout) {
    this.spec = spec;
    this.facts = facts;
    this.bundle = bundle;
    this.description = description;
    this.drainTimeout = drainTimeout;
    this.clusterId = facts.clusterId().orElse(freshId);
    this.guard = new ChangeGuard(spec, facts, description, clusterId);
  }

  /** Includes the renewal of certificates. */
  Planner renewing(PlanRenewal.Renewal renewal) {
    this.renewal = renewal;
    return this;
  }

  /** Includes the approval of kubelet serving certificates. */
  Planner approving(Optional<Step<Action>> step) {
    this.approval = step;
    return this;
  }

  /** Includes the changes to the encryption of Secrets. */
  Planner encrypting(Optional<PlanEncryption> changes) {
    this.encryption = changes;
    return this;
  }

  /** Includes the changes to add-ons. */
  Planner installing(PlanCharts changes) {
    this.charts = changes;
    return this;
  }

  /** Creates a missing cluster from this backup. */
  Planner rebuilding(Optional<Rebuild> from) {
    this.rebuild = from;
    return this;
  }

  /** Includes a reboot of these nodes. */
  Planner rebooting(Set<NodeName> names) {
    this.rebooted = Set.copyOf(names);
    return this;
  }

  /**
   * A plan of only {@code repairs}. Other differences can be observed only after them.
   *
   * @throws Failure.Refused if the hosts belong to another cluster
   */
  Plan<Action> planOnly(List<Phase<Action>> repairs) {
    guard.refuseWhatIsNotOurs();
    return new Plan<>(repairs);
  }

  /**
   * The plan, which is empty if nothing has to change.
   *
   * @throws Failure.Refused if the difference must not, or cannot yet, be planned
   */
  public Plan<Action> plan() {
    FeaturePlans features =
        new FeaturePlans(
            spec,
            facts,
            bundle,
            description,
            clusterId,
            drainTimeout,
            new FeaturePlans.Extras(renewal, approval, rebuild, rebooted, encryption, charts));
    features.refuseUnsafeChanges(guard);
    Plan<Action> plan = PlanOrder.plan(features);
    guard.refuseDuringCaRotation(plan);
    return plan;
  }
}
