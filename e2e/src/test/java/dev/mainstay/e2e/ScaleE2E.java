package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.e2e.scale.ReplayServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * A large cluster whose hosts replay the responses of the shared cluster. bench/scale measures it.
 */
@Order(SharedCluster.ORDER + 1)
@ExtendWith(SharedCluster.class)
final class ScaleE2E {
  @TempDir private Path work = Path.of("");

  @Test
  void aLargeClusterIsHealthyAndItsOutputIsASummary() throws Exception {
    isSummarized(60);
  }

  @Test
  void statusAndPlanSendOneCommandToEachHost() {
    Cluster cluster = SharedCluster.CLUSTER;
    // sshd runs this file for every command.
    Stream.of("m1", "w1")
        .forEach(host -> cluster.on(host, "echo 'echo command >> /run/commands' > /root/.ssh/rc"));
    try {
      cluster.succeeds("status");
      cluster.succeeds("plan");
      for (String host : List.of("m1", "w1")) {
        assertThat(cluster.on(host, "cat /run/commands").lines()).hasSize(2);
      }
    } finally {
      Stream.of("m1", "w1").forEach(host -> cluster.on(host, "rm -f /root/.ssh/rc /run/commands"));
    }
  }

  @Test
  void statusLoadsNoClassOfBouncyCastle() {
    Path log = work.resolve("classes");
    new Program(Map.of("JDK_JAVA_OPTIONS", "-Xlog:class+load:file=" + log))
        .run(SharedCluster.CLUSTER.with("status"));
    assertThat(log).content().contains("HostHealth").doesNotContain(" org.bouncycastle.");
  }

  @Test
  @Tag("long")
  void aClusterCanHaveMoreHostsThanAreInspectedAtOnce() throws Exception {
    isSummarized(200);
  }

  private void isSummarized(int hosts) throws Exception {
    Path file = work.resolve("cluster.yaml");
    Process server =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                ReplayServer.class.getName(),
                SharedCluster.CLUSTER.playground.clusterFile().toString(),
                work.resolve("recorded").toString(),
                String.valueOf(hosts),
                work.toString())
            .redirectErrorStream(true)
            .redirectOutput(work.resolve("server.log").toFile())
            .start();
    try {
      await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(file) || !server.isAlive());
      assertThat(file).as(Files.readString(work.resolve("server.log"))).exists();
      Program program = new Program(Map.of());

      // the server records its answers during the first run, which may make hosts late
      program.run("status", "-f", file.toString());
      Result status = program.run("status", "-f", file.toString());
      assertThat(status.exit()).as(status.toString()).isZero();
      assertThat(status.out()).contains("w1+" + (hosts - 4)).doesNotContain("observation-failed");
      assertThat(status.out().lines()).hasSizeLessThan(25);
      Result plan = program.run("plan", "-f", file.toString());
      assertThat(plan.exit()).as(plan.toString()).isZero();

      // every host's block still has the worker that the file no longer has
      Files.writeString(
          file, Files.readString(file).replaceFirst("  w" + (hosts - 3) + ": .*\n", ""));
      Result outdated = program.run("status", "-f", file.toString());
      assertThat(outdated.out())
          .containsOnlyOnce("block in /etc/hosts is outdated")
          .contains((hosts - 1) + " hosts (m1, m2, m3, ...)");
      assertThat(outdated.out().lines()).hasSizeLessThan(40);
    } finally {
      server.destroyForcibly().waitFor();
    }
  }
}
