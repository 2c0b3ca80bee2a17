package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.playground.PlaygroundProgress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The built-in add-ons under the profile {@code cis}, through a CA rotation and a restore. */
@Tag("long")
final class HardenedAddonsE2E {
  private static final Cluster CLUSTER = new Cluster("hardapps", Program.here());
  private static final String BUILT_IN =
      "metrics-server: {}, local-storage: {}, load-balancer: {addresses: [198.51.100.1]}";

  @BeforeEach
  @AfterEach
  void removeHosts() {
    CLUSTER.down();
  }

  @Test
  void addonsSurviveACaRotationAndARestoreToAnEarlierState(@TempDir Path directory)
      throws IOException {
    CLUSTER.playground.up(
        PreparedHost.SPEC.withMasters(1).withWorkers(0), PlaygroundProgress.SILENT);
    CLUSTER.set("profile", "cis");
    CLUSTER.set("secrets", "{encrypt: true}");
    CLUSTER.set("addons", "{" + BUILT_IN + "}");
    CLUSTER.applyTwice();

    String pods = "-n kube-system get pods -l app.kubernetes.io/name=metrics-server -o name";
    String before = CLUSTER.kubectl(pods).strip();
    CLUSTER.succeeds("certs", "rotate-ca", "--yes");
    await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() -> {
          assertThat(CLUSTER.kubectl(pods)).doesNotContain(before);
          assertThat(CLUSTER.kubectl("top nodes")).containsPattern("m1\\S+ +\\d+m");
        });

    String backup = directory.resolve("backup.tar").toString();
    CLUSTER.succeeds("etcd", "backup", "--out", backup);
    CLUSTER.set("addons", "{" + BUILT_IN + ", ingress: {}}");
    CLUSTER.applyTwice();
    CLUSTER.succeeds("etcd", "restore", backup, "--yes");
    CLUSTER.applyTwice();
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> {
          assertThat(new WebApp(CLUSTER).address()).isEqualTo("198.51.100.1");
          assertThat(CLUSTER.isHealthy().path("problems").toString()).doesNotContain("addons.");
        });
  }
}
