package dev.mainstay.cluster.facts;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A file that was edited after Mainstay wrote it.
 *
 * @param removed the deleted lines
 * @param added the new lines; both lists are empty if the original content is unknown
 */
public record ChangedFile(String path, List<String> removed, List<String> added) {
  private static final int SHOWN = 3;

  public ChangedFile {
    removed = List.copyOf(removed);
    added = List.copyOf(added);
  }

  /** {@code diff} is the output of that program. */
  static ChangedFile parse(String path, String diff) {
    return new ChangedFile(path, lines(diff, "< "), lines(diff, "> "));
  }

  private static List<String> lines(String diff, String mark) {
    return diff.lines()
        .filter(line -> line.startsWith(mark))
        // an item of a list is told by what it says
        .map(line -> line.substring(mark.length()).strip().replaceFirst("^- ", ""))
        .toList();
  }

  /**
   * Whether it is a static pod in which nothing was changed but flags, to what {@code flags} say.
   */
  boolean onlySets(Map<String, String> flags) {
    List<String> wanted =
        flags.entrySet().stream()
            .map(flag -> "--" + flag.getKey() + "=" + flag.getValue())
            .toList();
    return !added.isEmpty()
        && wanted.containsAll(added)
        && removed.stream()
            .allMatch(line ->
                flags.keySet().stream().anyMatch(flag -> line.startsWith("--" + flag + "=")));
  }

  /** The component whose static pod it is, if it is one. */
  String component() {
    return path.replaceFirst(".*/(.*)[.]yaml", "$1");
  }

  /** {@code FILE was changed by hand: removed "--v=2", added "--v=4"}. */
  @Override
  public String toString() {
    String what = path + " was edited manually";
    List<String> changes =
        Stream.concat(
                removed.stream().map(line -> "removed \"" + line + "\""),
                added.stream().map(line -> "added \"" + line + "\""))
            .toList();
    if (changes.isEmpty()) {
      return what;
    }
    int more = changes.size() - SHOWN;
    return what
        + ": "
        + String.join(", ", changes.subList(0, Math.min(SHOWN, changes.size())))
        + (more > 0 ? " and %d more line%s".formatted(more, more > 1 ? "s" : "") : "");
  }
}
