package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.playground.PlaygroundProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The {@code host} key and a pool through a failed script, a reboot, an upgrade and a reset. */
@Tag("long")
final class PreparationE2E {
  private static final Cluster CLUSTER = new Cluster("preparation", Program.here());

  @BeforeEach
  @AfterEach
  void removeHosts() {
    CLUSTER.down();
  }

  private static String fails() {
    Result result = CLUSTER.mainstay("apply", "--yes");
    assertThat(result.exit()).as(result.toString()).isEqualTo(1);
    return result.out() + result.err();
  }

  private static void script(String text) throws IOException {
    Files.writeString(CLUSTER.playground.clusterFile().resolveSibling("prepare.sh"), text);
  }

  private static String podCapacities() {
    return CLUSTER.kubectl("get nodes -o jsonpath='{..capacity.pods}'");
  }

  @Test
  void settingsSurviveAndAFailedScriptStopsOnlyItsHost() throws IOException {
    DefaultBundle.of(UpgradeE2E.NEXT);
    CLUSTER.playground.up(
        PreparedHost.SPEC.withMasters(1).withWorkers(2), PlaygroundProgress.SILENT);
    Path file = CLUSTER.playground.clusterFile();
    String state = "cat /etc/issue /proc/sys/net/core/somaxconn";
    String before = CLUSTER.on("w1", state);
    Files.writeString(
        file,
        Files.readString(file)
            .replaceAll("(?m)^  (m1|w1): (.*)", "  $1: {address: $2, pool: small}"));
    CLUSTER.set("pools", "{small: {kubelet: {maxPods: 40}}}");
    CLUSTER.set(
        "host",
        "{sysctls: {net.core.somaxconn: 1234}, files: {/etc/issue: prepare.sh}, prepare:"
            + " prepare.sh}");
    script("[ $MAINSTAY_NODE != w1 ] || { echo no disk; exit 7; }\n");
    assertThat(fails())
        .contains(
            "the prepare script exited with status 7", "no disk", "[host-preparation-failed]");
    assertThat(CLUSTER.kubectl("get nodes -o name")).contains("m1.", "w2.").doesNotContain("w1.");

    script("#!/bin/sh\necho ran >> /var/tmp/prepared\nsleep 600 &\n");
    CLUSTER.applyTwice();
    assertThat(podCapacities()).isEqualTo("40 40 110");

    CLUSTER.set("kubernetes", UpgradeE2E.NEXT);
    CLUSTER.succeeds("apply", "--yes", "--reboot", "w1");
    CLUSTER.applyChangesNothing();
    assertThat(podCapacities()).isEqualTo("40 40 110");
    assertThat(CLUSTER.on("w1", "cat /var/tmp/prepared /proc/sys/net/core/somaxconn"))
        .isEqualTo("ran\n1234\n");

    script("echo $MAINSTAY_NODE > /run/tried; exit 1\n");
    fails();
    for (String node : List.of("m1", "w1", "w2")) {
      assertThat(CLUSTER.on(node, "cat /run/tried")).isEqualTo(node + "\n");
    }
    script("[ $MAINSTAY_ROLE = master ] || systemctl stop kubelet\n");
    assertThat(fails())
        .contains("no longer running")
        .containsPattern("w. was not prepared, because the preparation of w. stopped");

    CLUSTER.succeeds("reset", "--yes");
    assertThat(CLUSTER.on("w1", state + "; ls /etc/sysctl.d | grep mainstay || true"))
        .isEqualTo(before);
  }
}
