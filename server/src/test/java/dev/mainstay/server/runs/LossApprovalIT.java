package dev.mainstay.server.runs;

import static dev.mainstay.server.runs.SimulatedCluster.IN_DESCRIPTION;
import static dev.mainstay.server.runs.SimulatedCluster.IN_DIFF;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.server.Engine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The approval of plans that lose data. */
final class LossApprovalIT {
  private static final Loss DATABASE =
      Loss.ofClaim(new NodeName("w1"), "shop/db", "the local volume shop/db");
  private static final Loss FILES = Loss.of("shop/files", "the claim shop/files");
  private static final Loss DELETED =
      Loss.of("shop/old", "the deleted directory of shop/old").onlyNamed();
  private final SteppedServer server;

  LossApprovalIT(@TempDir Path directory) throws InterruptedException {
    server = new SteppedServer(Engine.SQLITE, directory);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private Run planned(Loss... losses) throws InterruptedException {
    server.cluster.losses = List.of(losses);
    return server.plan(server.edit("ann", Map.of(IN_DESCRIPTION, 50, IN_DIFF, 50)));
  }

  private Run approve(Run run, String... accepted) throws InterruptedException {
    List<String> fields =
        new ArrayList<>(
            List.of("digest", server.runs.review(run).orElseThrow().digest(), "confirm", "demo"));
    for (String name : accepted) {
      fields.addAll(List.of("acceptLoss", name));
    }
    return server.request(
        "bob", SteppedServer.RUN + "/approve", run.number(), fields.toArray(String[]::new));
  }

  @Test
  void theApprovalMustNameEachLoss() throws InterruptedException {
    Run run = planned(DATABASE, FILES, DELETED);
    Review review = server.runs.review(run).orElseThrow();
    assertThat(review.losses()).contains(List.of("shop/db", "shop/files"));
    assertThat(review.danger().orElseThrow()).contains("shop/db on w1", "shop/files");

    assertThatThrownBy(() -> approve(run)).hasMessageContaining("the loss of shop/db, shop/files");
    assertThatThrownBy(() -> approve(run, "shop/db", "shop/other"))
        .hasMessageContaining("the loss of shop/files");
    assertThat(server.reload(run).state()).isEqualTo(RunState.AWAITING_APPROVAL);

    assertThat(server.execute(approve(run, "shop/db", "shop/files")).state())
        .isEqualTo(RunState.SUCCEEDED);
    assertThat(server.cluster.executed).hasSize(2);
  }

  @Test
  void aLossThatAppearsAfterTheReviewEndsTheApproval() throws InterruptedException {
    Run run = approve(planned(DATABASE), "shop/db", "shop/files");
    server.cluster.losses = List.of(DATABASE, FILES);
    assertThat(server.execute(run).state()).isEqualTo(RunState.LAPSED);
    assertThat(server.cluster.executed).isEmpty();
  }

  @Test
  void theRestOfAnInterruptedRunNeedsANewApprovalOfItsLoss() throws InterruptedException {
    Run run = server.execute(approve(planned(DATABASE), "shop/db"), 1);
    assertThat(server.execute(run).state()).isEqualTo(RunState.LAPSED);
    assertThat(server.cluster.executed).hasSize(1);

    Run rest = server.plan(server.newest());
    assertThatThrownBy(() -> approve(rest)).hasMessageContaining("the loss of shop/db");
    assertThat(server.execute(approve(rest, "shop/db")).state()).isEqualTo(RunState.SUCCEEDED);
  }

  @Test
  void aRunLapsesIfItsCopyIsGone() throws InterruptedException {
    Run run = approve(planned());
    server.cluster.beforeRun =
        () -> {
          throw new Failure.Usage(
              VolumeError.VOLUME_NOT_FOUND, "shop/db has no kept copy", "List the volumes.");
        };
    assertThat(server.execute(run).state()).isEqualTo(RunState.LAPSED);
    assertThat(server.context.progress().log(run).toString()).contains("has no kept copy");
  }
}
