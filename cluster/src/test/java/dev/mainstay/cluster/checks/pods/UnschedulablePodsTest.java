package dev.mainstay.cluster.checks.pods;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

final class UnschedulablePodsTest {
  private static final ApiClock CLOCK =
      new ApiClock(Instant.parse("2027-01-01T00:05:00Z"), Duration.ZERO, Duration.ZERO);
  private static final String POD =
      """
      {"metadata": {"namespace": "shop", "name": "web-7d9f-a", "labels": {"pod-template-hash": "7d9f"},
         "ownerReferences": [{"name": "web-7d9f", "controller": true}]},
       "status": {"conditions": [{"type": "PodScheduled", "status": "False", "reason": "Unschedulable",
         "lastTransitionTime": "2027-01-01T00:00:00Z",
         "message": "0/3 nodes are available: 3 Insufficient cpu. no new claims to deallocate, preemption: 0/3 nodes are available: 3 No preemption victims found for incoming pod."}]}}
      """;

  private static List<String> problems(String next, String... pods) {
    String list =
        "{\"metadata\": {\"continue\": \"%s\"}, \"items\": [%s]}"
            .formatted(next, String.join(",", pods));
    return UnschedulablePods.problems(Optional.of(JsonMapper.shared().readTree(list)), CLOCK)
        .stream()
        .map(problem -> problem.severity() + " " + problem.where() + " " + problem.what())
        .toList();
  }

  @Test
  void eachWorkloadGetsOneWarningWithTheReasonOfTheScheduler() {
    assertThat(problems("", POD, POD.replace("7d9f", "55c8"), POD.replace("true", "false")))
        .containsExactly(
            "WARNING shop/web has 2 pods without a node: 0/3 nodes are available: 3 Insufficient"
                + " cpu",
            "WARNING shop/web-7d9f-a has 1 pod without a node: 0/3 nodes are available: 3"
                + " Insufficient cpu");
  }

  @Test
  void theNumberInAnIncompleteListIsAMinimum() {
    assertThat(problems("token", POD)).singleElement().asString().contains("has at least 1 pod");
  }

  @Test
  void aPodThatIsNewGatedNominatedOrDeletedIsNoProblem() {
    assertThat(
            problems(
                "",
                POD.replace("00:00:00", "00:04:30"),
                POD.replace("Unschedulable", "SchedulingGated"),
                POD.replace("\"conditions\"", "\"nominatedNodeName\": \"w1\", \"conditions\""),
                POD.replace(
                    "\"labels\"", "\"deletionTimestamp\": \"2027-01-01T00:01:00Z\", \"labels\"")))
        .isEmpty();
  }
}
