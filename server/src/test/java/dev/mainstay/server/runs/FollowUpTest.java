package dev.mainstay.server.runs;

import static dev.mainstay.model.SuggestedCommand.mainstay;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.operations.json.PlanJson;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.server.RunningServer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class FollowUpTest {
  private static Review approved(boolean isPartial, PlanJson.StepJson... steps) {
    PlanJson plan =
        new PlanJson(
            steps.length, List.of(new PlanJson.PhaseJson("phase", List.of(steps))), null, null);
    return new Review(
        "digest", plan, List.of(), Optional.empty(), List.of(), "1.36.3", isPartial, Map.of());
  }

  private static Proposal next(String version) {
    String file = RunningServer.unreachableCluster("demo").replace("1.36.3", version);
    ClusterSpec spec =
        ClusterFile.decode(file, Path.of("cluster.yaml"), Path.of("/")).spec().orElseThrow();
    Step<Action> step =
        new Step<>(
            "step",
            "",
            StepReason.VERSION_DIFFERS,
            "upgrade",
            Disruption.NONE,
            Set.of(),
            new Action.Verify());
    return new Proposal(
        spec,
        new Plan<>(List.of(new Phase<>("phase", "", List.of(step)))),
        List.of(),
        new Proposal.Wording(Message.EMPTY, mainstay("apply")));
  }

  @Test
  void anApprovalCoversNeitherTheNextVersionNorWhatFollowsAPartialPlan() {
    assertThat(FollowUp.isCovered(approved(false), next("1.36.3"))).isTrue();
    assertThat(FollowUp.isCovered(approved(false), next("1.37.2"))).isFalse();
    assertThat(FollowUp.isCovered(approved(true), next("1.36.3"))).isFalse();
  }

  @Test
  void theNextRunRepeatsNoReplacement() {
    RunRequest request =
        new RunRequest(
            RunKind.APPLY,
            List.of("m1", "m2"),
            List.of("m1"),
            List.of(),
            false,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Map.of());
    PlanJson.StepJson replaced =
        new PlanJson.StepJson(
            "id", "m1", "REPLACEMENT_ASKED", "", "", null, null, null, null, null, null);
    assertThat(FollowUp.rest(request, approved(true, replaced)))
        .isEqualTo(request.withNodes(List.of("m2"), List.of("m1")));
  }
}
