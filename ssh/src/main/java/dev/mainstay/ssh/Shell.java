package dev.mainstay.ssh;

import java.util.regex.Pattern;

/** The one place where words are quoted for a POSIX shell. */
public final class Shell {
  private static final Pattern SPECIAL = Pattern.compile("[\\\\']");

  private Shell() {}

  /** {@code word} as one word of a shell's command line, whatever it holds. */
  public static String quote(String word) {
    // fish reads a backslash between single quotes as an escape, other shells do not
    return "'" + SPECIAL.matcher(word).replaceAll("'\\\\$0'") + "'";
  }

  /** The same for people to read and copy: quoted only where it has to be. */
  public static String word(String word) {
    return word.matches("[A-Za-z0-9@._:+/-]+") ? word : quote(word);
  }
}
