package dev.mainstay.controller.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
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
  void theReportOfANodeIsAStoredFormatAndMayBeDamaged() {
    String text =
        "{\"volumes\":{\"a/b\":{\"path\":\"/data/a\",\"last\":{\"id\":\"%s\",\"time\":5,\"bytes\":7,\"kind\":\"LIVE\"},\"error\":\"\"}}}";
    String valid = text.formatted("a".repeat(64));

    assertThat(BackupState.text(BackupState.parse(valid))).isEqualTo(valid);
    assertThat(BackupState.parse(text.formatted("--help"))).isEmpty();
    assertThat(BackupState.parse("{")).isEmpty();
  }

  @Test
  void aSnapshotThatResticHasRepairedIsNoBackup() {
    assertThat(snapshot(1, "kind=consistent repaired").backup()).isEmpty();
  }

  @Test
  void aBackupRecordsTheReclaimPolicy() {
    assertThat(snapshot(1, "reclaim=Retain").reclaimPolicy()).contains("Retain");
    assertThat(snapshot(1, "kind=live").reclaimPolicy()).isEmpty();
  }
}
