package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.e2e.Program.Running;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

/** A drill measures the effect of its fault, and the fault is reverted even if the drill fails. */
@Order(SharedCluster.ORDER + 5)
@ExtendWith(SharedCluster.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class DrillE2E {
  private static final Cluster CLUSTER = SharedCluster.CLUSTER;
  private static final String FAULT = "/run/mainstay/drill/fault";

  /** Checks that {@code node} failed over, instead of waiting until the fault was reverted. */
  private static void failedOver(JsonNode report, JsonNode node, String... measurements) {
    for (String measurement : measurements) {
      assertThat(node.path(measurement).asLong(Long.MAX_VALUE))
          .as("%s in %s", measurement, node)
          .isLessThan(report.path("lastsMs").asLong());
    }
  }

  private static JsonNode drill(String... arguments) {
    String[] all = Stream.concat(Stream.of("drill"), Stream.of(arguments)).toArray(String[]::new);
    Result result =
        CLUSTER.mainstay(
            Stream.concat(Stream.of(all), Stream.of("--yes", "-o", "json")).toArray(String[]::new));
    assertThat(result.exit()).as(result.toString()).isZero();
    System.out.println("e2e: " + result.out().replaceAll("\\s+", " "));
    return result.json();
  }

  private static JsonNode node(JsonNode round, String name) {
    for (JsonNode node : round.path("nodes")) {
      if (node.path("name").asString("").equals(name)) {
        return node;
      }
    }
    throw new AssertionError("no node " + name + " in " + round);
  }

  @Test
  @Order(1)
  void aMasterThatGoesBlackIsMeasuredOnEveryNodeAndLeavesAReport() throws IOException {
    // without etcd's leader requests wait for up to seven seconds, whatever proxies do
    CLUSTER.lead("m1");
    List<Path> earlier = reportFiles();
    JsonNode report = drill("master-black-hole", "m2", "--for", "10s");
    JsonNode round = report.path("rounds").get(0);
    assertThat(round.path("target").asString("")).isEqualTo("m2");
    assertThat(round.path("nodes").valueStream().map(node -> node.path("name").asString("")))
        .containsExactly("m1", "m3", "w1");
    JsonNode worker = node(round, "w1");
    // Each request waits for the previous one, so their number depends on the machine's speed. The
    // limits on silence show that requests were answered throughout the drill.
    assertThat(worker.path("sent").asInt()).isGreaterThan(worker.path("failed").asInt());
    failedOver(report, worker, "longestSilenceMs", "longestWatchSilenceMs", "downAfterMs");
    assertThat(worker.path("upAgainAfterMs").asInt(0)).isPositive();
    // a master leads to itself: it need not notice
    assertThat(node(round, "m1").has("downAfterMs")).isFalse();
    assertThat(CLUSTER.on("m2", "iptables -S")).doesNotContain("MAINSTAY-DRILL");
    List<Path> reports = reportFiles().stream().filter(file -> !earlier.contains(file)).toList();
    assertThat(reports).hasSize(3);
    assertThat(Files.readString(reports.getFirst())).contains("<svg", "master-black-hole");
    CLUSTER.isHealthy();
  }

  private static List<Path> reportFiles() throws IOException {
    Path folder =
        ClusterHome.beside(CLUSTER.playground.clusterFile(), new ClusterName(SharedCluster.NAME))
            .drills();
    if (!Files.exists(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.sorted().toList();
    }
  }

  @Test
  @Tag("long")
  @Order(2)
  void aFaultIsHealedByItsHostWhenTheControlMachineDies() {
    Running drill =
        CLUSTER.program.start(CLUSTER.with("drill", "master-frozen", "m3", "--for", "5s", "--yes"));
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(100))
        .until(() -> CLUSTER.tryOn("m3", "test -e " + FAULT).exit() == 0);
    drill.kill();
    Result plan = CLUSTER.mainstay("plan");
    assertThat(plan.exit()).as(plan.toString()).isEqualTo(7);
    assertThat(plan.err())
        .contains("m3 still has a fault that a drill injected", "mainstay-drill-heal.timer");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> CLUSTER.tryOn("m3", "test -e " + FAULT).exit() != 0);
    CLUSTER.isHealthy(Duration.ofMinutes(1));
    CLUSTER.applyChangesNothing();
  }

  @Test
  @Tag("long")
  @Order(3)
  void theLeaderOfEtcdDiesAndEveryProxyIsRestarted() {
    String leader = CLUSTER.status().path("etcd").path("leader").asString("");
    JsonNode report = drill("etcd-leader", "--for", "15s");
    assertThat(report.path("rounds").get(0).path("target").asString("")).isEqualTo(leader);
    failedOver(report, node(report.path("rounds").get(0), "w1"), "longestSilenceMs");
    JsonNode restarts = drill("proxy-restart", "--for", "9s");
    assertThat(restarts.path("rounds").size()).isEqualTo(4);
    // those whose proxy it was are told by the end of their connections
    for (JsonNode round : restarts.path("rounds")) {
      JsonNode own = node(round, round.path("target").asString(""));
      failedOver(restarts, own, "longestSilenceMs", "longestWatchSilenceMs");
      assertThat(own.path("watchesEnded").asInt()).isPositive();
    }
    CLUSTER.isHealthy();
  }

  @Test
  @Tag("long")
  @Order(4)
  void whatTheClusterCannotAffordIsRefused() {
    CLUSTER.on("m1", "pkill -STOP -x etcd");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> CLUSTER.status().path("etcd").path("healthy").asInt() == 2);
    Result refused = CLUSTER.mainstay("drill", "master-down", "m2", "--yes");
    assertThat(refused.exit()).as(refused.toString()).isEqualTo(6);
    assertThat(refused.err()).contains("[drill-cluster-unhealthy]", "m1");
    CLUSTER.on("m1", "pkill -CONT -x etcd");
    CLUSTER.isHealthy(Duration.ofMinutes(2));
    Result typo = CLUSTER.mainstay("drill", "master-donw", "m2");
    assertThat(typo.exit()).isEqualTo(2);
    assertThat(typo.err()).contains("Did you mean master-down?");
  }

  @Test
  @Tag("long")
  @Order(5)
  void followersThatDoNotReachEachOtherAreNamedWhileTheirLeaderLives() {
    CLUSTER.lead("m1");
    String from = " INPUT -p tcp -s m3." + SharedCluster.NAME + ".internal -j DROP";
    try {
      for (String port : List.of(" --dport 2380", " --sport 2380")) {
        CLUSTER.on("m2", "iptables -w -I" + from + port);
      }
      // one of them begins anew, and has never reached the other since
      String before = CLUSTER.on("m3", "pgrep -x etcd && pkill -x etcd");
      await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () -> CLUSTER.tryOn("m3", "pgrep -x etcd").stdout(),
              now -> !now.isBlank() && !now.equals(before));
      awaitThatTwoDoNotReachEachOther();
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              CLUSTER
                      .tryOn(
                          "m3",
                          "tail -qc 20000 $(ls -t /var/log/pods/kube-system_etcd-*/etcd/*.log |"
                              + " head -n 1) | grep -q 'prober detected unhealthy status'")
                      .exit()
                  == 0);
      Result drill = CLUSTER.mainstay("drill", "master-down", "m1", "--yes");
      assertThat(drill.exit()).as(drill.toString()).isEqualTo(6);
      assertThat(drill.err())
          .contains("m2: the etcd members on this master and on m3 cannot reach each other");
      assertThat(CLUSTER.mainstay("etcd", "members").out())
          .contains("can tolerate the loss of 0 more");
    } finally {
      for (String port : List.of(" --dport 2380", " --sport 2380")) {
        CLUSTER.tryOn("m2", "iptables -w -D" + from + port);
      }
    }
    CLUSTER.isHealthy(Duration.ofMinutes(2));
  }

  private static void awaitThatTwoDoNotReachEachOther() {
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> {
          JsonNode status = CLUSTER.status();
          assertThat(status.path("etcd").path("healthy").asInt()).as("%s", status).isEqualTo(3);
          assertThat(status.path("etcd").path("canLose").asInt()).as("%s", status).isZero();
          assertThat(status.path("problems").toString())
              .contains("the etcd members on this master and on m3 cannot reach each other");
        });
  }

  @Test
  @Order(6)
  @Tag("long")
  void aMasterThatIsSwitchedOffAndAllInTurn() {
    JsonNode down = drill("master-down", "m1", "--for", "10s");
    failedOver(down, node(down.path("rounds").get(0), "w1"), "longestSilenceMs");
    JsonNode turn = drill("all-masters-in-turn", "--for", "10s");
    assertThat(turn.path("fault").asString("")).isEqualTo("all-masters-in-turn");
    assertThat(turn.path("rounds").valueStream().map(round -> round.path("target").asString("")))
        .containsExactly("m1", "m2", "m3");
    for (JsonNode round : turn.path("rounds")) {
      JsonNode worker = node(round, "w1");
      failedOver(turn, worker, "longestSilenceMs");
      assertThat(worker.path("upAgainAfterMs").asInt(0)).isPositive();
    }
    CLUSTER.isHealthy();
  }
}
