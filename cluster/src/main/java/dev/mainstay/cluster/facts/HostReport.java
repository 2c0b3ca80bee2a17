package dev.mainstay.cluster.facts;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.KeyedLines;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringTokenizer;
import java.util.TreeMap;

/**
 * The uninterpreted output of an inspection script. Each package reads its own part of it. The
 * functions in {@code prelude-report.sh} and {@code prelude-stats.sh} write the format.
 *
 * @param lines the values of the {@code KEY VALUE} lines
 * @param texts files and the output of commands, by name, with one character for each byte
 * @param stats the metadata of the files that exist, by path
 */
public record HostReport(
    Map<String, List<String>> lines, Map<String, String> texts, Map<String, Stat> stats) {
  public static final HostReport EMPTY = parse("");

  /**
   * {@code mode} is in octal digits, {@code owner} is {@code USER:GROUP}, and times are in seconds.
   */
  public record Stat(String mode, String owner, long size, long modified, long changed) {}

  /** Throws {@link IllegalArgumentException} if a line is truncated. */
  public static HostReport parse(String output) {
    Map<String, List<String>> lines = KeyedLines.parse(output);
    Map<String, String> texts = new TreeMap<>();
    for (String quoted : Objects.requireNonNullElse(lines.remove("text"), List.<String>of())) {
      String[] parts = unquote(quoted).split("\n", 2);
      // Bash cannot hold a NUL character, so it sends the parts between them.
      texts.merge(
          parts[0], parts.length == 2 ? parts[1] : "", (start, next) -> start + '\0' + next);
    }
    Map<String, Stat> stats = new HashMap<>();
    for (String line : Objects.requireNonNullElse(lines.remove("stat"), List.<String>of())) {
      String[] words = line.split(" ", 6);
      if (words.length == 6) {
        stats.put(
            words[5],
            new Stat(
                words[0],
                words[1],
                Long.parseLong(words[2]),
                Long.parseLong(words[3]),
                Long.parseLong(words[4])));
      }
    }
    return new HostReport(lines, texts, stats);
  }

  /** Reads bash's {@code $'...'}, which has three more escapes than Java. */
  private static String unquote(String quoted) {
    if (quoted.length() < 3 || !quoted.startsWith("$'") || !quoted.endsWith("'")) {
      throw new IllegalArgumentException("the output of the inspection script is truncated");
    }
    return quoted
        .substring(2, quoted.length() - 1)
        .replace("\\\\", "\\134")
        .replace("\\E", "\\033")
        .replace("\\a", "\\007")
        .replace("\\v", "\\013")
        .translateEscapes();
  }

  public boolean has(String key) {
    return lines.containsKey(key);
  }

  public List<String> all(String key) {
    return lines.getOrDefault(key, List.of());
  }

  public Optional<String> first(String key) {
    return has(key) ? Optional.of(all(key).getFirst()) : Optional.empty();
  }

  /** The first value, or an empty string. */
  public String one(String key) {
    return first(key).orElse("");
  }

  /** The lines {@code KEY NAME VALUE}, by name. */
  public Map<String, String> byName(String key) {
    Map<String, String> values = new TreeMap<>();
    for (String line : all(key)) {
      String[] words = line.split(" ", 2);
      values.put(words[0], words.length == 2 ? words[1] : "");
    }
    return values;
  }

  /** The lines {@code KEY VALUE PATH}, by path. */
  public Map<String, String> byPath(String key) {
    Map<String, String> values = new TreeMap<>();
    for (String line : all(key)) {
      String[] words = line.split(" ", 2);
      values.put(words.length == 2 ? words[1] : "", words[0]);
    }
    return values;
  }

  /** A text as UTF-8; empty if the file does not exist or the command failed. */
  public Optional<String> text(String name) {
    return Optional.ofNullable(texts.get(name)).map(HostReport::utf8);
  }

  /** The texts whose names start with {@code prefix}, sorted by name. */
  public Map<String, String> textsUnder(String prefix) {
    Map<String, String> found = new TreeMap<>();
    texts.forEach((name, text) -> {
      if (name.startsWith(prefix)) {
        found.put(utf8(name), utf8(text));
      }
    });
    return found;
  }

  /** The words of each line of a text, without blank lines. */
  public List<List<String>> rows(String name) {
    return text(name)
        .orElse("")
        .lines()
        .map(HostReport::words)
        .filter(row -> !row.isEmpty())
        .toList();
  }

  static List<String> words(String line) {
    return Collections.list(new StringTokenizer(line)).stream().map(String.class::cast).toList();
  }

  private static String utf8(String bytes) {
    return new String(bytes.getBytes(HostFile.BYTES), StandardCharsets.UTF_8);
  }
}
