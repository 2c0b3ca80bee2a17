package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.playground.PlaygroundProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Hardens a small running cluster, which then stays compliant through its life cycle. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
final class CisE2E {
  private static final Cluster CLUSTER = new Cluster("cis", Program.here());
  private static final Path FILE = CLUSTER.playground.clusterFile();
  private static final Secrets SECRETS = new Secrets(CLUSTER);
  private static final List<String> MASTERS = List.of("m1");
  private static final List<String> NODES = List.of("m1", "w1");
  private static final String HARDENED = "profile: cis\nsecrets: {encrypt: true}\n";

  @BeforeAll
  static void makeHosts() {
    CLUSTER.down();
    CLUSTER.playground.up(
        PreparedHost.SPEC.withMasters(1).withWorkers(1), PlaygroundProgress.SILENT);
  }

  @AfterAll
  static void removeHosts() {
    CLUSTER.down();
  }

  private static void isHardened() {
    CisChecks.pass(CLUSTER, MASTERS, NODES);
    SECRETS.areEncrypted(MASTERS);
  }

  private static String backup() {
    return FILE.resolveSibling("plain.db").toString();
  }

  @Test
  @Order(1)
  void oneApplyHardensARunningCluster() throws IOException {
    String file = Files.readString(FILE);
    Files.writeString(FILE, file + "profile: none\nsecrets: {encrypt: false}\n");
    CLUSTER.succeeds("apply", "--yes");
    SECRETS.create("early");
    CLUSTER.succeeds("etcd", "backup", "--out", backup());

    Files.writeString(FILE, file + HARDENED);
    Result apply = CLUSTER.succeeds("apply", "--yes", "-v");
    assertThat(apply.err())
        .containsSubsequence("certificates/serving", "kubelet-certificate-authority");
    isHardened();
    CLUSTER.applyChangesNothing();
    assertThat(Cluster.problems(CLUSTER.isHealthy())).isEmpty();
  }

  @Test
  @Order(2)
  void itStaysHardenedAfterRestoringAnOlderBackup() {
    CLUSTER.succeeds("etcd", "restore", backup(), "--yes");
    CisChecks.pass(CLUSTER, MASTERS, NODES);
    assertThat(SECRETS.storedWith()).contains(Secrets.PLAIN);
    CLUSTER.applyTwice();
    isHardened();
    SECRETS.isReadable("early", MASTERS);
  }

  @Test
  @Order(3)
  void itStaysHardenedAfterReconfiguringTheKubelets() throws IOException {
    Files.writeString(FILE, Files.readString(FILE) + "kubelet: {maxPods: 77}\n");
    CLUSTER.applyTwice();
    isHardened();
  }

  @Test
  @Order(4)
  void itStaysHardenedAfterAnUpgrade() throws IOException {
    DefaultBundle.of(UpgradeE2E.NEXT);
    Files.writeString(
        FILE,
        Files.readString(FILE)
            .replaceFirst("(?m)^kubernetes: .*$", "kubernetes: " + UpgradeE2E.NEXT));
    CLUSTER.applyTwice();
    isHardened();
    SECRETS.isReadable("early", MASTERS);
  }

  @Test
  @Order(5)
  void aResetDeletesTheKeyAndTheEtcdUser() {
    CLUSTER.succeeds("reset", "--yes");
    assertThat(
            CLUSTER.on(
                "m1",
                "getent passwd etcd; getent group etcd; ls -d /etc/kubernetes 2> /dev/null; true"))
        .isEmpty();
  }
}
