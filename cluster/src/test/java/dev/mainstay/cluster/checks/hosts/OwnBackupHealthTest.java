package dev.mainstay.cluster.checks.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.model.BucketSpec;
import dev.mainstay.model.EtcdBackupSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.SecretSource;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** When the status warns about the scheduled backups of a master, which are daily by default. */
final class OwnBackupHealthTest {
  private static Optional<String> said(String line, EtcdBackupSpec spec) {
    return HostHealth.parse(line)
        .backup()
        .flatMap(backup -> OwnBackupHealth.problem("m1", spec, backup))
        .map(Problem::toString);
  }

  private static Optional<String> said(String line) {
    return said(line, EtcdBackupSpec.DEFAULT);
  }

  @Test
  void aMasterThatHasNotTriedYetAndOneWithAFreshBackupAreFine() {
    assertThat(said("backend ready self UP 60")).isEmpty();
    assertThat(said("backup 1 90000")).isEmpty();
    assertThat(said("backup 1 176400")).isEmpty();
  }

  @Test
  void anOldBackupAndAFailedTryAreNamed() {
    assertThat(said("backup 1 176401").orElse(""))
        .contains(
            "m1",
            "scheduled etcd backups have stopped; the last successful backup is 49h old, but one is"
                + " due every 24h",
            "journalctl -u mainstay-etcd-backup");
    assertThat(said("backup 0 1800").orElse(""))
        .contains("the scheduled etcd backup failed; the last successful backup is 30m old");
    assertThat(said("backup 0 -").orElse(""))
        .contains("backup failed; there is no successful backup");
  }

  @Test
  void aBackupOfATimeToComeIsNamed() {
    assertThat(said("backup 1 -30")).isEmpty();
    assertThat(said("backup 1 -7300").orElse(""))
        .contains("m1", "the last successful etcd backup is dated 2h in the future, so");
    assertThat(said("backup 0 -7300").orElse(""))
        .contains(
            "the scheduled etcd backup failed; the last successful etcd backup is dated 2h in the");
  }

  @Test
  void whoWantsNoneIsNotTold() {
    assertThat(said("backup 0 -", Samples.etcdBackupSpec(Optional.empty(), 3))).isEmpty();
  }

  private static Optional<String> uploads(String health) {
    SecretSource key = new SecretSource.Literal("key");
    BucketSpec bucket =
        new BucketSpec(
            URI.create("https://s3.example.com/b"), key, key, Optional.empty(), Optional.empty());
    EtcdBackupSpec spec =
        new EtcdBackupSpec(
            Optional.of(Duration.ofHours(6)), 3, List.of("age1"), Optional.of(bucket));
    return OwnBackupHealth.problem("m1", spec, BackupUploads.of(HostReport.parse(health)))
        .map(Problem::what);
  }

  @Test
  void reportsUploadsThatFailOrHaveStopped() {
    assertThat(uploads("bucket\n")).isEmpty();
    assertThat(uploads("bucket\nupload 1 3600\n")).isEmpty();
    assertThat(uploads("bucket\nupload 0 - cannot list: HTTP 403\n"))
        .contains("the upload of the etcd backup failed: cannot list: HTTP 403");
    assertThat(uploads("bucket\nupload 1 50400\n"))
        .contains("the newest backup in the bucket is 14h old");
    assertThat(uploads("").orElseThrow()).contains("has no settings for the bucket");
  }
}
