package dev.mainstay.model;

import java.time.Duration;
import java.util.Optional;

/**
 * The schedule of the etcd backups that each master takes and stores locally.
 *
 * @param every the interval between backups; empty if they are disabled
 * @param keep how many backups each master keeps
 */
public record EtcdBackupSpec(Optional<Duration> every, int keep) {
  /** For those who never think of it: a snapshot is small, and each master has a copy. */
  public static final EtcdBackupSpec DEFAULT =
      new EtcdBackupSpec(Optional.of(Duration.ofDays(1)), 3);

  /** More often would be a load of its own. */
  public static final Duration SHORTEST = Duration.ofMinutes(5);
}
