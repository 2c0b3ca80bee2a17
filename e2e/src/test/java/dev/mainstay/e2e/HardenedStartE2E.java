package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.playground.PlaygroundProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** A cluster that is hardened from its creation. */
final class HardenedStartE2E {
  private static final Cluster CLUSTER = new Cluster("hardened", Program.here());

  @AfterAll
  static void removeHosts() {
    CLUSTER.down();
  }

  @Test
  void aNewClusterPassesTheCisChecksAndEncryptsSecrets() throws IOException {
    List<String> masters = List.of("m1");
    CLUSTER.down();
    CLUSTER.playground.up(
        PreparedHost.SPEC.withMasters(1).withWorkers(1), PlaygroundProgress.SILENT);
    Path file = CLUSTER.playground.clusterFile();
    Files.writeString(file, Files.readString(file) + "profile: cis\nsecrets: {encrypt: true}\n");
    CLUSTER.applyTwice();
    CisChecks.pass(CLUSTER, masters, List.of("m1", "w1"));
    Secrets secrets = new Secrets(CLUSTER);
    secrets.create("first");
    secrets.areEncrypted(masters);
    assertThat(CLUSTER.isHealthy().path("problems")).isEmpty();
  }
}
