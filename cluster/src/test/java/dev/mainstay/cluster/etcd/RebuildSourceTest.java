package dev.mainstay.cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.etcd.ListBackups.Backup;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RebuildSourceTest {
  private static final ClusterSpec SPEC = Fixture.spec(1, 0);
  private static final Instant NOW = Instant.ofEpochSecond(1000);

  static Backup backup(String clusterId, long second, boolean isEncrypted) {
    return new Backup(
        Optional.empty(),
        clusterId + second,
        new BackupRecord(
            SPEC.name().value(),
            clusterId,
            "e",
            "m1",
            "leader",
            Instant.ofEpochSecond(second),
            "3.6",
            second,
            0,
            0,
            1,
            1,
            1,
            "sha" + second,
            Optional.of(new BackupRecord.Encrypted(List.of(), "")).filter(_ -> isEncrypted),
            Optional.empty()));
  }

  private static String chosen(List<Backup> all, Optional<Integer> at) {
    return RebuildSource.choose(SPEC, all, at.map(Instant::ofEpochSecond), NOW).file();
  }

  @Test
  void takesTheLastEncryptedBackupUntilTheTime() {
    List<Backup> all =
        List.of(backup("a", 10, true), backup("a", 20, true), backup("a", 30, false));
    assertThat(chosen(all, Optional.empty())).isEqualTo("a20");
    assertThat(chosen(all, Optional.of(19))).isEqualTo("a10");
    assertThatThrownBy(() -> chosen(all, Optional.of(9)))
        .hasMessageContaining("no encrypted etcd backup");
  }

  @Test
  void namesTheMissingBucket() {
    assertThatThrownBy(() -> chosen(List.of(), Optional.empty()))
        .isInstanceOfSatisfying(
            Failure.class, failure -> assertThat(failure.advice()).contains("`etcd.backup.s3`"));
  }

  @Test
  void onlyATimeChoosesBetweenClustersOfTheSameName() {
    List<Backup> all = List.of(backup("lost", 10, true), backup("empty", 20, true));
    assertThatThrownBy(() -> chosen(all, Optional.empty()))
        .hasMessageContaining("several clusters");
    assertThat(chosen(all, Optional.of(15))).isEqualTo("lost10");
    assertThat(chosen(all, Optional.of(25))).isEqualTo("empty20");
  }
}
