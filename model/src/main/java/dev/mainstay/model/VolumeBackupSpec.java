package dev.mainstay.model;

import java.time.Duration;
import java.util.Optional;

/**
 * The backups that each node makes of its volumes of the add-on local-storage.
 *
 * @param every the interval between the backups of a volume; empty if none are scheduled
 * @param keep how many backups each volume keeps
 * @param password encrypts the backups
 */
public record VolumeBackupSpec(
    Optional<Duration> every, int keep, BucketSpec bucket, SecretSource password) {
  public static final Duration DEFAULT_EVERY = Duration.ofDays(1);
  public static final int DEFAULT_KEEP = 7;
}
