package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.model.NodeName;
import dev.mainstay.playground.PlaygroundProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An upgrade that is killed at every kind of step, and that also meets a power failure and broken
 * nodes.
 */
@Tag("long")
final class InterruptedUpgradeE2E {
  private static final Cluster CLUSTER = new Cluster("broken", Program.here());
  private static final String VERSIONS =
      "get nodes -o jsonpath='{.items[*].status.nodeInfo.kubeletVersion}'";

  @BeforeEach
  @AfterEach
  void removeHosts() {
    CLUSTER.down();
  }

  @Test
  void eachApplyGoesOnWhereTheLastOneEnded() throws IOException {
    DefaultBundle.of(UpgradeE2E.NEXT);
    CLUSTER.playground.up(PreparedHost.SPEC, PlaygroundProgress.SILENT);
    CLUSTER.applyTwice();
    CLUSTER.serve("served", 2, "");
    CLUSTER.lead("m3");
    Path file = CLUSTER.playground.clusterFile();
    Files.writeString(file, Files.readString(file).replace(DefaultBundle.VERSION, UpgradeE2E.NEXT));

    killAt(
        "hosts/deliver",
        "hosts/images",
        "masters/upgrade/settings",
        "masters/upgrade/prepare",
        "masters/upgrade/snapshot");
    aMasterWhoseSchedulerFailsGoesBackAndStopsTheRun();
    aMasterLosesPowerInItsTurn();
    aWorkerThatFailsGoesBackAndStopsTheRun();
    killAt("workers/upgrade/w1", "workers/upgrade/w2", "cluster/");

    CLUSTER.applyTwice();
    assertThat(CLUSTER.kubectl(VERSIONS).split(" ", -1))
        .hasSize(5)
        .containsOnly("v" + UpgradeE2E.NEXT);
    assertThat(CLUSTER.kubectl("get nodes")).doesNotContain("SchedulingDisabled");
    assertThat(CLUSTER.kubectl("-n kube-system get pods -o jsonpath='{..containers[*].image}'"))
        .doesNotContain("v1.36");
    CLUSTER.isHealthy();
  }

  private static void killAt(String... steps) throws IOException {
    for (String step : steps) {
      assertThat(CLUSTER.killWhen(step)).as(step).isTrue();
    }
  }

  private static void aMasterWhoseSchedulerFailsGoesBackAndStopsTheRun() {
    String patch = "/etc/mainstay/patches/kube-scheduler5+json.json";
    CLUSTER.on(
        "m1",
        """
        echo '[{"op": "add", "path": "/spec/containers/0/command/-", "value": "--config=/none"}]' > %s
        """
            .formatted(patch));
    Result failed = CLUSTER.mainstay("apply", "--yes");
    assertThat(failed.exit()).as(failed.toString()).isEqualTo(1);
    assertThat(failed.err())
        .contains(
            "kube-scheduler is unhealthy",
            "/none",
            "it was rolled back to its old version and is healthy again");
    assertThat(CLUSTER.on("m2", "kubelet --version")).contains("v" + DefaultBundle.VERSION);
    CLUSTER.on("m1", "rm " + patch);
  }

  private static void aMasterLosesPowerInItsTurn() throws IOException {
    Program.Running apply = CLUSTER.program.start(CLUSTER.with("apply", "--yes"));
    await()
        .atMost(Duration.ofMinutes(5))
        .until(() -> CLUSTER.tryOn("m1", "test -e /var/lib/mainstay/upgrade/swapped").exit() == 0);
    CLUSTER.playground.stop(new NodeName("m1"));
    apply.kill();
    CLUSTER.playground.start(new NodeName("m1"));
    killAt("masters/upgrade/m2", "masters/upgrade/m3");
  }

  private static void aWorkerThatFailsGoesBackAndStopsTheRun() {
    // a gate that only the old version has
    CLUSTER.on(
        "w1",
        "echo KUBELET_EXTRA_ARGS=--feature-gates=SidecarContainers=true > /etc/default/kubelet");
    Result failed = CLUSTER.mainstay("apply", "--yes");
    assertThat(failed.exit()).as(failed.toString()).isEqualTo(1);
    assertThat(failed.err())
        .contains("SidecarContainers", "so it was rolled back to its old version");
    assertThat(CLUSTER.kubectl(VERSIONS))
        .endsWith(UpgradeE2E.NEXT + (" v" + DefaultBundle.VERSION).repeat(2));
    assertThat(CLUSTER.kubectl("get nodes")).doesNotContain("SchedulingDisabled");
    CLUSTER.on("w1", "systemctl is-active kubelet && rm /etc/default/kubelet");
  }
}
