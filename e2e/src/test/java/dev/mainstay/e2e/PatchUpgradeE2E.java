package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import dev.mainstay.playground.HostOptions;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** It needs the bundle of an older patch release. */
@Tag("long")
final class PatchUpgradeE2E {
  private static final Cluster CLUSTER = new Cluster("patched", Program.here());
  private static final KubernetesVersion OLD = new KubernetesVersion(1, 36, 3);

  @AfterAll
  static void delete() {
    CLUSTER.down();
  }

  private static List<String> versions() {
    return List.of(
        CLUSTER
            .kubectl("get nodes -o 'jsonpath={.items[*].status.nodeInfo.kubeletVersion}'")
            .split(" ", -1));
  }

  @Test
  void anUpgradeStopsBetweenTwoNodesAndResumesAfterAMove() throws IOException {
    DefaultBundle.of(OLD.toString());
    CLUSTER.down();
    CLUSTER.playground.up(
        PlaygroundSpec.DEFAULT.withWorkers(1).withKubernetes(OLD), PlaygroundProgress.SILENT);
    Address spare =
        CLUSTER.playground.add(Role.WORKER, new NodeName("s1"), HostOptions.DEFAULT).address();
    Cidr range = Cidr.around(spare + "/24").orElseThrow();
    CLUSTER.set("spares", "{s1: " + spare + "}");
    CLUSTER.set(
        "autopilot",
        "{addresses: {search: ["
            + range
            + "]}, maintenance: {kubernetes: patch, minimumReleaseAge: 0s, "
            + MaintenanceE2E.window(-1)
            + "}}");
    CLUSTER.applyTwice();

    Program.Running first = CLUSTER.program.start(CLUSTER.with("autopilot", "--once"));
    Pattern started = Pattern.compile("\"started\",\"step\":\"masters/upgrade/m.\"");
    await()
        .atMost(Duration.ofMinutes(10))
        .until(
            () -> !first.process().isAlive() || started.matcher(CLUSTER.journalOfLastRun()).find());
    CLUSTER.succeeds("autopilot", "pause");
    assertThat(first.await().err()).contains("because autopilot was paused");
    assertThat(versions()).filteredOn(OLD.tag()::equals).hasSize(3);
    assertThat(CLUSTER.on("m1", "ls -R /var/lib/mainstay/backup")).contains("before-upgrade");

    CLUSTER.playground.move(Map.of(new NodeName("w1"), range.address(120)), false);
    CLUSTER.succeeds("autopilot", "resume");
    CLUSTER.succeeds("autopilot", "--once");
    assertThat(versions())
        .hasSize(4)
        .doesNotContain(OLD.tag())
        .allMatch(version -> version.startsWith("v1.36."));
    assertThat(CLUSTER.mainstay("plan").err())
        .contains("cluster-file-outdated", "upgrade Kubernetes from 1.36.3");
    CLUSTER.succeeds("autopilot", "update-file");
    CLUSTER.applyChangesNothing();
  }
}
