package dev.mainstay.controller.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SnapshotTest {
  private static Snapshot snapshot(int number, String tags) {
    return Snapshot.parse(
            """
            [{"id": "%064d", "time": "2027-01-%02dT03:00:00.5+01:00", "paths": ["/data/a"], "tags": ["%s"]}]
            """
                .formatted(number, number, tags.replace(" ", "\", \"")))
        .getFirst();
  }

  @Test
  void onlyATaggedSnapshotIsABackup() {
    assertThat(snapshot(1, "series=a").backup()).isEmpty();
    assertThat(snapshot(1, "kind=dump own").backup())
        .map(Backup::started)
        .contains(Instant.parse("2027-01-01T02:00:00Z"));
  }

  @Test
  void aBackupDisplacesOnlyOlderBackupsOfTheSameDataAndFailedAttempts() {
    List<Snapshot> all =
        List.of(
            snapshot(1, "kind=live uid=a series=before-rebuild"),
            snapshot(2, "kind=live uid=other-cluster series=s"),
            snapshot(3, "kind=live uid=a series=s"),
            snapshot(4, "kind=live uid=a series=s"),
            snapshot(5, "uid=a series=s"),
            snapshot(6, "kind=live uid=a series=s"));

    assertThat(all.getLast().displaced(all, 2)).containsExactlyInAnyOrder(all.get(2), all.get(4));
  }

  @Test
  void aBackupKeepsItselfIfTheClockHasGoneBack() {
    List<Snapshot> all = List.of(snapshot(1, "kind=live"), snapshot(2, "kind=live"));

    assertThat(all.getFirst().displaced(all, 1)).containsExactly(all.getLast());
  }

  @Test
  void theReportOfANodeIsAStoredFormatAndMayBeDamaged() {
    String text =
        "{\"volumes\":{\"a/b\":{\"path\":\"/data/a\",\"last\":{\"id\":\"%s\",\"time\":5,\"bytes\":7,\"kind\":\"LIVE\"},\"error\":\"\"}}}";
    String valid = text.formatted("a".repeat(64));

    assertThat(BackupState.text(BackupState.parse(valid))).isEqualTo(valid);
    assertThat(BackupState.parse(text.formatted("--help"))).isEmpty();
    assertThat(BackupState.parse("{")).isEmpty();
  }

  @Test
  void liveBackupsDoNotDisplaceTheLastReliableOne() {
    List<Snapshot> all =
        List.of(
            snapshot(1, "kind=dump"),
            snapshot(2, "kind=consistent"),
            snapshot(3, "kind=live"),
            snapshot(4, "kind=live"));

    assertThat(all.getLast().displaced(all, 1)).containsExactlyInAnyOrder(all.get(0), all.get(2));
  }
}
