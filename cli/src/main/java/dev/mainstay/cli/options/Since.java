package dev.mainstay.cli.options;

import dev.mainstay.model.GoDuration;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;

/** Reads the option {@code --since}. */
public final class Since {
  private Since() {}

  /** {@code text} is a duration before {@code now}, or an RFC 3339 time. */
  public static Instant parse(String text, Instant now) {
    try {
      Instant time =
          GoDuration.parse(text)
              .map(now::minus)
              .orElseGet(() -> OffsetDateTime.parse(text).toInstant());
      if (time.isAfter(now)) {
        throw Usage.error(
            "--since: " + text + " is in the future", "Check the date and the time zone.");
      }
      return time;
    } catch (DateTimeException invalid) {
      throw Usage.error(
          "--since: \"" + text + "\" is neither a duration nor a time",
          "Use a duration such as 15m, or a time with its zone, such as 2026-12-31T03:00:00Z.");
    }
  }
}
