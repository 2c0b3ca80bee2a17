package dev.mainstay.operations.json;

import dev.mainstay.model.ClusterSpec;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The output of {@code init}; the counts are present only for a file that came from a cluster. */
public record InitJson(
    String file, @Nullable String cluster, @Nullable Integer masters, @Nullable Integer workers) {
  public static InitJson of(Path file) {
    return new InitJson(file.toString(), null, null, null);
  }

  public static InitJson of(Path file, ClusterSpec spec) {
    return new InitJson(
        file.toString(), spec.name().value(), spec.masters().size(), spec.workers().size());
  }
}
