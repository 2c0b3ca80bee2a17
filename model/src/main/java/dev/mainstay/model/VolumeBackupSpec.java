package dev.mainstay.model;

import java.time.Duration;
import java.util.Optional;

/**
 * The backups that each node makes of its volumes of the add-on local-storage.
 *
 * @param every the interval between the backups of a volume; empty if none are scheduled
 * @param keep how many of its latest backups each volume keeps
 * @param keepDaily for how many days it also keeps one backup
 * @param keepWeekly for how many weeks it also keeps one backup
 * @param password encrypts the backups
 */
public record VolumeBackupSpec(
    Optional<Duration> every,
    int keep,
    int keepDaily,
    int keepWeekly,
    BucketSpec bucket,
    SecretSource password) {
  public static final Duration DEFAULT_EVERY = Duration.ofDays(1);
  public static final int DEFAULT_KEEP = 7;
  public static final int DEFAULT_KEEP_DAILY = 7;
  public static final int DEFAULT_KEEP_WEEKLY = 4;

  /** Whether these settings delete backups that {@code earlier} keeps. */
  public boolean keepsLessThan(VolumeBackupSpec earlier) {
    return keep < earlier.keep || keepDaily < earlier.keepDaily || keepWeekly < earlier.keepWeekly;
  }
}
