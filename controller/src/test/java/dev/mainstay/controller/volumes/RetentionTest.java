package dev.mainstay.controller.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class RetentionTest {
  private static final Instant MONDAY = Instant.parse("2027-01-04T00:00:00Z");
  private static final Retention ONE = new Retention(1, 0, 0);

  private final List<Snapshot> bucket = new ArrayList<>();
  private String accepted = "";

  private Snapshot add(int hour, long bytes, String... changes) {
    Map<String, String> tags =
        new HashMap<>(
            Map.of(
                "kind",
                "consistent",
                "uid",
                "a",
                "series",
                "s",
                "cluster",
                "c",
                "directory",
                "/data/a"));
    for (int i = 0; i < changes.length; i += 2) {
      tags.put(changes[i], changes[i + 1]);
    }
    Snapshot snapshot =
        new Snapshot(
            "%08d".formatted(hour).repeat(8),
            "",
            MONDAY.plus(Duration.ofHours(hour)),
            bytes,
            "/data/a",
            tags);
    bucket.add(snapshot);
    return snapshot;
  }

  private Retention.Verdict backUp(Retention retention, int hour, long bytes, String... changes) {
    Retention.Verdict verdict = retention.judge(add(hour, bytes, changes), bucket, accepted);
    bucket.removeAll(verdict.obsolete());
    return verdict;
  }

  private List<Long> hours() {
    return bucket.stream().map(one -> Duration.between(MONDAY, one.time()).toHours()).toList();
  }

  @Test
  void keepsTheLatestAndTheLastOfEachDayAndWeek() {
    for (int hour = 0; hour < 24 * 31; hour++) {
      backUp(new Retention(2, 3, 4), hour, 10);
    }

    assertThat(hours())
        .containsExactly(
            24L * 14 - 1,
            24L * 21 - 1,
            24L * 28 - 1,
            24L * 29 - 1,
            24L * 30 - 1,
            24L * 31 - 2,
            24L * 31 - 1);
  }

  @Test
  void deletesOnlyItsOwnBackupsOfTheSameDataAndItsOwnFailedAttempts() {
    add(1, 10, "series", "before");
    add(2, 10, "uid", "deleted-claim");
    add(3, 10, "cluster", "production");
    add(4, 10, "cluster", "production", "kind", "");
    add(5, 10, "kind", "");
    add(6, 10);
    backUp(ONE, 7, 10);

    assertThat(hours()).containsExactly(1L, 2L, 3L, 4L, 7L);
  }

  @Test
  void deletesBackupsOfTheLastReleaseOnlyIfTheyAreOfTheSameDirectory() {
    add(1, 10, "cluster", "");
    backUp(ONE, 2, 10, "cluster", "copy", "directory", "/data/a.restored");
    assertThat(hours()).contains(1L);

    backUp(ONE, 3, 10);
    assertThat(hours()).containsExactly(2L, 3L);
  }

  @Test
  void aBackupFromTheFutureNeitherDisplacesNorIsDisplaced() {
    add(9000, 10);
    for (int hour = 1; hour < 5; hour++) {
      backUp(new Retention(2, 0, 0), hour, 10);
    }

    assertThat(hours()).containsExactly(9000L, 3L, 4L);
  }

  @Test
  void liveBackupsDoNotDisplaceReliableOnes() {
    add(1, 10);
    add(2, 10, "kind", "live");
    add(25, 10, "kind", "dump");
    backUp(new Retention(1, 2, 0), 26, 10, "kind", "live");
    assertThat(hours()).containsExactly(1L, 25L, 26L);

    backUp(ONE, 27, 10, "kind", "live");
    assertThat(hours()).containsExactly(25L, 27L);
  }

  @Test
  void aDamagedBackupTakesNoPlaceAndExpiresLikeAnyOther() {
    add(1, 10);
    add(2, 10, Snapshot.DAMAGED, "");
    backUp(new Retention(2, 0, 0), 3, 10);
    assertThat(hours()).containsExactly(1L, 2L, 3L);

    backUp(new Retention(2, 0, 0), 4, 10);
    assertThat(hours()).containsExactly(3L, 4L);
  }

  @Test
  void theLastLargeBackupStaysUntilAPersonGivesItUp() {
    add(1, 1000);
    Snapshot whole = add(2, 1000);
    Snapshot halfDeleted = add(3, 400);
    for (int hour = 4; hour < 2000; hour++) {
      assertThat(backUp(ONE, hour, 0).large()).containsExactly(halfDeleted, whole);
    }
    assertThat(hours()).containsExactly(2L, 3L, 1999L);

    accepted = halfDeleted.id().substring(0, 8);
    assertThat(backUp(ONE, 2000, 0).large()).isEmpty();
    assertThat(hours()).containsExactly(2000L);

    add(2001, 1000);
    assertThat(backUp(ONE, 2002, 0).large()).hasSize(1);
  }

  @Test
  void aLargeLiveBackupDoesNotReplaceTheLargeConsistentOne() {
    add(1, 1000);
    add(2, 1001, "kind", "live");
    backUp(ONE, 3, 0);

    assertThat(hours()).containsExactly(1L, 2L, 3L);
  }

  @Test
  void neitherASlowDeclineNorASwitchToDumpsIsACollapse() {
    for (int hour = 1; hour < 90; hour++) {
      assertThat(backUp(new Retention(3, 0, 0), hour, 1000 - 10L * hour).large()).isEmpty();
    }
    assertThat(backUp(ONE, 90, 1, "kind", "dump").large()).isEmpty();
  }
}
