package dev.mainstay.model;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The scheduled etcd backups that the masters take.
 *
 * @param every the interval between backups; empty if they are disabled
 * @param keep how many backups each master keeps, and how many the bucket keeps
 * @param recipients the age public keys that backups are encrypted to; empty for no encryption
 * @param bucket where the masters upload their backups; it requires a recipient
 */
public record EtcdBackupSpec(
    Optional<Duration> every, int keep, List<String> recipients, Optional<BucketSpec> bucket) {
  /** For those who never think of it: a snapshot is small, and each master has a copy. */
  public static final EtcdBackupSpec DEFAULT =
      new EtcdBackupSpec(Optional.of(Duration.ofDays(1)), 3, List.of(), Optional.empty());

  /** More often would be a load of its own. */
  public static final Duration SHORTEST = Duration.ofMinutes(5);

  public EtcdBackupSpec {
    recipients = List.copyOf(recipients);
    if (bucket.isPresent() && recipients.isEmpty()) {
      throw new IllegalArgumentException("backups in a bucket must be encrypted");
    }
  }

  /** The bucket that masters upload to; empty also if scheduled backups are disabled. */
  public Optional<BucketSpec> uploadsTo() {
    return every.flatMap(_ -> bucket);
  }
}
