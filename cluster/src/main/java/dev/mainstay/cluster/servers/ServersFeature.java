package dev.mainstay.cluster.servers;

import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Step;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Setting;
import dev.mainstay.model.provider.ProviderAccess;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Adds to plans and to the status what is known about the servers. They are found earlier, because
 * they determine the nodes.
 */
public final class ServersFeature implements Feature {
  /** The {@code deletions} run after all other steps. */
  public record Findings(
      List<Problem> warnings, List<Step<Action>> deletions, Optional<ServerPlan.Summary> summary) {
    public static Findings of(List<Problem> warnings) {
      return new Findings(warnings, List.of(), Optional.empty());
    }
  }

  /** No file can set it. */
  public static final Setting<Findings> FINDINGS =
      Setting.of("findings about servers", Findings.of(List.of()));

  @Override
  public List<Problem> warnings(PlanInput input) {
    ClusterState cluster = input.cluster();
    if (cluster.spec().get(ProviderAccess.KEY).isEmpty()
        && cluster
            .facts()
            .recorded()
            .flatMap(stored -> stored.get(ProviderAccess.KEY))
            .isPresent()) {
      return List.of(
          Problem.warning(
              ServerError.NO_PROVIDER,
              "provider",
              "the key was removed, so Mainstay no longer manages the servers that it created",
              "They keep running and may cost money. Delete them at the provider when you no longer"
                  + " need them."));
    }
    return assess(cluster);
  }

  @Override
  public List<Problem> assess(ClusterState cluster) {
    return cluster.spec().get(FINDINGS).warnings();
  }

  /**
   * Creations and replacements are plans of their own. Their phases are declared for {@code
   * --only}.
   */
  @Override
  public List<PlanTask> tasks() {
    return List.of(
        new PlanTask(Section.SPARES, ServersFeature::delete)
            .when(Planning::knowsApi)
            .phase(ServerSteps.CREATE, "")
            .phase(ServerSteps.REPLACE, "")
            .phase(ServerSteps.DELETE, "delete the servers that are no longer needed"));
  }

  private static void delete(Planning plan) {
    Set<String> all = plan.draft().ids();
    plan.spec()
        .get(FINDINGS)
        .deletions()
        .forEach(step -> plan.draft().add(ServerSteps.DELETE, step.alsoAfter(all)));
  }
}
