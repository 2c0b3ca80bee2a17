package dev.mainstay.e2e;

import static dev.mainstay.e2e.SharedCluster.CLUSTER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.endpoint.S3Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Scheduled backups go to a bucket, and are restored from there. */
@Order(SharedCluster.ORDER + 3)
@ExtendWith(SharedCluster.class)
final class BucketE2E {
  private static final String BACKUP = "/etc/mainstay/etcd-backup.sh";

  @Test
  void mastersUploadBackupsThatPassATestRestore(@TempDir Path directory) throws Exception {
    withUploadedBackup(
        directory,
        (name, identity) ->
            assertThat(CLUSTER.succeeds("etcd", "verify", name, "--identity", identity).out())
                .contains("a test restore on"));
  }

  @Test
  @Tag("long")
  void theClusterIsRestoredFromTheBucketByName(@TempDir Path directory) throws Exception {
    CLUSTER.kubectl("create configmap before-the-backup");
    withUploadedBackup(
        directory,
        (name, identity) -> {
          CLUSTER.kubectl("create configmap after-the-backup");
          CLUSTER.succeeds("etcd", "restore", name, "--identity", identity, "--yes");
        });
    assertThat(CLUSTER.kubectl("get configmaps"))
        .contains("before-the-backup")
        .doesNotContain("after-the-backup");
    CLUSTER.kubectl("delete configmap before-the-backup");
  }

  /**
   * {@code use} gets the name of a backup in the bucket, and the path of the key that decrypts it.
   */
  private static void withUploadedBackup(Path directory, BiConsumer<String, String> use)
      throws Exception {
    Path file = CLUSTER.playground.clusterFile();
    String original = Files.readString(file);
    try (BackupBucket bucket = new BackupBucket(CLUSTER, directory)) {
      Files.writeString(file, original + bucket.settings());
      refusesAWrongKey(bucket);
      CLUSTER.applyTwice();
      assertThat(
              CLUSTER.journalOfLastRun()
                  + CLUSTER.kubectl("-n kube-system get configmap mainstay -o yaml"))
          .contains(EtcdE2E.RECIPIENT)
          .doesNotContain(S3Server.SECRET_KEY, S3Server.ACCESS_KEY);

      CLUSTER.on("m2", "systemctl start mainstay-etcd-backup.service");
      use.accept(nameInBucket(bucket), bucket.identity.toString());

      bucket.stop();
      reportsTheOutage();
    } finally {
      Files.writeString(file, original);
    }
    assertThat(CLUSTER.mainstay("apply", "--yes").toString()).contains("[loss-not-accepted]");
    CLUSTER.succeeds(
        "apply",
        "--yes",
        "--accept-loss",
        "etcd.backup.recipient",
        "--accept-loss",
        "etcd.backup.s3");
    CLUSTER.applyChangesNothing();
    CLUSTER.on("m1", "test ! -e /etc/mainstay/etcd-bucket.conf");
    for (String master : SharedCluster.MASTERS) {
      CLUSTER.on(
          master,
          "rm -rf /var/lib/mainstay/etcd-backups/* /var/lib/mainstay/backup/etcd-restore-*");
    }
    assertThat(Cluster.problems(CLUSTER.isHealthy()).toString()).doesNotContain("backup");
  }

  private static void refusesAWrongKey(BackupBucket bucket) throws IOException {
    Files.writeString(bucket.secretKey, "wrong");
    Result refused = CLUSTER.look("apply", "--yes");
    assertThat(refused.exit()).as(refused.toString()).isNotZero();
    assertThat(refused.err()).contains("[bucket-access-denied]");
    Files.writeString(bucket.secretKey, S3Server.SECRET_KEY);
  }

  private static String nameInBucket(BackupBucket bucket) {
    String identity = bucket.identity.toString();
    List<JsonNode> backups =
        CLUSTER
            .look("etcd", "backups", "-o", "json")
            .json()
            .path("backups")
            .valueStream()
            .limit(2)
            .toList();
    assertThat(backups)
        .extracting(backup -> backup.path("location").asString(""))
        .containsExactlyInAnyOrder("master", "bucket");
    // the copy on the master is the nearest one
    Result verified = CLUSTER.look("etcd", "verify", "latest", "--identity", identity);
    assertThat(verified.exit()).as(verified.toString()).isZero();
    assertThat(verified.out()).contains("CA keys are included");

    return CLUSTER.look("etcd", "backups").out().replaceFirst("(?s).*?Z +bucket +(\\S+).*", "$1");
  }

  private static void reportsTheOutage() {
    assertThat(CLUSTER.tryOn("m1", BACKUP).exit()).isNotZero();
    assertThat(CLUSTER.status().path("problems").toString())
        .contains("backup-upload-failing", "Failed to connect");
    Result apply = CLUSTER.look("apply", "--yes");
    assertThat(apply.exit()).as(apply.toString()).isZero();
    assertThat(apply.out() + apply.err()).contains("[bucket-unavailable]");
  }
}
