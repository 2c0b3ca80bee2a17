package dev.mainstay.cluster.remote;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Parses the output of a script that prints one {@code KEY VALUE} per line. */
public final class KeyedLines {
  private KeyedLines() {}

  /** The values of each key, in the order of the output. A value may be empty. */
  public static Map<String, List<String>> parse(String text) {
    Map<String, List<String>> values = new HashMap<>();
    for (String line : text.split("\n", -1)) {
      int space = line.indexOf(' ');
      int end = space < 0 ? line.length() : space;
      if (end > 0) {
        values
            .computeIfAbsent(line.substring(0, end), _ -> new ArrayList<>())
            .add(line.substring(end).strip());
      }
    }
    return values;
  }

  /** Decodes a base64 value as UTF-8, or throws {@link IllegalArgumentException}. */
  public static String decode(String base64) {
    return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
  }

  /** The same, but empty if the value is truncated. */
  public static String decodeOrEmpty(String base64) {
    try {
      return decode(base64.strip());
    } catch (IllegalArgumentException truncated) {
      return "";
    }
  }
}
