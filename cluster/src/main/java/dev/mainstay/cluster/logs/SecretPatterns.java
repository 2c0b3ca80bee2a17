package dev.mainstay.cluster.logs;

import dev.mainstay.cluster.remote.PodCommands;
import java.util.regex.Pattern;

/**
 * Masks what looks like a secret in a line of a log. Unlike a diff, it keeps the rest of the line,
 * which often has the error.
 */
public final class SecretPatterns {
  private static final String NAME =
      "(?:pass(?:word|wd|phrase)|secret|token|credentials?|\\bauth|psk|signature|key-data|(?:api|access|secret|private|preshared|certificate)[-_]?key(?:[-_]?id)?)";

  /** In prose, such as "invalid token: expired at noon", a plain word follows the colon. */
  private static final String SEPARATOR = "(?:=|\\\\*+[\"']\\s?:\\s*+|:\\s*+(?![a-z]++[ :]))";

  /** Quotes are kept, so that a JSON document stays valid. */
  private static final Pattern NAMED =
      Pattern.compile(
          "(?i)((?:"
              + NAME
              + SEPARATOR
              + "|(?:\\bauth_pass|--token|--password|--certificate-key)\\s++|\\b(?:bearer|basic)\\s++(?=\\S{12}))(?:\\\\*+[\"'])?+)"
              + "(?!true\\b|false\\b|,?$)(?:(?<=\")[^\"]*[^\"\\\\]|(?<=')[^'\"]*[^'\"\\\\]|[^\\s\"]*[^\\s\"\\\\])");

  private static final Pattern SHAPED =
      Pattern.compile(
          String.join(
              "|",
              "-----BEGIN [A-Z ]*PRIVATE KEY[^\"]*[^\"\\\\]",
              "(?<=://)[^/\\s]+(?=@)",
              "\\beyJ[\\w-]++\\.[\\w-]++\\.[\\w-]*+",
              "AGE-SECRET-KEY-[\\w-]++",
              // a line of a PEM key
              "(?<=^|\\]: |\\dZ )(?=\\S+[A-Z+=])(?:[A-Za-z0-9+/]{8,76}={0,2})$",
              "\\b[a-z0-9]{6}\\.[a-z0-9]{16}\\b(?![.-]\\w)", // a bootstrap token
              "(?<![A-Za-z0-9+/])[A-Za-z0-9+/]{20,}+={1,2}+(?![\\w\"\\\\/\\[{-])", // padded base64
              "(?<![A-Za-z0-9+/])[A-Za-z0-9+/]{43}=(?!true|false)" // a key of 32 bytes
              ));

  private static final Pattern LONG_WORD = Pattern.compile("[A-Za-z0-9+/]{40,}+");

  private SecretPatterns() {}

  public static String mask(String line) {
    String masked =
        NAMED.matcher(SHAPED.matcher(PodCommands.mask(line)).replaceAll("***")).replaceAll("$1***");
    // Paths and digests have few capitals, whereas a line of a PEM key has many.
    return LONG_WORD
        .matcher(masked)
        .replaceAll(word ->
            word.group().chars().filter(Character::isUpperCase).count() * 6 > word.group().length()
                ? "***"
                : word.group());
  }
}
