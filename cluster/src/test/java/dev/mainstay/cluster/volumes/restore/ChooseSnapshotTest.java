package dev.mainstay.cluster.volumes.restore;

import static dev.mainstay.cluster.volumes.VolumeObjects.CLAIM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.controller.volumes.Snapshot;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ChooseSnapshotTest {
  private static Snapshot backup(int day, String series) {
    return new Snapshot(
        String.valueOf(day).repeat(64),
        "",
        Instant.parse("2027-01-0" + day + "T00:00:00.7Z"),
        1,
        "/data/a",
        Map.of("kind", "live", Snapshot.SERIES, series));
  }

  private static String choose(String choice, Snapshot... backups) {
    return ChooseSnapshot.of(CLAIM, List.of(backups), choice).id().substring(0, 1);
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
    assertThat(choose("latest", backup(1, "a"), backup(2, "empty"))).isEqualTo("2");
    assertThat(choose("", backup(1, "a"), backup(2, "empty"), backup(3, "a"))).isEqualTo("3");
  }
}
