package dev.mainstay.bundle;

import java.math.BigInteger;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Orders version strings by the rules of deb-version(7), which also sort plain X.Y.Z correctly. */
public final class VersionOrder {
  private static final Pattern PARTS = Pattern.compile("(?:(\\d+):)?(.*?)(?:-([^-]*))?");
  private static final Pattern RUN = Pattern.compile("(\\D*)(\\d*)");

  private VersionOrder() {}

  /** Whether {@code version} sorts strictly before {@code other}. */
  public static boolean isOlder(String version, String other) {
    Matcher left = PARTS.matcher(version);
    Matcher right = PARTS.matcher(other);
    if (!left.matches() || !right.matches()) {
      throw new IllegalArgumentException("not versions: " + version + ", " + other);
    }
    // epoch, upstream version, Debian revision
    for (int part = 1; part <= 3; part++) {
      int order =
          compare(Objects.toString(left.group(part), ""), Objects.toString(right.group(part), ""));
      if (order != 0) {
        return order < 0;
      }
    }
    return false;
  }

  private static int compare(String left, String right) {
    if (left.isEmpty() && right.isEmpty()) {
      return 0;
    }
    Matcher one = RUN.matcher(left);
    Matcher other = RUN.matcher(right);
    if (!one.lookingAt() || !other.lookingAt()) {
      throw new IllegalStateException("the pattern matches every text");
    }
    for (int i = 0; i < Math.max(one.end(1), other.end(1)); i++) {
      int order = Integer.compare(weight(one.group(1), i), weight(other.group(1), i));
      if (order != 0) {
        return order;
      }
    }
    int order = new BigInteger("0" + one.group(2)).compareTo(new BigInteger("0" + other.group(2)));
    return order != 0 ? order : compare(left.substring(one.end()), right.substring(other.end()));
  }

  /** A tilde sorts before the end of the text, and letters sort before other characters. */
  private static int weight(String text, int index) {
    if (index >= text.length()) {
      return 0;
    }
    char character = text.charAt(index);
    return character == '~' ? -1 : Character.isLetter(character) ? character : character + 256;
  }
}
