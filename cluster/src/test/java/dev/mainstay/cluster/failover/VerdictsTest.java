package dev.mainstay.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.controller.api.Json;
import dev.mainstay.controller.report.Fencing;
import dev.mainstay.controller.report.NodeReport;
import dev.mainstay.controller.report.NodeReport.Contact;
import dev.mainstay.controller.report.NodeReport.Eviction;
import dev.mainstay.controller.report.Report;
import dev.mainstay.controller.report.Work;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.model.file.FailoverKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class VerdictsTest {
  private static final ClusterSpec SPEC =
      Fixture.spec(3, 1)
          .with(
              FailoverKeys.FAILOVER,
              Samples.failoverSpec(
                  Optional.of(true),
                  Duration.ofSeconds(30),
                  Optional.of(Samples.fence(Path.of("fence.sh"), Map.of()))));
  private static final NodeName WORKER = new NodeName("w1");
  private static final ApiResponse NO_BUDGET = response(404, "{}");

  private static ApiResponse response(int status, String body) {
    return ApiResponse.of(ApiRequest.get("/"), status, body);
  }

  private static ControllerReports.Controller controller(long started, long age, Report report) {
    return ControllerReports.parse(
            SPEC, "started %d\nage %d\nreport %s\n".formatted(started, age, Json.write(report)))
        .orElseThrow();
  }

  private static List<Problem> problems(
      String state, ApiResponse budget, Contact contact, NodeReport.Progress progress) {
    String leases =
        """
        {"metadata":{},"items":[{"metadata":{"name":"%s","labels":{"failover.mainstay.dev/state":"%s"}}}]}
        """
            .formatted(SPEC.kubernetesName(Fixture.node(SPEC, "w1")), state);
    ControllerReports.Controller each =
        controller(
            99,
            1,
            new Report(
                1,
                0,
                List.of(),
                Map.of(),
                Map.of("w1", new NodeReport(contact, 12, progress, NodeReport.Absence.NONE))));
    ControllerReports reports =
        new ControllerReports(Map.of(new NodeName("m1"), each, new NodeName("m2"), each));
    return new Verdicts(SPEC, FailoverRecords.of(SPEC, response(200, leases), budget), reports)
        .problems(Set.of(WORKER));
  }

  private static List<Problem> dead(boolean hasLeft, Eviction eviction, Fencing fencing) {
    return problems(
        "dead",
        NO_BUDGET,
        Contact.SUSPECTED,
        new NodeReport.Progress("dead", hasLeft, eviction, fencing));
  }

  @ParameterizedTest
  @CsvSource({
    "dead, NODE_DECLARED_DEAD",
    "shutdown, NODE_DECLARED_DEAD",
    "fenced, NODE_FENCED",
    "fence-failed, FENCING_FAILED",
    "returned, NODE_RETURNED"
  })
  void theStatusShowsEachVerdict(String state, FailoverError code) {
    Problem problem =
        problems(state, NO_BUDGET, Contact.KUBELET, NodeReport.Progress.NONE).getFirst();
    assertThat(problem.code()).isEqualTo(code);
    assertThat(problem.where()).isEqualTo("w1");
    assertThat(problem.isError()).isEqualTo(code != FailoverError.NODE_RETURNED);
  }

  @Test
  void aVerdictSaysWhatHappensNextAndOnlyWhatHasHappened() {
    assertThat(dead(true, Eviction.WAITING, Fencing.WAITING).getFirst().what())
        .endsWith(
            "so its pods have left their Services; its stateless pods will be evicted in 18 s; it"
                + " will be fenced then if it has stateful pods");
    assertThat(dead(false, Eviction.DONE, Fencing.NOTHING_TO_FREE).getFirst().what())
        .contains("have not left their Services yet", "not fenced, because it has no stateful pod");
    assertThat(dead(true, Eviction.DONE, Fencing.ZONE_DOWN).getLast().what())
        .startsWith("is not fenced, because its whole zone");
  }

  @Test
  void anIgnoredNodeAndTheLimitsOfFencingAreShown() {
    ApiResponse budget =
        response(200, "{\"metadata\":{},\"data\":{\"paused\":\"ann\",\"node.w9\":\"1\"}}");
    assertThat(problems("", budget, Contact.MASS_FAILURE, NodeReport.Progress.NONE))
        .map(Problem::what)
        .satisfiesExactly(
            ignored -> assertThat(ignored).contains("failed together with many other nodes"),
            paused -> assertThat(paused).contains("paused by ann"),
            limit -> assertThat(limit).endsWith("has run for w9"));
  }

  @Test
  void aBudgetWithoutDataIsNoProblem() {
    ApiResponse budget = response(200, "{\"metadata\":{}}");
    assertThat(problems("", budget, Contact.KUBELET, NodeReport.Progress.NONE)).isEmpty();
  }

  @Test
  void aFailedQueryIsNoEmptyAnswer() {
    assertThatThrownBy(() -> FailoverRecords.of(SPEC, response(500, "{}"), NO_BUDGET))
        .hasMessageContaining("could not check");
  }

  @Test
  void aControllerThatRunsButDoesNotWorkIsReported() {
    Report working =
        new Report(
            3, 0, List.of(new Report.Failure(Work.LEASES, "", 2, "refused")), Map.of(), Map.of());
    Report failing =
        new Report(
            3,
            0,
            List.of(new Report.Failure(Work.VOTE, "w1", 2, "a webhook")),
            Map.of(Work.VOTE, 7L),
            Map.of());
    assertThat(
            Stream.of(
                    controller(99, 1, working),
                    controller(5, 500, working),
                    controller(99, 500, working),
                    controller(99, 1, failing),
                    controller(999, 1, new Report(400, 0, List.of(), Map.of(), Map.of())))
                .map(controller ->
                    ControllerHealth.problems(new NodeName("m1"), controller).stream()
                        .map(Problem::what)
                        .collect(Collectors.joining())))
        .containsExactly(
            "",
            "",
            "the node controller runs, but has no current report",
            "the node controller fails to vote on a verdict for w1 (7 failures since its start): a"
                + " webhook",
            "the node controller runs, but has not checked the nodes for 400 s");
  }
}
