package dev.mainstay.model;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * The values for a chart. Helm parses them, so they are kept as text.
 *
 * @param files the values files; later ones override earlier ones, and {@code inline} overrides all
 * @param inline the values in the cluster file as a YAML document; empty if there are none
 * @param secrets values by their path, such as {@code auth.password}; they override the others
 */
public record ChartValues(List<Path> files, String inline, Map<String, SecretSource> secrets) {
  public static final ChartValues NONE = new ChartValues(List.of(), "", Map.of());

  public ChartValues {
    secrets = Overrides.sorted(secrets);
    files = List.copyOf(files);
  }

  /** The first values file. */
  public Optional<Path> file() {
    return files.stream().findFirst();
  }

  /** The position that a part of a path names, if it is a list index such as {@code [0]}. */
  public static OptionalInt index(String part) {
    return part.matches("\\[\\d{1,4}]")
        ? OptionalInt.of(Integer.parseInt(part, 1, part.length() - 1, 10))
        : OptionalInt.empty();
  }

  /** The keys and list indexes that a path of {@link #secrets} consists of. */
  public static List<String> parts(String path) {
    return Stream.of(path.split("(?<!\\\\)(\\.|(?=\\[))", -1))
        .map(part -> part.replaceAll("\\\\([.\\[])", "$1"))
        .toList();
  }

  /** Values often contain passwords, even outside of {@code secrets}. */
  @Override
  public String toString() {
    return "ChartValues[" + files + ", " + inline.length() + " characters, " + secrets + "]";
  }
}
