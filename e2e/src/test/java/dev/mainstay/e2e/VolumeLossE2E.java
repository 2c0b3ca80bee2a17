package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.NodeName;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** A replicated database whose servers are destroyed while nobody is present. */
final class VolumeLossE2E {
  private static final Cluster CLUSTER = new Cluster("replicated", Program.here());

  @AfterAll
  static void delete() {
    CLUSTER.down();
  }

  /**
   * Each instance has two claims. CloudNativePG 5233 leaves the pod pending if only they are
   * deleted, and 10985 blocks the clone while one of them is terminating.
   */
  @Test
  void autopilotRebuildsThePrimaryOfCloudNativePgTwiceInARow() throws IOException {
    CLUSTER.upWithProvider(3, 3);
    CloudNativePg database = new CloudNativePg(CLUSTER);
    CLUSTER.set(
        "addons",
        "{local-storage: {}, %s, %s}"
            .formatted(
                database.operatorAddon(),
                database.clusterAddon(Map.of("mainstay.dev/on-node-loss", "discard"))));
    CLUSTER.set("autopilot", "{replace: {after: 30s, perDay: 2}}");
    CLUSTER.succeeds("apply", "--yes");
    database.awaitReadyInstances(3);
    moveAStandby(database);

    Program.Running autopilot = CLUSTER.program.start(CLUSTER.with("autopilot", "-v"));
    try {
      for (int round = 1; round <= 2; round++) {
        loseThePrimary(database, autopilot, round);
      }
    } finally {
      System.out.println(log(autopilot));
      autopilot.kill();
    }
    database.primary().amcheck();
    assertThat(CLUSTER.kubectl("get pv --no-headers").lines())
        .hasSize(6)
        .allMatch(line -> line.contains("Bound"));
  }

  /** A clone would have new claims, and would need as much space again. */
  private static void moveAStandby(CloudNativePg database) {
    String claims = "get pvc -o jsonpath='{..metadata.uid}'";
    String before = CLUSTER.kubectl(claims);
    String node =
        CLUSTER.kubectl(
            "get pods -l cnpg.io/instanceRole=replica -o jsonpath='{.items[0].spec.nodeName}'");

    CLUSTER.succeeds("apply", "--yes", "--replace", node.replaceFirst("[.].*", ""));

    database.awaitReadyInstances(3);
    assertThat(CLUSTER.kubectl(claims)).isEqualTo(before);
    assertThat(CLUSTER.kubectl("get pv -o yaml")).doesNotContain(node);
  }

  private static void loseThePrimary(CloudNativePg database, Program.Running autopilot, int round) {
    String node = database.primaryNode().replaceFirst("[.].*", "");
    try (PostgresWriter writer = database.primary().startWriter()) {
      Instant lost = Instant.now();
      CLUSTER.playground.remove(new NodeName(node));

      await()
          .atMost(Duration.ofMinutes(7))
          .pollInterval(Duration.ofSeconds(2))
          .until(() ->
              Pattern.compile(
                      "(?s)replace " + node + " with the spare.*Autopilot has finished this action")
                  .matcher(log(autopilot))
                  .find());
      database.awaitReadyInstances(3);

      PostgresWriter.Report report = writer.report();
      System.out.println(
          "e2e: loss "
              + round
              + ": "
              + report
              + ", three instances after "
              + Duration.between(lost, Instant.now()));
      assertThat(report.missing()).isEmpty();
    }
    assertThat(CLUSTER.kubectl("get pods -l cnpg.io/podRole=instance -o wide"))
        .doesNotContain(node + ".");
    assertThat(CLUSTER.on("m1", "cat /var/lib/mainstay/runs"))
        .contains("after the loss of " + node);
  }

  private static String log(Program.Running autopilot) {
    return Program.local("cat", autopilot.out().toString(), autopilot.err().toString());
  }
}
