package dev.mainstay.features.volumes.backup;

import dev.mainstay.controller.volumes.Snapshot;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * The backups of one claim, as one cluster sees them.
 *
 * @param backups those of all clusters that are complete and not damaged, from old to new
 * @param cluster the value of {@link Snapshot#CLUSTER} in this cluster; empty if it has none yet
 * @param now when they were listed
 */
public record BackupHistory(List<Snapshot> backups, String cluster, Instant now) {
  /** Leaves out the snapshots that are no backups. */
  public BackupHistory {
    backups =
        backups.stream()
            .filter(one -> one.backup().isPresent())
            .sorted(Comparator.comparing(Snapshot::time))
            .toList();
  }

  /** Whether this cluster has made {@code backup}. */
  public boolean isOwn(Snapshot backup) {
    return !cluster.isEmpty() && backup.tag(Snapshot.CLUSTER).equals(cluster);
  }

  /** Whether another cluster has made it. Neither is known of a backup of version 0.3.0. */
  public boolean isForeign(Snapshot backup) {
    return !backup.tag(Snapshot.CLUSTER).isEmpty() && !isOwn(backup);
  }
}
