package dev.mainstay.cluster.checks.hosts;

import java.time.Duration;
import java.util.Optional;

/**
 * The state of a master's uploads to the backup bucket.
 *
 * @param isConfigured whether the master has the settings of a bucket
 * @param failure why the last upload failed; empty if it succeeded, or before the first one
 * @param age the age of the newest backup in the bucket, as far as the master knows
 */
public record BackupUploads(
    boolean isConfigured, Optional<String> failure, Optional<Duration> age) {
  /** Parses the lines {@code bucket} and {@code upload OK AGE REASON} of {@code health.sh}. */
  static BackupUploads parse(String text) {
    Optional<String[]> upload =
        text.lines()
            .map(line -> line.split(" ", 4))
            .filter(words -> words[0].equals("upload") && words.length >= 3)
            .findFirst();
    return new BackupUploads(
        text.lines().anyMatch("bucket"::equals),
        upload
            .filter(words -> !words[1].equals("1"))
            .map(words -> words.length == 4 && !words[3].isBlank() ? words[3] : "unknown error"),
        upload
            .filter(words -> words[2].matches("[0-9]{1,18}"))
            .map(words -> Duration.ofSeconds(Long.parseLong(words[2]))));
  }
}
