package dev.mainstay.controller.volumes;

import java.time.Instant;
import java.util.Locale;

/**
 * A complete backup. It is a stored format.
 *
 * @param id that of its restic snapshot
 * @param time when it started, in seconds since the epoch
 */
public record Backup(String id, long time, long bytes, Kind kind) {
  /** What a backup contains. */
  public enum Kind {
    /** The files as they were at one moment. */
    CONSISTENT,
    /** Files that were changed during the backup. */
    LIVE,
    /** The output of the claim's command. */
    DUMP;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** A node may have written anything, so this rejects what is not a backup. */
  public Backup {
    if (id == null || !id.matches("[0-9a-f]{64}") || kind == null || time < 0 || time > 1L << 36) {
      throw new IllegalArgumentException("not a backup");
    }
  }

  public Instant started() {
    return Instant.ofEpochSecond(time);
  }

  public String shortId() {
    return id.substring(0, 8);
  }
}
