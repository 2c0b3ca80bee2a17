package dev.mainstay.server.runs;

import static dev.mainstay.server.runs.SimulatedCluster.IN_DESCRIPTION;
import static dev.mainstay.server.runs.SimulatedCluster.IN_DIFF;
import static dev.mainstay.server.runs.SteppedServer.CLUSTER;
import static dev.mainstay.server.runs.SteppedServer.RUN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.features.volumes.rebuild.RebuildError;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.operations.rebuild.RebuildRequest;
import dev.mainstay.server.Engine;
import dev.mainstay.server.clusters.Workspace;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The request, the approval and the outcomes of a rebuild, with a simulated operation. */
final class RebuildRunIT {
  private final SteppedServer server;
  private final long revision;

  RebuildRunIT(@TempDir Path directory) throws InterruptedException {
    server = new SteppedServer(Engine.SQLITE, directory);
    revision = server.edit("ann", Map.of(IN_DESCRIPTION, 50, IN_DIFF, 50)).revision();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private Run request(String kind, String... fields) throws InterruptedException {
    return server.request(
        "ann",
        CLUSTER + "/runs",
        0,
        Stream.concat(
                Stream.of("kind", kind, "revision", String.valueOf(revision)), Stream.of(fields))
            .toArray(String[]::new));
  }

  private Run approved() throws InterruptedException {
    return server.approve("bob", server.plan(request("rebuild")));
  }

  @Test
  void theOperationGetsTheStoredOptionsAndTheIdentity() throws InterruptedException {
    server.send("ann", CLUSTER + "/secrets", 0, "name", "age-identity", "value", "the key");
    Run run =
        server.reload(
            request(
                "rebuild",
                "at",
                "2027-01-31T13:00+01:00",
                "replace",
                "m1, w1",
                "replace",
                "w1",
                "acceptLoss",
                "shop/a shop/b"));
    RebuildRequest request;
    try (Workspace workspace = server.context.workspaces().open("demo")) {
      request = ClusterOperations.rebuild(run.request(), workspace);
      assertThat(request.identity()).hasContent("the key");
    }
    assertThat(request.identity()).doesNotExist();
    assertThat(request.at()).contains(Instant.parse("2027-01-31T12:00:00Z"));
    assertThat(request.replaced()).containsOnly(new NodeName("m1"), new NodeName("w1"));
    assertThat(request.accepted()).containsOnly("shop/a", "shop/b");
  }

  @Test
  void rejectsInvalidOptionsAndThoseOfAnotherKind() {
    assertThatThrownBy(() -> request("rebuild", "at", "2027-01-31T12:00"))
        .hasMessageContaining("time zone");
    assertThatThrownBy(() -> request("rebuild", "acceptLoss", "db"))
        .isInstanceOf(Failure.Usage.class);
    assertThatThrownBy(() -> request("apply", "acceptLoss", "shop/db"))
        .hasMessageContaining("does not apply");
    assertThatThrownBy(() -> request("apply", "at", "2027-01-31T12:00Z"))
        .hasMessageContaining("does not apply");
  }

  @Test
  void readsARequestThatAnEarlierVersionHasStored() {
    server.database.update(
        "UPDATE runs SET request = ?",
        """
        {"kind":"apply","replace":["m1"],"reboot":[],"lost":[],"all":false,"trust":{}}
        """);
    assertThat(server.newest().request().options()).isEqualTo("replace m1");
  }

  @Test
  void theApprovalMustNameEachClaimThatStartsEmpty() throws InterruptedException {
    server.cluster.losses =
        List.of(Loss.of("shop/cache", "the data of shop/cache, which starts empty"));

    Run run = server.plan(request("rebuild", "acceptLoss", "shop/cache, shop/db"));
    assertThat(server.runs.review(run).orElseThrow().losses()).contains(List.of("shop/cache"));
  }

  @Test
  void aRebuildAppliesItsRevisionAndTheNewSecrets() throws InterruptedException {
    server.setSecret("new");
    server.clock.advance(Duration.ofSeconds(1));
    Run run = approved();
    assertThat(server.runs.review(run).orElseThrow().notes())
        .singleElement()
        .asString()
        .contains("env:PASSWORD");
    assertThat(server.execute(run).state()).isEqualTo(RunState.SUCCEEDED);
    assertThat(server.context.workspaces().clusters().get("demo").revision()).isEqualTo(revision);
    assertThat(server.runs.lastApplied("demo")).isEqualTo(run.requestedAt());
  }

  @Test
  void aClaimThatWaitsFailsTheRunAfterItsSteps() throws InterruptedException {
    server.cluster.afterRun =
        observer -> {
          observer.note(Message.from("Set the DNS records."));
          throw new Failure.Refused(
              RebuildError.REBUILD_CLAIM_WAITS, "shop/db: it has no backup", "Decide.");
        };
    Run run = server.execute(approved());
    assertThat(run.state()).isEqualTo(RunState.FAILED);
    assertThat(run.message()).contains("the cluster is running again", "shop/db: it has no backup");
    assertThat(server.context.progress().log(run).getLast().line())
        .isEqualTo("Set the DNS records.");
  }

  @Test
  void aClaimThatPreventsTheRebuildIsAnOrdinaryFailure() throws InterruptedException {
    server.cluster.beforeRun =
        () -> {
          throw new Failure.Refused(
              RebuildError.REBUILD_CLAIM_WAITS, "shop/db: it has no backup", "Decide.");
        };
    assertThat(server.execute(approved()).message())
        .contains("shop/db")
        .doesNotContain("running again");
  }

  @Test
  void anInterruptedRebuildResumesWithItsOptionsAfterANewApproval() throws InterruptedException {
    Run first =
        server.approve(
            "bob",
            server.plan(request("rebuild", "at", "2027-01-31T12:00Z", "acceptLoss", "shop/db")));
    assertThat(server.execute(server.execute(first, 1)).state()).isEqualTo(RunState.FAILED);
    assertThat(server.cluster.executed).hasSize(1);

    Run rest = server.plan(server.request("ann", RUN + "/resume", first.number()));
    assertThat(rest.request()).isEqualTo(first.request());
    assertThat(rest.revision()).isEqualTo(revision);
    assertThat(server.execute(server.approve("bob", rest)).state()).isEqualTo(RunState.SUCCEEDED);
    assertThat(server.cluster.executed).hasSize(2);
  }
}
