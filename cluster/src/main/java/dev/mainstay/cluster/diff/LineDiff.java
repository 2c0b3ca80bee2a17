package dev.mainstay.cluster.diff;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.algorithm.Change;
import com.github.difflib.patch.DeltaType;
import com.github.difflib.patch.Patch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares two texts in O(n log n). A minimal diff takes quadratic time, so long texts are instead
 * aligned on the lines that occur once in each of them.
 */
public final class LineDiff {
  private static final int CONTEXT = 3;
  private static final int HEADER_LINES = 2;
  private static final int MAX_LINES_OF_MINIMAL_DIFF = 600;

  /** The rest of a longer text counts as one line, which limits the memory that is needed. */
  private static final int MAX_LINES = 500_000;

  private static final int REPEATED = -1;

  /** Ends a last line without a line break, so that it differs from the same line with one. */
  private static final String UNTERMINATED = "\n";

  /** The positions of a line in both texts. {@code previous} is the match before it. */
  private record Match(int old, int now, @Nullable Match previous) {}

  private LineDiff() {}

  /** The hunks of a unified diff. Pass each line to {@link #printable} before it is shown. */
  public static List<String> hunks(String before, String after) {
    List<String> old = lines(before);
    List<String> now = lines(after);
    Patch<String> patch =
        old.size() + now.size() <= MAX_LINES_OF_MINIMAL_DIFF
            ? DiffUtils.diff(old, now)
            : Patch.generate(old, now, changes(old, now));
    return UnifiedDiffUtils.generateUnifiedDiff(
            old.isEmpty() ? null : "before", "after", old, patch, CONTEXT)
        .stream()
        .skip(HEADER_LINES)
        .<String>mapMulti((line, shown) -> {
          if (line.endsWith(UNTERMINATED)) {
            shown.accept(line.substring(0, line.length() - 1));
            shown.accept("\\ No newline at end of file");
          } else {
            shown.accept(line);
          }
        })
        .toList();
  }

  /** Spells out the characters that could control a terminal, or hide or reorder text. */
  public static String printable(String line) {
    StringBuilder shown = new StringBuilder();
    int copied = 0;
    for (int at = 0; at < line.length(); at++) {
      int point = line.codePointAt(at);
      if (isUnprintable(point)) {
        String hex = Integer.toHexString(point).toUpperCase(Locale.ROOT);
        shown
            .append(line, copied, at)
            .append("<U+")
            .repeat('0', Math.max(0, 4 - hex.length()))
            .append(hex)
            .append('>');
        copied = at + Character.charCount(point);
      }
    }
    return copied == 0 ? line : shown.append(line, copied, line.length()).toString();
  }

  private static boolean isUnprintable(int point) {
    return Character.isISOControl(point)
        ? point != '\t'
        : point > '~' && Character.getType(point) == Character.FORMAT;
  }

  private static List<String> lines(String text) {
    List<String> lines = new ArrayList<>(Arrays.asList(text.split("\n", MAX_LINES)));
    String rest = lines.removeLast();
    if (!rest.isEmpty()) {
      lines.add(rest + UNTERMINATED);
    }
    return lines;
  }

  private static List<Change> changes(List<String> old, List<String> now) {
    List<Change> changes = new ArrayList<>();
    Match end = new Match(old.size(), now.size(), longestChain(old, now));
    for (Match start = end.previous(); start != null; start = start.previous()) {
      between(old, now, start, end).ifPresent(changes::add);
      end = start;
    }
    return changes.reversed();
  }

  /** The lines between two matches, without the equal lines at both ends. */
  private static Optional<Change> between(
      List<String> old, List<String> now, Match start, Match end) {
    int oldFrom = start.old() + 1;
    int nowFrom = start.now() + 1;
    int oldTo = end.old();
    int nowTo = end.now();
    while (oldFrom < oldTo && nowFrom < nowTo && old.get(oldFrom).equals(now.get(nowFrom))) {
      oldFrom++;
      nowFrom++;
    }
    while (oldFrom < oldTo && nowFrom < nowTo && old.get(oldTo - 1).equals(now.get(nowTo - 1))) {
      oldTo--;
      nowTo--;
    }
    return oldFrom == oldTo && nowFrom == nowTo
        ? Optional.empty()
        : Optional.of(new Change(DeltaType.CHANGE, oldFrom, oldTo, nowFrom, nowTo));
  }

  /**
   * The last of the most unique lines that have the same order in both texts. The chain starts
   * before the first lines.
   */
  private static Match longestChain(List<String> old, List<String> now) {
    Map<String, Integer> inOld = positions(old);
    Map<String, Integer> inNow = old.isEmpty() ? Map.of() : positions(now);
    // For each length, the chain that ends earliest in the new text.
    TreeMap<Integer, Match> chains = new TreeMap<>(Map.of(-1, new Match(-1, -1, null)));
    for (String line : old) {
      int from = inOld.getOrDefault(line, REPEATED);
      int to = inNow.getOrDefault(line, REPEATED);
      if (from != REPEATED && to != REPEATED) {
        chains.tailMap(to, false).pollFirstEntry();
        chains.put(
            to, new Match(from, to, Objects.requireNonNull(chains.lowerEntry(to)).getValue()));
      }
    }
    return Objects.requireNonNull(chains.lastEntry()).getValue();
  }

  private static Map<String, Integer> positions(List<String> lines) {
    Map<String, Integer> positions = HashMap.newHashMap(lines.size());
    for (int i = 0; i < lines.size(); i++) {
      positions.merge(lines.get(i), i, (_, _) -> REPEATED);
    }
    return positions;
  }
}
