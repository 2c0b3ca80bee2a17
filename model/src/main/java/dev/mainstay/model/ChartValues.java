package dev.mainstay.model;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The values for a chart. Helm parses them, so they are kept as text.
 *
 * @param file the values file
 * @param inline the values in the cluster file as a YAML document; empty if there are none
 * @param secrets values by their path, such as {@code auth.password}; they override the others
 */
public record ChartValues(Optional<Path> file, String inline, Map<String, SecretSource> secrets) {
  public static final ChartValues NONE = new ChartValues(Optional.empty(), "", Map.of());

  public ChartValues {
    secrets = Collections.unmodifiableMap(new TreeMap<>(secrets));
  }

  /** The keys that a path of {@link #secrets} consists of. */
  public static List<String> parts(String path) {
    return Stream.of(path.split("(?<!\\\\)\\.", -1)).map(part -> part.replace("\\.", ".")).toList();
  }

  /** Values often contain passwords, even outside of {@code secrets}. */
  @Override
  public String toString() {
    return "ChartValues[" + file + ", " + inline.length() + " characters, " + secrets + "]";
  }
}
