package dev.mainstay.cluster.volumes.backup;

import dev.mainstay.cluster.volumes.ClaimName;
import dev.mainstay.controller.volumes.Backup;
import java.time.Instant;

/**
 * A backup, as users see it.
 *
 * @param id the first eight digits
 * @param bytes the size of the files or of the dump, before compression
 * @param kind {@code consistent}, {@code live} or {@code dump}
 */
public record BackupInfo(String claim, String id, Instant time, long bytes, String kind) {
  public static BackupInfo of(ClaimName claim, Backup backup) {
    return new BackupInfo(
        claim.toString(), backup.shortId(), backup.started(), backup.bytes(), backup.kind().word());
  }
}
