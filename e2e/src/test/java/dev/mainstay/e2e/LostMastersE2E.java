package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.BundleCache;
import dev.mainstay.e2e.Program.Result;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.NodeName;
import dev.mainstay.playground.PlaygroundProgress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The bucket is all that is left of a cluster's masters and of its control machine. */
@Tag("long")
final class LostMastersE2E {
  private static final String NAME = "lost";
  private static final Cluster CLUSTER = new Cluster(NAME, Program.here());

  @AfterAll
  static void removeHosts() {
    CLUSTER.down();
  }

  @Test
  void theLatestBackupInTheBucketRebuildsTheCluster(@TempDir Path directory) throws Exception {
    CLUSTER.down();
    CLUSTER.playground.up(
        PreparedHost.SPEC.withMasters(1).withWorkers(1), PlaygroundProgress.SILENT);
    Path file = CLUSTER.playground.clusterFile();
    try (BackupBucket bucket = new BackupBucket(CLUSTER, directory)) {
      Files.writeString(
          file, bucket.settings() + "secrets: {encrypt: true}\n", StandardOpenOption.APPEND);
      // as in an adopted cluster, no node name contains the domain
      CLUSTER.set("nodeNames", "short");
      CLUSTER.applyTwice();
      CLUSTER.on("m1", "/etc/mainstay/etcd-backup.sh");
      CLUSTER.kubectl("create secret generic newest --from-literal key=value");
      // it uploads the only backup that has the new CAs and the Secret
      CLUSTER.succeeds("certs", "rotate-ca", "--yes");
      String authority = CLUSTER.on("m1", "cat /etc/kubernetes/pki/ca.crt");

      CLUSTER.anotherMachine("m1");
      String line = CLUSTER.playground.line(new NodeName("m1")).strip();
      Files.writeString(file, Files.readString(file).replaceFirst("(?m)^  m1: .*$", "  " + line));
      Path home = ClusterHome.beside(file, new ClusterName(NAME)).directory();
      BundleCache.delete(home);
      String[] restore = {
        "etcd",
        "restore",
        "latest",
        "--identity",
        bucket.identity.toString(),
        "--yes",
        "--accept-new-host-keys"
      };
      CLUSTER.set("domain", "other.example");
      Result refused = CLUSTER.mainstay(restore);
      assertThat(refused.exit()).as(refused.toString()).isEqualTo(6);
      assertThat(refused.err()).contains("domain: other.example instead of lost.internal");
      CLUSTER.set("domain", "");
      CLUSTER.succeeds(restore);
      assertThat(home.resolve("downloads")).isEmptyDirectory();
      CLUSTER.applyChangesNothing();
      CLUSTER.isHealthy();
      assertThat(CLUSTER.on("m1", "cat /etc/kubernetes/pki/ca.crt")).isEqualTo(authority);
      CLUSTER.kubectl("get secret newest");
      assertThat(CLUSTER.on("m1", "/etc/mainstay/etcd-backup.sh")).contains("uploaded");
    }
  }
}
