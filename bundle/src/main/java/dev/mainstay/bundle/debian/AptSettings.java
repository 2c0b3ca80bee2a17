package dev.mainstay.bundle.debian;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Selects the settings of this machine's apt that another apt needs to read the same archives, such
 * as proxies and validity checks.
 */
public final class AptSettings {
  private static final Pattern TAKEN =
      Pattern.compile(
          "Acquire::(https?(::.*)?|ForceIPv[46]|Check-Valid-Until|Check-Date|Max-ValidTime.*)"
              + " \".+\";");

  private AptSettings() {}

  /** Those among the lines of {@code apt-config dump}. */
  public static List<String> among(List<String> dump) {
    return dump.stream().filter(line -> TAKEN.matcher(line).matches()).toList();
  }
}
