package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import dev.mainstay.playground.PlaygroundProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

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
    assertThat(Cluster.problems(CLUSTER.isHealthy())).isEmpty();
  }

  @Test
  @Order(2)
  void aBackupFromBeforeAKeyRotationCanBeRestored(@TempDir Path directory) {
    List<String> masters = List.of("m1");
    Secrets secrets = new Secrets(CLUSTER);
    String key = secrets.areEncrypted(masters);
    String backup = directory.resolve("backup.db").toString();
    CLUSTER.succeeds("etcd", "backup", "--out", backup);
    CLUSTER.succeeds("secrets", "rotate-key", "--yes");
    assertThat(secrets.areEncrypted(masters)).isNotEqualTo(key);
    secrets.isReadable("first", masters);
    CLUSTER.succeeds("etcd", "restore", backup, "--yes");
    assertThat(secrets.areEncrypted(masters)).isEqualTo(key);
    secrets.isReadable("first", masters);
  }

  @Test
  @Order(3)
  void theOldCaIsNoLongerTrustedAfterARotation() {
    CLUSTER.on("m1", "cp /etc/kubernetes/admin.conf /run/old.conf");

    CLUSTER.succeeds("certs", "rotate-ca", "--yes");

    assertThat(CLUSTER.tryOn("m1", "kubectl --kubeconfig /run/old.conf get nodes").stderr())
        .containsAnyOf("Unauthorized", "provide credentials");
    CLUSTER.isHealthy(Duration.ofMinutes(2));
    new Secrets(CLUSTER).isReadable("first", List.of("m1"));
  }

  @Test
  @Tag("long")
  @Order(4)
  void aMasterThatJoinsIsHardenedAndHasTheKey() throws IOException {
    NodeName second = new NodeName("m2");
    CLUSTER.playground.add(Role.MASTER, second, PreparedHost.OPTIONS);
    Path file = CLUSTER.playground.clusterFile();
    Files.writeString(
        file,
        Files.readString(file)
            .replace(
                "masters:\n", "masters:\n  " + CLUSTER.playground.line(second).strip() + "\n"));
    CLUSTER.succeeds("apply", "--yes", "--accept-new-host-keys");
    CLUSTER.applyChangesNothing();
    List<String> masters = List.of("m1", "m2");
    CisChecks.pass(CLUSTER, masters, List.of("m1", "m2", "w1"));
    Secrets secrets = new Secrets(CLUSTER);
    secrets.areEncrypted(masters);
    secrets.isReadable("first", masters);
  }
}
