package dev.mainstay.model.yaml;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds invisible and look-alike characters, which typically come from text copied from a web page
 * or a word processor. YAML treats them as part of a word.
 *
 * @param meant the text with each such character removed or replaced by its ASCII equivalent
 * @param problems one per distinct character, at its first occurrence
 */
public record StrayCharacters(String meant, List<Problem> problems) {
  private static final String SPACES = "\\p{Zs}\\p{Zl}\\p{Zp}&&[^ ]";
  private static final Pattern COMMENT = Pattern.compile("(?:^|[\\s\\p{Z}\\p{Cf}])#");
  private static final Pattern AT_EDGE =
      Pattern.compile("[\\p{Cf}" + SPACES + "].*|.*[\\p{Cf}" + SPACES + "]", Pattern.DOTALL);
  private static final String DOUBLE_QUOTES = "\u201c\u201d\u201e\u201f\u00ab\u00bb";
  private static final String SINGLE_QUOTES = "\u2018\u2019\u201a\u201b\u00b4";
  private static final String DASHES = "\u2010\u2011\u2012\u2013\u2014\u2015\u2212";
  // as wide as Chinese and Japanese characters; they are in ASCII's order
  private static final int FIRST_WIDE = 0xff01;
  private static final int LAST_WIDE = 0xff5e;

  public StrayCharacters {
    problems = List.copyOf(problems);
  }

  /** Finds them in {@code text}, the content of {@code file}, but for those in comments. */
  public static StrayCharacters in(String file, String text) {
    Map<Integer, List<String>> places = new LinkedHashMap<>();
    StringBuilder meant = new StringBuilder();
    String[] lines = text.split("\n", -1);
    for (int i = 0; i < lines.length; i++) {
      Matcher comment = COMMENT.matcher(lines[i]);
      int end = comment.find() ? comment.end() - 1 : lines[i].length();
      int column = 0;
      for (int character : lines[i].substring(0, end).codePoints().toArray()) {
        column++;
        String instead = meant(character);
        meant.append(instead);
        if (!instead.equals(Character.toString(character))) {
          places
              .computeIfAbsent(character, first -> new ArrayList<>())
              .add(file + ":" + (i + 1) + ":" + column);
        }
      }
      meant.append(lines[i], end, lines[i].length()).append(i < lines.length - 1 ? "\n" : "");
    }
    List<Problem> problems = new ArrayList<>();
    places.forEach((character, all) -> problems.add(problem(character, all)));
    return new StrayCharacters(meant.toString(), problems);
  }

  /** Whether {@code text} begins or ends with a character that cannot be seen. */
  static boolean areAtEdgeOf(String text) {
    return AT_EDGE.matcher(text).matches();
  }

  private static String meant(int character) {
    if (character >= FIRST_WIDE && character <= LAST_WIDE) {
      return Character.toString(character - FIRST_WIDE + '!');
    }
    String text = Character.toString(character);
    if (DOUBLE_QUOTES.contains(text)) {
      return "\"";
    }
    if (SINGLE_QUOTES.contains(text)) {
      return "'";
    }
    if (DASHES.contains(text)) {
      return "-";
    }
    return switch (Character.getType(character)) {
      case Character.SPACE_SEPARATOR, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR ->
          " ";
      case Character.FORMAT -> "";
      default -> text;
    };
  }

  private static Problem problem(int character, List<String> places) {
    String meant = meant(character);
    return Problem.error(
        ClusterFileError.STRAY_CHARACTER,
        places.getFirst(),
        "unexpected character: %s (U+%04X)%s%s"
            .formatted(
                String.valueOf(Character.getName(character)).toLowerCase(Locale.ROOT),
                character,
                switch (meant) {
                  case "" -> ", which is invisible";
                  case " " -> " instead of a space";
                  default -> " instead of " + meant;
                },
                places.size() == 1
                    ? ""
                    : ", here and in %d more %s"
                        .formatted(places.size() - 1, places.size() == 2 ? "place" : "places")),
        meant.isEmpty()
            ? "Remove the character."
            : "Retype the character. It was probably copied from formatted text.");
  }
}
