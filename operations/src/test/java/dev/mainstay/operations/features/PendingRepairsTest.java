package dev.mainstay.operations.features;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.Features;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.status.AssessStatus;
import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.cluster.status.PendingRepairs;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Problem;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever a plan would repair, the status reports. */
final class PendingRepairsTest {

  private static final ClusterSpec SPEC = Fixture.spec(1, 1);

  private final Bundle bundle;
  private final ClusterFacts facts;

  PendingRepairsTest(@TempDir Path directory) {
    bundle = Fixture.bundle(directory);
    facts =
        Fixture.facts(
            Stream.of("m1", "w1")
                .map(name -> FakeHost.of(SPEC, name).at(Stage.PROVISIONED, SPEC, bundle).facts())
                .toList(),
            Optional.of(Fixture.api(SPEC, bundle)));
  }

  private List<String> reported(List<PlanTask> tasks) {
    return PendingRepairs.of(tasks, new ClusterState(SPEC, SPEC, facts), Features.files(SPEC))
        .stream()
        .map(Problem::what)
        .toList();
  }

  @Test
  void theStatusCanRunEveryTaskThatDoesNotNameItsChecks() {
    assertThat(reported(Features.tasks())).isEmpty();
  }

  @Test
  void aNewTaskIsReportedWithoutAnyCheckOfItsOwn() {
    PlanTask task =
        PlanTask.throughApi(
            Section.WORKLOADS,
            plan ->
                plan.addApiStep(
                    "motd",
                    StepReason.SETTINGS_DIFFER,
                    "restore the motd",
                    Set.of(),
                    new Action.Verify()));

    assertThat(reported(List.of(task))).containsExactly("an apply would restore the motd");
  }

  @Test
  void aTaskThatNeedsMoreThanTheSharedFactsCannotBeSilent() {
    PlanTask task =
        new PlanTask(Section.WORKLOADS, plan -> plan.input().find(String.class).ifPresent(_ -> {}));

    assertThat(reported(List.of(task)))
        .singleElement()
        .asString()
        .contains("only a plan has String");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{address: ADDRESS, labels: {tier: web}}",
        "ADDRESS}\ndns: {replicas: 5",
        "ADDRESS}\nkubeProxy: {mode: nftables"
      })
  void whatAPlanWouldChangeInTheApiIsReported(String rest) {
    ClusterSpec spec =
        ClusterFile.decode(
                "name: demo\nkubernetes: 1.36.3\nmasters: {m1: 10.77.0.11}\nworkers: {w1: %s}\n"
                    .formatted(rest.replace("ADDRESS", Fixture.node(SPEC, "w1").address().value())),
                Path.of("cluster.yaml"),
                Path.of("/"))
            .spec()
            .orElseThrow();
    List<String> planned =
        Plans.of(spec, facts, bundle).steps().stream()
            .filter(step -> step.id().matches("cluster/addons/(labels|dns-settings|kube-proxy)"))
            .map(step -> "an apply would " + step.what())
            .toList();

    assertThat(planned).isNotEmpty();
    assertThat(Fixture.status(spec, facts, Map.of(), Map.of(), Instant.EPOCH).problems())
        .map(Problem::what)
        .containsAll(planned);
  }

  @Test
  void anErrorOfAVolumeDegradesTheStatusButDoesNotStopAutopilot() {
    Problem volume =
        Problem.error(VolumeError.VOLUME_BACKUP_OLD, "shop/data", "it has no backup", "");

    assertThat(statusWith(volume).state()).isEqualTo(ClusterStatus.State.DEGRADED);
    assertThat(statusWith(volume).isHealthyExceptForWorkloads()).isTrue();
    assertThat(
            statusWith(volume, Problem.error(StatusError.UNIT_NOT_RUNNING, "w1", "", ""))
                .isHealthyExceptForWorkloads())
        .isFalse();
  }

  private ClusterStatus statusWith(Problem... probes) {
    return AssessStatus.status(
        new ClusterState(SPEC, SPEC, facts),
        Features.files(SPEC),
        Map.of(),
        Map.of(),
        Instant.EPOCH,
        List.of(probes),
        List.of());
  }
}
