package dev.mainstay.model;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Finds the known word that is closest to a misspelled one. */
public final class Spelling {
  // the comparison takes memory in proportion to the length
  private static final int LONGEST_WORD = 200;

  private Spelling() {}

  /**
   * The word of {@code known} with the fewest edits (letters changed, added, dropped or swapped
   * with their neighbour), if these are at most a third of its length and never more than three;
   * else the only one that begins with {@code word}. Hyphens and the case do not count: {@code
   * max-pods} is {@code maxPods}.
   */
  public static Optional<String> nearest(String word, Collection<String> known) {
    if (word.length() > LONGEST_WORD) {
      return Optional.empty();
    }
    String best = "";
    int fewest = Integer.MAX_VALUE;
    String letters = letters(word);
    for (String candidate : known) {
      int edits = edits(letters, letters(candidate));
      if (edits < fewest) {
        fewest = edits;
        best = candidate;
      }
    }
    int limit = Math.min(3, Math.max(1, best.length() / 3));
    if (fewest <= limit) {
      return Optional.of(best);
    }
    List<String> longer =
        known.stream().filter(candidate -> letters(candidate).startsWith(letters)).toList();
    return longer.size() == 1 && letters.length() > 2
        ? Optional.of(longer.getFirst())
        : Optional.empty();
  }

  private static String letters(String word) {
    return word.toLowerCase(Locale.ROOT).replaceAll("[-_]", "");
  }

  private static int edits(String a, String b) {
    int[][] cost = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i <= a.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        if (i == 0 || j == 0) {
          cost[i][j] = i + j;
          continue;
        }
        int change = a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1;
        cost[i][j] =
            Math.min(cost[i - 1][j - 1] + change, Math.min(cost[i - 1][j], cost[i][j - 1]) + 1);
        if (i > 1
            && j > 1
            && a.charAt(i - 1) == b.charAt(j - 2)
            && a.charAt(i - 2) == b.charAt(j - 1)) {
          cost[i][j] = Math.min(cost[i][j], cost[i - 2][j - 2] + 1);
        }
      }
    }
    return cost[a.length()][b.length()];
  }
}
