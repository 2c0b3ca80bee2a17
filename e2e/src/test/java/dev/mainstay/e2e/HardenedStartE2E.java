package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import dev.mainstay.playground.PlaygroundProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** A cluster that is hardened from its creation. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class HardenedStartE2E {
  private static final Cluster CLUSTER = new Cluster("hardened", Program.here());

  @AfterAll
  static void removeHosts() {
    CLUSTER.down();
  }

  @Test
  @Order(1)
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

  @Test
  @Tag("long")
  @Order(2)
  void aMasterThatJoinsIsHardenedAndHasTheKey() throws IOException {
    NodeName second = new NodeName("m2");
    CLUSTER.playground.add(Role.MASTER, second, PreparedHost.OPTIONS);
    Path file = CLUSTER.playground.clusterFile();
    Files.writeString(
        file,
        Files.readString(file)
            .replace(
                "masters:\n", "masters:\n  " + CLUSTER.playground.line(second).strip() + "\n"));
    Result joined = CLUSTER.mainstay("apply", "--yes", "--accept-new-host-keys");
    assertThat(joined.exit()).as(joined.toString()).isZero();
    CLUSTER.applyChangesNothing();
    List<String> masters = List.of("m1", "m2");
    CisChecks.pass(CLUSTER, masters, List.of("m1", "m2", "w1"));
    Secrets secrets = new Secrets(CLUSTER);
    secrets.areEncrypted(masters);
    secrets.isReadable("first", masters);
  }
}
