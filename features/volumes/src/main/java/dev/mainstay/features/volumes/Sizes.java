package dev.mainstay.features.volumes;

import java.util.Locale;

/** Formats the sizes of volumes. */
public final class Sizes {
  private Sizes() {}

  /** Such as {@code 1.2 GB}. */
  public static String text(long bytes) {
    return bytes >= 1_000_000_000
        ? String.format(Locale.ROOT, "%.1f GB", bytes / 1e9)
        : bytes >= 1_000_000
            ? String.format(Locale.ROOT, "%.0f MB", bytes / 1e6)
            : Math.ceilDiv(bytes, 1000) + " kB";
  }
}
