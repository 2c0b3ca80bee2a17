package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundSpec;
import dev.mainstay.server.ApiClient;
import dev.mainstay.server.FormClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** This version continues the unfinished work of release 0.3.0. */
final class TakeOverE2E {
  private static final Release RELEASE = new Release("be06fdde");
  private static final Cluster CLUSTER = new Cluster("heir", Program.here());

  @BeforeAll
  static void build() {
    RELEASE.build();
  }

  @AfterEach
  void delete() {
    CLUSTER.down();
  }

  @Test
  void anInterruptedReplacementIsResumed() {
    CLUSTER.upWithProvider(1, 1);
    Program.Result created = RELEASE.program().run(CLUSTER.with("apply", "--yes"));
    assertThat(created.exit()).as(created.toString()).isZero();
    Program.Running replacement =
        RELEASE.program().start(CLUSTER.with("apply", "--yes", "--replace", "w1"));
    await()
        .atMost(Duration.ofMinutes(5))
        .pollInterval(Duration.ofSeconds(1))
        .until(() ->
            CLUSTER.kubectl("get nodes").contains("w2.heir") || !replacement.process().isAlive());
    replacement.kill();
    assertThat(CLUSTER.kubectl("get nodes")).contains("w1.heir", "w2.heir");

    CLUSTER.succeeds("runs", "resume", "--yes");

    CLUSTER.applyChangesNothing();
    assertThat(CLUSTER.kubectl("get nodes -o name").lines())
        .containsExactly("node/m1.heir.internal", "node/w2.heir.internal");
    assertThat(CLUSTER.playground.hosts())
        .map(host -> host.name().value())
        .containsExactlyInAnyOrder("m1", "w2");
  }

  /** The plan now has the new defaults, so the old approval must not cover it. */
  @Test
  void aPendingApprovalKeepsItsReviewAndCoversOnlyThatPlan(@TempDir Path data) throws IOException {
    CLUSTER.down();
    CLUSTER.playground.up(
        PlaygroundSpec.DEFAULT.withMasters(1).withWorkers(1), PlaygroundProgress.SILENT);
    JsonNode run;
    JsonNode review;
    try (ServerProcess earlier = ServerProcess.start(RELEASE.program(), data.resolve("console"))) {
      ApiClient api = FormClient.of(earlier.link()).api();
      api.post(
          "/clusters",
          "files",
          Map.of("cluster.yaml", Files.readString(CLUSTER.playground.clusterFile())),
          "sshKey",
          Files.readString(CLUSTER.playground.keyFile()));
      JsonNode untrusted = api.post("/clusters/heir/runs", "kind", "apply");
      JsonNode keys = api.settled(untrusted, "plan-failed").at("/review/unknownHostKeys");
      run = api.post(ApiClient.pathOf(untrusted) + "/resume", "trust", keys);
      review = api.settled(run, "awaiting-approval").path("review");
    }

    try (ServerProcess current = ServerProcess.start(CLUSTER.program, data.resolve("console"))) {
      ApiClient api =
          FormClient.of(
                  CLUSTER
                      .program
                      .run("serve", "login", "--data", data.resolve("console").toString())
                      .out()
                      .strip())
              .api();
      assertThat(api.url()).startsWith(current.url());
      JsonNode kept = api.settled(run, "awaiting-approval").path("review");
      assertThat(kept.path("digest")).isEqualTo(review.path("digest"));
      assertThat(kept.at("/plan/phases")).isNotEmpty().isEqualTo(review.at("/plan/phases"));
      api.post(ApiClient.pathOf(run) + "/approve", "digest", kept.path("digest").asString());
      api.settled(run, "lapsed");
      assertThat(CLUSTER.on("m1", "ls /etc")).doesNotContain("mainstay");
      assertThat(
              api.settled(api.post(ApiClient.pathOf(run) + "/resume"), "awaiting-approval")
                  .at("/review/digest"))
          .isNotEqualTo(review.path("digest"));
    }
  }
}
