package dev.mainstay.cluster.encryption;

import static dev.mainstay.cluster.pipeline.Milestone.KEYS_DISTRIBUTED;

import dev.mainstay.cluster.nodes.lifecycle.NodeLifecycle;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.Observation;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Problem;
import java.util.List;

/** The {@code secrets} key: encrypts Secrets at rest. */
public final class EncryptionFeature implements Feature {
  @Override
  public void observe(Observation observation) throws InterruptedException {
    ClusterState cluster = observation.input().cluster();
    new EncryptionGuard(observation.hosts()).check(cluster.file(), cluster.facts());
    if (EffectiveSpec.managesEncryption(withDefault(cluster), cluster.facts())) {
      PlanEncryption encryption =
          PlanEncryption.of(
              cluster.spec(),
              cluster.facts(),
              new StoredSecrets(observation.hosts()).count(cluster.spec(), cluster.facts()));
      encryption.postponement().ifPresent(observation::warn);
      observation.record(encryption);
    }
  }

  @Override
  public List<PlanTask> tasks() {
    return List.of(
        new PlanTask(Section.MASTER_HOSTS, EncryptionFeature::distribute)
            .reportedAs(SecretsError.ENCRYPTION_KEYS_DIFFER)
            .phase(PlanEncryption.KEYS, PlanEncryption.KEYS_TITLE, KEYS_DISTRIBUTED),
        new PlanTask(Section.WORKLOADS, EncryptionFeature::switchOver)
            .reportedAs(SecretsError.ENCRYPTION_INCOMPLETE)
            .phase(PlanEncryption.SWITCH, PlanEncryption.SWITCH_TITLE));
  }

  private static void distribute(Planning plan) {
    plan.input()
        .find(PlanEncryption.class)
        .map(encryption -> encryption.distribute(NodeLifecycle.of(plan)::restartsApiServer))
        .ifPresent(steps -> plan.draft().addAll(PlanEncryption.KEYS, steps));
  }

  /** If the API is down, this is left to the next plan, which can see what the API servers use. */
  private static void switchOver(Planning plan) {
    plan.input()
        .find(PlanEncryption.class)
        .filter(_ -> !plan.facts().isApiDown(plan.spec()))
        .map(encryption ->
            encryption.switchOver(NodeLifecycle.of(plan)::restartsApiServer, plan.draft().ids()))
        .ifPresent(steps -> plan.draft().addAll(PlanEncryption.SWITCH, steps));
  }

  @Override
  public List<Problem> assess(ClusterState cluster) {
    return EncryptionHealth.problems(withDefault(cluster), cluster.facts());
  }

  /** The effective settings cannot tell the user's own flag from Mainstay's. */
  private static ClusterSpec withDefault(ClusterState cluster) {
    return cluster.file().with(cluster.spec().security());
  }
}
