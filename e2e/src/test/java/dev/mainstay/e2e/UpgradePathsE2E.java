package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Upgrades across several versions. Each version needs its own bundle, and building those takes
 * most of the time.
 */
@Tag("long")
final class UpgradePathsE2E {
  private static final String FIRST = "1.34.4";
  private static final String PATCH = DefaultBundle.VERSION;
  private static final Cluster CLUSTER = new Cluster("minors");

  private static void makeHosts() {
    CLUSTER.down();
    CLUSTER.playground.up(PlaygroundSpec.DEFAULT.withWorkers(1), PlaygroundProgress.SILENT);
  }

  @AfterEach
  void removeHosts() {
    CLUSTER.down();
  }

  private static void upgradeTo(String version) throws IOException {
    Path file = CLUSTER.playground.clusterFile();
    Files.writeString(
        file,
        Files.readString(file).replaceFirst("(?m)^kubernetes: .*$", "kubernetes: " + version));
    Result apply =
        CLUSTER
            .program
            .start(CLUSTER.with("apply", "--yes", "-o", "json"))
            .await(Duration.ofMinutes(40));
    assertThat(apply.exit()).as(apply.toString()).isZero();
    System.out.printf("e2e: %s after %.1f s%n", version, apply.elapsed().toMillis() / 1000.0);
  }

  @Test
  void oneApplyGoesThroughEveryMinor() throws IOException {
    for (String version : List.of(FIRST, "1.35.12", PATCH, UpgradeE2E.NEXT)) {
      DefaultBundle.of(version);
    }
    makeHosts();
    upgradeTo(FIRST);
    assertThat(CLUSTER.kubectl("get nodes --no-headers").lines())
        .hasSize(4)
        .allMatch(line -> line.endsWith(FIRST));
    upgradeInUse(UpgradeE2E.NEXT);
  }

  @Test
  void threeMastersOfTheFirstReleaseGetAPatchVersion() throws IOException {
    FirstRelease.build();
    makeHosts();
    CLUSTER.set("kubernetes", FirstRelease.KUBERNETES);
    Result made = FirstRelease.PROGRAM.run(CLUSTER.with("apply", "--yes"));
    assertThat(made.exit()).as(made.toString()).isZero();
    upgradeInUse(PATCH);
  }

  private static void upgradeInUse(String version) throws IOException {
    Load load = Load.start(CLUSTER, "w1");
    upgradeTo(version);
    Load.Tally tally = load.stop();
    System.out.printf("e2e: %d requests, %d failed%n", tally.sent(), tally.failed());
    assertThat(tally.failed()).isZero();
    assertThat(
            CLUSTER.kubectl("get nodes -o jsonpath='{.items[*].status.nodeInfo.kubeletVersion}'"))
        .isEqualTo("v%1$s v%1$s v%1$s v%1$s".formatted(version));
    CLUSTER.applyChangesNothing();
    CLUSTER.isHealthy();
  }
}
