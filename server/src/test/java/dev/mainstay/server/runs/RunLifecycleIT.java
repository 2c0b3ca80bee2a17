package dev.mainstay.server.runs;

import static dev.mainstay.server.runs.SimulatedCluster.IN_DESCRIPTION;
import static dev.mainstay.server.runs.SimulatedCluster.IN_DIFF;
import static dev.mainstay.server.runs.SimulatedCluster.IN_FILE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.mainstay.features.servers.providers.ProviderFailures;
import dev.mainstay.server.Engine;
import dev.mainstay.server.health.CheckCluster;
import dev.mainstay.server.health.Observations;
import dev.mainstay.server.http.Calls;
import dev.mainstay.server.http.Role;
import dev.mainstay.server.work.Job;
import dev.mainstay.server.work.Jobs;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What ends an approval, and what happens to runs over time. */
final class RunLifecycleIT {
  private static final Map<String, Integer> CHANGE = Map.of(IN_DESCRIPTION, 50, IN_DIFF, 50);
  private final SteppedServer server;

  RunLifecycleIT(@TempDir Path directory) throws InterruptedException {
    server = new SteppedServer(Engine.SQLITE, directory);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private Run planned() throws InterruptedException {
    return server.plan(server.edit("ann", CHANGE));
  }

  private Run approved() throws InterruptedException {
    return server.approve("bob", planned());
  }

  @Test
  void aResumedRunFinishesItsApprovedSteps() throws InterruptedException {
    assertThat(server.execute(server.execute(approved(), 1)).state()).isEqualTo(RunState.SUCCEEDED);
    assertThat(server.cluster.executed).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {IN_DESCRIPTION, IN_DIFF, IN_FILE})
  void aResumedRunDoesNotRevertAChangeFromTheCommandLine(String key) throws InterruptedException {
    Run run = server.execute(approved(), 1);
    server.cluster.live.put(key, "99");
    assertThat(server.execute(run).state()).isEqualTo(RunState.LAPSED);
    assertThat(server.cluster.executed).hasSize(1);
    Run rest = server.plan(server.newest());
    assertThat(rest.reason()).isEqualTo("More pods");
    assertThatThrownBy(() -> server.approve("ann", rest))
        .hasMessageContaining("you cannot approve it");
    assertThatThrownBy(() -> server.approve("cy", rest, "ANN"))
        .hasMessageContaining("is an author");
    assertThat(server.execute(server.approve("cy", rest, "bob")).state())
        .isEqualTo(RunState.SUCCEEDED);
  }

  @Test
  void anInterruptedMoveFailsAndIsResumedWithItsOptions() throws InterruptedException {
    server.execute(approved());
    server.cluster.live.clear();
    Run move =
        server.request(
            "ann",
            SteppedServer.CLUSTER + "/runs",
            0,
            "kind",
            "volume-move",
            "claim",
            "shop/db",
            "target",
            "w2");
    assertThat(move.request().delaysShutdown()).isTrue();
    Run interrupted = server.execute(server.approve("bob", server.plan(move)), 1);
    assertThat(server.execute(interrupted).state()).isEqualTo(RunState.FAILED);
    Run rest = server.request("ann", SteppedServer.RUN + "/resume", move.number());
    assertThat(rest.request()).isEqualTo(move.request());
    assertThat(server.execute(server.approve("bob", server.plan(rest))).state())
        .isEqualTo(RunState.SUCCEEDED);
  }

  @Test
  void abandoningVolumesNeedsTheNameOfTheCluster() throws InterruptedException {
    Run first = planned();
    server.send("ann", SteppedServer.RUN + "/stop", first.number());
    Run run =
        server.plan(
            server.request(
                "ann", SteppedServer.RUN + "/resume", first.number(), "volumes", "abandon"));
    assertThat(run.revision()).isEqualTo(first.revision());
    assertThatThrownBy(() -> server.approve("bob", run))
        .hasMessageContaining("the name of the cluster is needed");
  }

  @Test
  void aChangedSecretEndsTheApprovalAndIsNamedInTheNextReview() throws InterruptedException {
    Run run = approved();
    server.setSecret("sesame");
    assertThat(server.execute(run).state()).isEqualTo(RunState.LAPSED);
    Review next = server.runs.review(planned()).orElseThrow();
    assertThat(next.digest()).isNotEqualTo(server.runs.review(run).orElseThrow().digest());
    assertThat(next.notes())
        .singleElement()
        .asString()
        .contains("env:PASSWORD", "cy set")
        .doesNotContain("sesame");
  }

  @Test
  void aFailedPlanIsReportedEvenIfAnUnapprovedOneFollows() throws InterruptedException {
    Run run = approved();
    server.cluster.afterStep =
        () -> {
          server.cluster.live.put(IN_FILE, "99");
          throw ProviderFailures.quotaReached("servers");
        };
    Run failed = server.execute(run);
    assertThat(failed.state()).isEqualTo(RunState.FAILED);
    assertThat(failed.message()).contains("a quota of the account is used up");
    assertThat(server.cluster.executed).hasSize(1);
  }

  @Test
  void plansAndApprovalsExpire() throws InterruptedException {
    Run late = planned();
    Run forgotten = planned();
    Run queued = approved();
    server.clock.advance(Duration.ofHours(13));
    assertThat(server.execute(queued).message()).contains("approval expired");
    server.clock.advance(Duration.ofDays(7));
    assertThatThrownBy(() -> server.approve("bob", late))
        .hasMessageContaining("not awaiting approval");
    server.context.retention().sweep();
    assertThat(server.reload(forgotten).state()).isEqualTo(RunState.LAPSED);
  }

  @Test
  void aPlanOfAnEarlierVersionMustBeMadeAgain() throws InterruptedException {
    Run run = approved();
    server.database.update("UPDATE runs SET reviewed_steps = ''");
    assertThat(server.execute(run).state()).isEqualTo(RunState.LAPSED);
  }

  @Test
  void approvalsAndScheduledDrillsEndWithTheRoleOfTheirUser() throws InterruptedException {
    Run waiting =
        server.plan(
            server.request(
                "bob",
                SteppedServer.CLUSTER + "/runs",
                0,
                "kind",
                "apply",
                "revision",
                String.valueOf(planned().revision())));
    Run run = approved();
    server.send(
        "bob",
        SteppedServer.CLUSTER + "/schedules",
        0,
        "task",
        "drill",
        "fault",
        "etcd-leader",
        "cron",
        "* * * * *",
        "timeZone",
        "UTC",
        "confirm",
        "demo");
    server.database.update("DELETE FROM grants WHERE subject = 'bob'");
    server.clock.advance(Duration.ofMinutes(2));
    server.schedules.fireDue();
    assertThat(server.newest().number()).isEqualTo(run.number());
    assertThat(server.execute(run).message()).contains("no longer has the role");
    server.api.cancelRunsOf("bob");
    assertThat(server.reload(waiting).state()).isEqualTo(RunState.CANCELED);
  }

  @Test
  void waitingPlansDoNotHideARunningOne() throws InterruptedException {
    server.cluster.live.put(IN_FILE, "99");
    Run stale = planned();
    Run running =
        server.execute(
            server.approve(
                "bob",
                server.plan(
                    server.api.submit(
                        "demo", stale.request(), Optional.empty(), new Origin("ann")))),
            1);
    for (int i = 0; i < 50; i++) {
      server.runs.move(
          server.runs.create("demo", stale.request(), Optional.empty(), new Origin("ann")),
          RunState.AWAITING_APPROVAL,
          "");
    }
    assertThat(server.runs.unfinished("demo")).startsWith(running);
    assertThat(server.api.history(Calls.of("ann", Role.VIEWER, 0))).startsWith(running);
  }

  @Test
  void manyNewBackupsDoNotEvictOnesWithinTheRetentionPeriod() {
    Instant now = server.clock.instant();
    List<Instant> taken = new ArrayList<>(Collections.nCopies(40, now));
    taken.addAll(List.of(now.minus(Duration.ofDays(29)), now.minus(Duration.ofDays(31))));
    assertThat(Backups.kept(taken, Retention.Periods.DEFAULT, now)).isEqualTo(42);
    assertThat(Backups.kept(taken, Retention.Periods.DEFAULT, now.plus(Duration.ofDays(99))))
        .isEqualTo(30);
  }

  @Test
  void anOutageDuringARunIsReported() throws InterruptedException {
    server.execute(approved(), 1);
    server.database.update(
        "INSERT INTO webhooks VALUES ('hook', '', '', '*', '[\"degraded\"]', '')");
    CheckCluster check =
        new CheckCluster(
            server.context.workspaces(),
            new Observations(server.database, Optional.empty()),
            server.runs,
            server.context.notifier());
    check.run("demo");
    assertThat(server.context.notifier().pending()).isEmpty();
    check.run("demo");
    assertThat(server.context.notifier().pending()).hasSize(1);
  }

  @Test
  void aServerThatIsStoppingFinishesARestore() throws InterruptedException {
    Run restore =
        server.approve(
            "bob",
            server.plan(
                server.request(
                    "ann",
                    SteppedServer.CLUSTER + "/runs",
                    0,
                    "kind",
                    "restore",
                    "backup",
                    "any",
                    "revision",
                    String.valueOf(planned().revision()))));
    server.cluster.afterStep =
        () -> await().atMost(Duration.ofMinutes(1)).until(() -> !server.log.isEmpty());
    try (Jobs jobs = server.context.jobs()) {
      Jobs.Worker idle = _ -> Optional.empty();
      jobs.start(
          Map.of(
              Job.EXECUTE,
              new ExecuteRun(server.context),
              Job.PLAN,
              idle,
              Job.CHECK,
              idle,
              Job.INSPECT,
              idle));
      await().atMost(Duration.ofMinutes(1)).until(() -> !server.cluster.executed.isEmpty());
    }
    assertThat(server.log.removeFirst()).startsWith("Waiting up to 15 minutes");
    assertThat(server.reload(restore).state()).isEqualTo(RunState.SUCCEEDED);
    assertThat(server.cluster.executed).hasSize(2);
  }
}
