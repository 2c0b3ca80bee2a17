package dev.mainstay.operations.json;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.operations.BackupKey;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The output of {@code init}. The counts are present only for a file that came from a cluster, and
 * the key only for one that came from a template.
 */
public record InitJson(
    String file,
    @Nullable String cluster,
    @Nullable Integer masters,
    @Nullable Integer workers,
    @Nullable Key backupKey) {
  /** The age key of the backups. {@code advice} says where to keep it. */
  public record Key(String file, String recipient, String advice) {}

  public static InitJson of(Path file, BackupKey key) {
    return new InitJson(
        file.toString(),
        null,
        null,
        null,
        new Key(key.file().toString(), key.recipient(), key.advice()));
  }

  public static InitJson of(Path file, ClusterSpec spec) {
    return new InitJson(
        file.toString(), spec.name().value(), spec.masters().size(), spec.workers().size(), null);
  }
}
