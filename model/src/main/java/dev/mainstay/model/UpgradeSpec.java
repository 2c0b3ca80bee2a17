package dev.mainstay.model;

import java.util.regex.Pattern;

/**
 * Limits the disruption while running nodes are upgraded or reconfigured.
 *
 * @param maxUnavailable how many workers may be unavailable at the same time: a number, or a
 *     percentage such as {@code 10%}
 */
public record UpgradeSpec(String maxUnavailable) {
  public static final UpgradeSpec DEFAULT = new UpgradeSpec("10%");

  /** The syntax of {@link #maxUnavailable}. */
  public static final Pattern FORM = Pattern.compile("[1-9][0-9]{0,3}|([1-9][0-9]?|100)%");

  /** Whether {@code text} can be {@link #maxUnavailable}. */
  public static boolean isValid(String text) {
    return FORM.matcher(text).matches();
  }

  /** How many of {@code workers} may be away at once; at least one. */
  public int maxUnavailableOf(int workers) {
    int number = Integer.parseInt(maxUnavailable.replace("%", ""));
    return Math.max(1, maxUnavailable.endsWith("%") ? workers * number / 100 : number);
  }
}
