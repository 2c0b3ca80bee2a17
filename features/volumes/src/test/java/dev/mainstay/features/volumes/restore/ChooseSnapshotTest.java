package dev.mainstay.features.volumes.restore;

import static dev.mainstay.features.volumes.VolumeObjects.CLAIM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.controller.volumes.Snapshot;
import dev.mainstay.features.volumes.backup.BackupHistory;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ChooseSnapshotTest {
  private static final Instant NOW = Instant.parse("2027-01-07T00:00:00Z");

  private static Snapshot backup(int day, String series) {
    return backup(day, series, "own", "uid");
  }

  private static Snapshot backup(int day, String series, String cluster, String uid) {
    return new Snapshot(
        String.valueOf(day).repeat(64),
        "",
        Instant.parse("2027-01-0" + day + "T00:00:00.7Z"),
        1,
        "/data/a",
        Map.of(
            "kind",
            "live",
            Snapshot.SERIES,
            series,
            Snapshot.CLUSTER,
            cluster,
            Snapshot.CLAIM_UID,
            uid));
  }

  private static String choose(String choice, Snapshot... backups) {
    return ChooseSnapshot.of(CLAIM, new BackupHistory(List.of(backups), "own", NOW), choice)
        .id()
        .substring(0, 1);
  }

  @Test
  void choosesByIdOrByTime() {
    Snapshot[] all = {backup(1, "a"), backup(2, "a"), backup(3, "a")};

    assertThat(choose("", all)).isEqualTo("3");
    assertThat(choose("11111111", all)).isEqualTo("1");
    assertThat(choose("2027-01-02T00:00:00Z", all)).isEqualTo("2");
    assertThatThrownBy(() -> choose("2026-01-01T00:00:00Z", all))
        .hasMessageContaining("has no backup that matches");
    assertThatThrownBy(() -> choose("yesterday", all)).hasMessageContaining("neither the ID");
  }

  @Test
  void theBackupOfAVolumeThatStartedEmptyIsNotChosenByDefault() {
    assertThatThrownBy(() -> choose("", backup(1, "a"), backup(2, "empty")))
        .hasMessageContainingAll("11111111", "22222222");
    assertThat(choose("22222222", backup(1, "a"), backup(2, "empty"))).isEqualTo("2");
    assertThat(choose("", backup(1, "a"), backup(2, "empty"), backup(3, "a"))).isEqualTo("3");
  }

  @Test
  void latestFollowsTheSameRulesInARebuiltCluster() {
    Snapshot[] all = {backup(1, "a", "lost", "old"), backup(2, "empty")};

    for (String choice : List.of("", "latest")) {
      assertThatThrownBy(() -> choose(choice, all)).hasMessageContaining("started empty");
    }
    assertThat(choose("2027-01-01T12:00:00Z", all)).isEqualTo("1");
  }

  @Test
  void aCopyFromAnEtcdBackupDoesNotChooseItsEmptyVolume() {
    assertThatThrownBy(() ->
            choose(
                "",
                backup(1, "a", "production", "uid"),
                backup(2, "empty"),
                backup(3, "a", "production", "uid")))
        .hasMessageContainingAll("33333333", "22222222");
  }

  @Test
  void aBackupFromTheFutureIsNotTheLatest() {
    assertThat(choose("latest", backup(1, "a"), backup(9, "a"))).isEqualTo("1");
    assertThat(choose("", backup(9, "a"))).isEqualTo("9");
  }

  @Test
  void aClusterPrefersItsOwnBackups() {
    Snapshot[] all = {backup(1, "a"), backup(2, "a", "test", "uid")};

    assertThat(choose("", all)).isEqualTo("1");
    assertThat(choose("2027-01-03T00:00:00Z", all)).isEqualTo("1");
    assertThat(choose("22222222", all)).isEqualTo("2");
    assertThat(choose("", backup(1, "t", "test", "t"), backup(2, "a"), backup(3, "t", "test", "t")))
        .isEqualTo("2");
  }

  @Test
  void aNewClusterFollowsItsPredecessorsButDoesNotGuessBetweenParallelOnes() {
    assertThat(choose("", backup(1, "a", "", "uid"), backup(2, "a", "lost", "uid"))).isEqualTo("2");
    assertThatThrownBy(() ->
            choose(
                "",
                backup(1, "a", "test", "t"),
                backup(2, "a", "production", "p"),
                backup(3, "a", "test", "t")))
        .hasMessageContaining("two other clusters");
  }
}
