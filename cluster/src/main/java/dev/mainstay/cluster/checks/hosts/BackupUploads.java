package dev.mainstay.cluster.checks.hosts;

import dev.mainstay.cluster.facts.HostReport;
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
  /** Reads the lines {@code bucket} and {@code upload OK AGE REASON}. */
  static BackupUploads of(HostReport report) {
    Optional<String[]> upload =
        report.first("upload").map(line -> line.split(" ", 3)).filter(words -> words.length >= 2);
    return new BackupUploads(
        report.has("bucket"),
        upload
            .filter(words -> !words[0].equals("1"))
            .map(words -> words.length == 3 && !words[2].isBlank() ? words[2] : "unknown error"),
        upload
            .filter(words -> words[1].matches("[0-9]{1,18}"))
            .map(words -> Duration.ofSeconds(Long.parseLong(words[1]))));
  }
}
