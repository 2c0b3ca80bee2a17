package dev.mainstay.cluster.changes;

import dev.mainstay.cluster.Features;
import dev.mainstay.cluster.objects.ObjectHealth;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.stream.Stream;

/** Plans the steps that make the cluster match the cluster file. A pure function. */
public final class Planner {
  private Planner() {}

  /**
   * The plan, which is empty if nothing has to change.
   *
   * @throws Failure.Refused if the difference must not, or cannot yet, be planned
   */
  public static Plan<Action> plan(PlanInput input) {
    return plan(input, Features.ALL);
  }

  static Plan<Action> plan(PlanInput input, List<Feature> features) {
    validate(input);
    Plan<Action> plan = Planning.run(Features.tasks(features), input);
    new ChangeGuard(input).refuseDuringCaRotation(plan);
    return plan;
  }

  /** Throws {@link Failure.Refused} if the cluster file is not that of this cluster. */
  static void validate(PlanInput input) {
    new ChangeGuard(input).refuseWhatIsNotOurs();
    Features.ALL.forEach(feature -> feature.validate(input.cluster()));
  }

  static List<Problem> warnings(PlanInput input) {
    return Stream.concat(
            Features.ALL.stream().flatMap(feature -> feature.warnings(input).stream()),
            Features.objects(input.spec()).stream()
                .flatMap(group -> ObjectHealth.unknown(group, input.facts()).stream()))
        .map(Problem::asWarning)
        .toList();
  }
}
