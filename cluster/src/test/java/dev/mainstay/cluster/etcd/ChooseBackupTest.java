package dev.mainstay.cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.etcd.ListBackups.Backup;
import dev.mainstay.cluster.etcd.ListBackups.Location;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.model.NodeName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ChooseBackupTest {
  private static final Instant NOW = Instant.parse("2026-01-31T12:00:00Z");

  private static final Backup UPGRADE =
      onMaster("/var/lib/mainstay/backup/etcd-before-upgrade-1/before.db", 9);
  private static final Backup SCHEDULED = onMaster("/var/lib/mainstay/etcd-backups/demo-m1.db", 5);
  private static final Backup UPLOADED = inBucket("demo-a.db.age", "id", 3);

  private static BackupRecord record(String clusterId, int hoursAgo) {
    Instant at = NOW.minus(Duration.ofHours(hoursAgo));
    return Samples.backupRecord(
        "demo",
        clusterId,
        "1",
        "m1",
        "leader",
        at,
        "3",
        1,
        1,
        1,
        1,
        1,
        1,
        "sha-" + hoursAgo,
        Optional.empty());
  }

  private static Backup onMaster(String file, int hoursAgo) {
    return new Backup(Optional.of(new NodeName("m1")), file, record("id", hoursAgo));
  }

  private static Backup inBucket(String name, String clusterId, int hoursAgo) {
    return new Backup(
        Optional.empty(),
        "https://s3.example.com/b/" + name,
        record(clusterId, hoursAgo),
        Location.BUCKET);
  }

  private static Optional<Backup> latest(Backup... backups) {
    return ChooseBackup.latest(List.of(backups), Set.of(), NOW);
  }

  @Test
  void findsABackupByItsNameOrReference() {
    List<Backup> all = List.of(UPLOADED, SCHEDULED, UPGRADE);
    for (Backup backup : all) {
      assertThat(ChooseBackup.named(all, backup.name())).contains(backup);
      assertThat(ChooseBackup.named(all, backup.file())).contains(backup);
      assertThat(ChooseBackup.named(all, backup.reference())).contains(backup);
    }
    assertThat(UPGRADE.name()).isEqualTo("etcd-before-upgrade-1/before.db");
    assertThat(ChooseBackup.named(all, "m2:demo-m1.db")).isEmpty();
  }

  @Test
  void latestIsTheNewestInAnyLocation() {
    assertThat(latest(UPGRADE, UPLOADED, SCHEDULED)).contains(UPLOADED);
    assertThat(latest()).isEmpty();
  }

  @Test
  void latestIsNotTheDataThatARestoreDiscardedOrABackupFromTheFuture() {
    Backup discarded = onMaster("/var/lib/mainstay/backup/etcd-restore-1/before.db", 1);
    Backup future = onMaster("/var/lib/mainstay/etcd-backups/future.db", -48);
    assertThat(latest(discarded, future, SCHEDULED)).contains(SCHEDULED);
  }

  @Test
  void latestIsTheSnapshotOfAMemberWithoutALeaderOnlyIfNoneHasNewerData() {
    assertThat(latest(alone(0), SCHEDULED)).contains(SCHEDULED);
    assertThat(latest(alone(2), SCHEDULED)).contains(alone(2));
  }

  private static Backup alone(long revision) {
    BackupRecord record =
        Samples.backupRecord(
            "demo",
            "id",
            "1",
            "m3",
            "alone",
            NOW,
            "3",
            revision,
            1,
            1,
            1,
            1,
            1,
            "sha",
            Optional.empty());
    return new Backup(
        Optional.of(new NodeName("m3")), "/var/lib/mainstay/etcd-backups/demo-m3.db", record);
  }

  @Test
  void latestResumesAnUnfinishedRestore() {
    assertThat(ChooseBackup.latest(List.of(UPLOADED, SCHEDULED), Set.of("sha-5"), NOW))
        .contains(SCHEDULED);
  }

  @Test
  void latestDoesNotGuessBetweenClustersWithTheSameName() {
    assertThatThrownBy(() -> latest(UPLOADED, inBucket("demo-b.db.age", "another", 1)))
        .hasMessageContainingAll("several clusters", "demo-a.db.age", "demo-b.db.age");
  }
}
