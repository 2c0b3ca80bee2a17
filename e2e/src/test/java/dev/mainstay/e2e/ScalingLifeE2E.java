package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * A scaled group of a provider program, through an upgrade and a restore of etcd. It needs the
 * bundle of an older patch release.
 */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ScalingLifeE2E {
  private static final Cluster CLUSTER = new Cluster("elastic", Program.here());
  private static final String OLD = "1.36.3";

  @BeforeAll
  static void create() throws IOException {
    DefaultBundle.of(OLD);
    CLUSTER.upWithProvider(1, 0);
    CLUSTER.set("kubernetes", OLD);
    CLUSTER.set("workers", "{app: {count: {min: 1, max: 4}, labels: {tier: app}}}");
    CLUSTER.set(
        "autopilot",
        "{scale: {downAfter: 30s}, maintenance: {kubernetes: patch, minimumReleaseAge: 0s, %s}}"
            .formatted(MaintenanceE2E.window(-1)));
    CLUSTER.succeeds("apply", "--yes");
  }

  @AfterAll
  static void delete() {
    CLUSTER.down();
  }

  private static List<String> servers() {
    return CLUSTER.playground.hosts().stream().map(host -> host.name().value()).toList();
  }

  /**
   * Runs autopilot until {@code meanwhile} has ended and its action is recorded. Returns its log.
   */
  private static String watch(Consumer<Program.Running> meanwhile) throws IOException {
    CLUSTER.succeeds("autopilot", "resume");
    Program.Running autopilot = CLUSTER.program.start(CLUSTER.with("autopilot", "-v"));
    try {
      meanwhile.accept(autopilot);
      CLUSTER.succeeds("autopilot", "pause");
      awaitLog(autopilot, "Autopilot is paused");
      return Files.readString(autopilot.err());
    } finally {
      autopilot.process().destroy();
      System.out.println(autopilot.await());
    }
  }

  private static void awaitLog(Program.Running autopilot, String text) {
    await()
        .atMost(Duration.ofMinutes(5))
        .until(() -> Files.readString(autopilot.err()).contains(text));
  }

  /** Changes the load, and lets autopilot add or remove one node. */
  private static void scaleTo(int nodes) throws IOException {
    RentedCluster.load(CLUSTER, nodes);
    watch(autopilot -> awaitLog(autopilot, "Autopilot has finished this action"));
    assertThat(servers()).hasSize(nodes + 1);
  }

  @Test
  @Order(1)
  void growthInterruptsAnUpgradeAndTheNewNodesAreUpgradedToo() throws IOException {
    String log =
        watch(autopilot -> {
          awaitLog(autopilot, "starts to upgrade");
          RentedCluster.load(CLUSTER, 2);
          awaitLog(autopilot, "masters/upgrade/m1  started");
        });
    assertThat(log)
        .containsSubsequence(
            "pods are waiting for a new node",
            "add the node app2",
            "finished this action",
            "because autopilot was paused");

    RentedCluster.load(CLUSTER, 3);
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> CLUSTER.kubectl("get pods -o yaml").contains("Unschedulable"));
    assertThat(watch(autopilot -> awaitLog(autopilot, "servers/create/app3")))
        .contains("finished this action");
    assertThat(CLUSTER.status().toString())
        .contains("\"name\":\"app3\"")
        .doesNotContain("is not a node of the cluster");

    CLUSTER.succeeds("autopilot", "resume");
    System.out.println(CLUSTER.succeeds("autopilot", "--once"));
    assertThat(CLUSTER.kubectl("get nodes --no-headers").lines())
        .hasSize(4)
        .noneMatch(line -> line.endsWith(OLD));
    CLUSTER.succeeds("autopilot", "update-file");
    CLUSTER.applyChangesNothing();
  }

  @Test
  @Order(2)
  void aRestoreOfEtcdNeitherLosesANewerNodeNorBringsBackADeletedOne(@TempDir Path directory)
      throws IOException {
    String backup =
        CLUSTER
            .succeeds("etcd", "backup", "--to", directory.toString(), "-o", "json")
            .json()
            .path("file")
            .asString();
    scaleTo(2);
    scaleTo(3);
    List<String> current = servers();
    assertThat(current).contains("app4");

    System.out.println(CLUSTER.succeeds("etcd", "restore", backup, "--yes"));
    CLUSTER.succeeds("autopilot", "resume");
    System.out.println(CLUSTER.mainstay("autopilot", "--once"));
    // The backup says that the deleted node is Ready, and an apply refuses to remove such a node.
    await()
        .atMost(Duration.ofMinutes(3))
        .until(() -> CLUSTER.kubectl("get nodes").contains("NotReady"));
    System.out.println(CLUSTER.succeeds("apply", "--yes"));
    CLUSTER.kubectl("rollout status deployment/load --timeout 4m");
    assertThat(servers()).isEqualTo(current);
    assertThat(CLUSTER.kubectl("get nodes --no-headers").lines()).hasSize(4);
    scaleTo(2);
    CLUSTER.applyChangesNothing();
  }
}
