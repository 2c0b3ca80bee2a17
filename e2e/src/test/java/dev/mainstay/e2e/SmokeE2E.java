package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import dev.mainstay.playground.HostOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The life of one cluster of three masters and a worker, from empty hosts to empty hosts. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SmokeE2E {
  private static final Cluster CLUSTER = new Cluster("smoke");
  private static final NodeName M1 = new NodeName("m1");
  private static List<String> emptyHosts = List.of();

  @BeforeAll
  static void createHosts() {
    CLUSTER.down();
    Program.Result up =
        CLUSTER.program.run("playground", "up", "--name=smoke", "--workers=1", "--hosts-only");
    assertThat(up.exit()).as(up.toString()).isZero();
    emptyHosts = onAllHosts(SharedCluster.SNAPSHOT);
  }

  @AfterAll
  static void removeHosts() {
    CLUSTER.down();
  }

  private static List<String> onAllHosts(String script) {
    return SharedCluster.NODES.stream().map(host -> CLUSTER.on(host, script)).toList();
  }

  @Test
  @Order(1)
  void oneApplyCreatesTheClusterAndASecondChangesNothing() {
    CLUSTER.succeeds("apply", "--yes", "-o", "json");
    for (String master : SharedCluster.MASTERS) {
      // Failover needs the controllers as soon as the apply has ended.
      assertThat(CLUSTER.on(master, "cat /run/mainstay-node-failover.json"))
          .contains("\"failures\":[]");
    }
    CLUSTER.applyChangesNothing();
    JsonNode status = CLUSTER.isHealthy();
    assertThat(status.path("nodes")).hasSize(4);
    assertThat(status.at("/etcd/healthy").asInt()).isEqualTo(3);
    assertThat(CLUSTER.on("w1", "grep 'open files' /proc/$(pgrep -ox pause)/limits"))
        .as("the soft limit of a container")
        .containsPattern("files +\\d{5,} ");
    for (String master : SharedCluster.MASTERS) {
      assertThat(CLUSTER.on(master, "ps -ww -o args= -C etcd"))
          .as("a member that loses its data must not create a second cluster")
          .contains("--initial-cluster-state=existing");
    }
  }

  /** Two masters query the API. A status may also fill a cache, or repeat a slow probe. */
  @Test
  @Order(2)
  void aHealthyStatusStartsFewPrograms(@TempDir Path logs) throws IOException {
    try (StartedPrograms m1 = new StartedPrograms(CLUSTER, "m1", logs);
        StartedPrograms m3 = new StartedPrograms(CLUSTER, "m3", logs);
        StartedPrograms w1 = new StartedPrograms(CLUSTER, "w1", logs)) {
      await()
          .atMost(Duration.ofMinutes(3))
          .pollInSameThread()
          .untilAsserted(() -> {
            JsonNode status = CLUSTER.status();
            List<List<String>> programs = List.of(m1.next(), m3.next(), w1.next());
            System.out.println(
                "e2e: programs on m1, m3 and w1: " + programs.stream().map(List::size).toList());
            assertThat(status.path("state").asString(""))
                .as("%s", status.path("problems"))
                .isEqualTo("healthy");
            assertThat(programs)
                .allSatisfy(
                    names -> assertThat(names).contains("sha256sum").hasSizeLessThanOrEqualTo(50));
            assertThat(programs.getLast()).hasSizeLessThanOrEqualTo(25);
          });
    }
  }

  @Test
  @Order(2)
  void podsReachEachOtherAndAServiceByItsName() {
    try (EchoPods pods = new EchoPods(CLUSTER::kubectl)) {
      pods.reachEachOther(4);
    }
  }

  @Test
  @Order(3)
  void allHostsMoveAndKeepTheirCertificates() {
    String digests = "find /etc/kubernetes/pki -type f | sort | xargs sha256sum";
    List<String> certificates = onAllHosts(digests);
    CLUSTER.moveAllHosts(address -> address.replaceFirst("\\d+$", "1$0"));
    CLUSTER.applyTwice();
    assertThat(CLUSTER.kubectl("get nodes -o wide"))
        .contains(CLUSTER.playground.hosts().stream().map(host -> host.address().value()).toList());
    assertThat(onAllHosts(digests)).isEqualTo(certificates);
  }

  @Test
  @Order(4)
  void theApiServesAWorkerWhileAMasterIsDead() {
    CLUSTER.playground.stop(M1);
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() ->
            CLUSTER.on(
                "w1",
                "kubectl --kubeconfig /etc/kubernetes/kubelet.conf --request-timeout 5s annotate"
                    + " --overwrite node w1.smoke.internal written=without-m1"));
    JsonNode status = CLUSTER.status();
    assertThat(status.path("state").asString("")).isEqualTo("degraded");
    assertThat(status.at("/etcd/healthy").asInt()).isEqualTo(2);
  }

  @Test
  @Order(5)
  void anotherMachineReplacesTheDeadMaster() throws IOException {
    CLUSTER.playground.remove(M1);
    CLUSTER.playground.add(Role.MASTER, M1, HostOptions.DEFAULT);
    Path file = CLUSTER.playground.clusterFile();
    Files.writeString(
        file, Files.readString(file).replaceFirst("m1: .*", CLUSTER.playground.line(M1)));
    CLUSTER.succeeds("apply", "--yes", "--replace", "m1", "--accept-new-host-keys");
    CLUSTER.applyChangesNothing();
    assertThat(CLUSTER.isHealthy().at("/etcd/healthy").asInt()).isEqualTo(3);
    assertThat(CLUSTER.kubectl("get node w1.smoke.internal -o yaml"))
        .contains("written: without-m1");
  }

  @Test
  @Order(6)
  void aBackupPassesATestRestore(@TempDir Path directory) {
    String backup = directory.resolve("smoke.db").toString();
    CLUSTER.succeeds("etcd", "backup", "--out", backup);
    assertThat(CLUSTER.succeeds("etcd", "verify", backup).out())
        .contains("a test restore on", "belongs to this cluster");
  }

  @Test
  @Order(7)
  void aResetLeavesTheHostsAsTheyWere() {
    CLUSTER.succeeds("reset", "--yes");
    assertThat(onAllHosts(SharedCluster.SNAPSHOT)).isEqualTo(emptyHosts);
  }
}
