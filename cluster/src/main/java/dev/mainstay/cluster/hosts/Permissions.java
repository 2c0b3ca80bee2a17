package dev.mainstay.cluster.hosts;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The mode and the owner of a file.
 *
 * @param owner {@code USER:GROUP}
 */
public record Permissions(int mode, String owner) {
  /** Reads lines of the form {@code OCTAL_MODE USER:GROUP PATH}. */
  static Map<String, Permissions> parse(List<String> lines) {
    return lines.stream()
        .map(line -> line.split(" ", 3))
        .filter(words -> words.length == 3)
        .collect(
            Collectors.toMap(
                words -> words[2],
                words -> new Permissions(Integer.parseInt(words[0], 8), words[1])));
  }

  /** Whether only the owner has access. */
  public boolean isPrivate() {
    return (mode & 0b111_111) == 0;
  }
}
