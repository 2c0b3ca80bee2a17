package dev.mainstay.server.runs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.operations.autopilot.Task;
import dev.mainstay.server.Engine;
import dev.mainstay.server.clusters.Clusters;
import dev.mainstay.server.clusters.Workspace;
import dev.mainstay.server.http.Rejected;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AutopilotRunsIT {
  private static final Task TASK =
      new Task(
          List.of(new Change(Change.Kind.UPGRADE, "", "1.36.3", "1.36.4")),
          1,
          Set.of(),
          Instant.EPOCH,
          false);

  @Test
  void anActionCreatesARevisionAndPendingEditsStillNeedAnApproval(@TempDir Path directory)
      throws InterruptedException {
    try (SteppedServer server = new SteppedServer(Engine.SQLITE, directory)) {
      AutopilotRuns autopilot = new AutopilotRuns(server.context);
      Clusters clusters = server.runs.clusters();
      Run upgrade =
          server.request("ann", SteppedServer.CLUSTER + "/changes/upgrade", 0, "version", "1.37.3");
      Run pending = server.plan(server.edit("ann", Map.of("maxPods", 50)));
      server.cluster.live.put("eventBurst", "1");

      Run run = autopilot.submit("demo", 1, TASK).orElseThrow();
      assertThat(autopilot.submit("demo", 1, TASK)).isEmpty();
      assertThat(server.execute(run).state()).isEqualTo(RunState.SUCCEEDED);

      assertThat(server.api.details(run).steps()).hasSize(1);
      assertThat(clusters.files("demo", clusters.get("demo").revision()).clusterFile())
          .contains("1.36.4")
          .doesNotContain("maxPods");
      assertThat(server.reload(pending).state()).isEqualTo(RunState.LAPSED);
      assertThat(server.runs.unfinished()).extracting(Run::revision).contains(upgrade.revision());
      Run again = server.plan(server.newest());
      assertThat(again.state()).isEqualTo(RunState.AWAITING_APPROVAL);
      assertThat(clusters.files("demo", again.revision()).clusterFile())
          .contains("1.36.4", "maxPods");
      assertThatThrownBy(() -> server.approve("ann", again)).isInstanceOf(Rejected.class);
      assertThat(autopilot.submit("demo", 1, TASK)).isEmpty();
      autopilot.updateFile("demo", 1, TASK.changes());
      assertThat(clusters.get("demo").revision()).isEqualTo(again.baseRevision());
    }
  }

  @Test
  void aRunIsNeitherRepeatedNorRequestedByAUser(@TempDir Path directory)
      throws InterruptedException {
    try (SteppedServer server = new SteppedServer(Engine.SQLITE, directory)) {
      AutopilotRuns autopilot = new AutopilotRuns(server.context);
      server.cluster.live.put("eventBurst", "1");
      Run crashed = server.execute(autopilot.submit("demo", 1, TASK).orElseThrow(), 1);
      assertThat(server.execute(crashed).state()).isEqualTo(RunState.STOPPED);
      server.cluster.beforeAutopilot =
          () -> {
            throw new Failure.Locked(GeneralError.INTERRUPTED, "locked", "");
          };
      assertThat(server.execute(autopilot.submit("demo", 1, TASK).orElseThrow()).state())
          .isEqualTo(RunState.LAPSED);
      assertThat(server.runs.clusters().get("demo").revision()).isEqualTo(1);

      assertThatThrownBy(
              () -> server.request("ann", SteppedServer.RUN + "/resume", crashed.number()))
          .hasMessageContaining("only autopilot");
      assertThatThrownBy(
              () -> server.request("ann", SteppedServer.CLUSTER + "/runs", 0, "kind", "autopilot"))
          .hasMessageContaining("only autopilot");
    }
  }

  @Test
  void theLogbookOutlivesItsWorkspaceAndIsEncrypted(@TempDir Path directory) throws Exception {
    try (SteppedServer server = new SteppedServer(Engine.SQLITE, directory)) {
      try (Workspace first = server.context.workspaces().open("demo")) {
        Files.createDirectories(first.cluster().home().directory());
        Files.writeString(first.cluster().home().autopilot(), "the logbook");
        first.saveLogbook();
      }
      try (Workspace second = server.context.workspaces().open("demo")) {
        assertThat(second.cluster().home().autopilot()).hasContent("the logbook");
      }
      assertThat(
              server.database.list("SELECT content FROM state_files", row -> row.text("content")))
          .doesNotContain("the logbook");
    }
  }
}
