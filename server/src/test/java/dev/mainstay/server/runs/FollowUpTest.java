package dev.mainstay.server.runs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.operations.json.PlanJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class FollowUpTest {
  private static Review approved(boolean isPartial, PlanJson.StepJson... steps) {
    PlanJson plan =
        new PlanJson(
            steps.length,
            List.of(new PlanJson.PhaseJson("phase", List.of(steps))),
            null,
            null,
            null,
            null);
    return new Review(
        "digest",
        plan,
        List.of(),
        Optional.empty(),
        List.of(),
        "1.36.3",
        isPartial,
        Map.of(),
        Optional.empty());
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
            Map.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    PlanJson.StepJson replaced =
        new PlanJson.StepJson(
            "id", "m1", "REPLACEMENT_ASKED", "", "", null, null, null, null, null, null);
    assertThat(FollowUp.rest(request, approved(true, replaced)))
        .isEqualTo(request.withNodes(List.of("m2"), List.of("m1")));
  }
}
