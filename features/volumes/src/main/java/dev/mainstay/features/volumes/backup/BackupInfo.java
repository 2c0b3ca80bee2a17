package dev.mainstay.features.volumes.backup;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.controller.volumes.Backup;
import java.time.Instant;

/**
 * A backup, as users see it.
 *
 * @param id the first eight digits
 * @param bytes the size of the files or of the dump, before compression
 * @param kind {@code consistent}, {@code live} or {@code dump}
 * @param isForeign whether another cluster has made it
 */
public record BackupInfo(
    String claim, String id, Instant time, long bytes, String kind, boolean isForeign) {

  public static BackupInfo of(ClaimName claim, Backup backup) {
    return of(claim, backup, false);
  }

  static BackupInfo of(ClaimName claim, Backup backup, boolean isForeign) {
    return new BackupInfo(
        claim.toString(),
        backup.shortId(),
        backup.started(),
        backup.bytes(),
        backup.kind().word(),
        isForeign);
  }
}
