package dev.mainstay.server.pages;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.features.volumes.Sizes;
import java.net.URLEncoder;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The words and styles in which templates show values. */
public final class Show {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm 'UTC'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private Show() {}

  /** For example "Awaiting approval". */
  public static String label(Enum<?> constant) {
    return sentence(constant.name().toLowerCase(Locale.ROOT).replace('_', ' '));
  }

  public static String sentence(String text) {
    return text.isEmpty()
        ? text
        : text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
  }

  /** The CSS class of a state: good, warn, bad, busy or idle. */
  public static String tone(Enum<?> state) {
    return tone(state.name());
  }

  /** The same for the name of a state, in any case. */
  public static String tone(String state) {
    return switch (state.toUpperCase(Locale.ROOT)) {
      case "HEALTHY", "SUCCEEDED", "CHANGED", "UNCHANGED", "RECOVERY", "OK" -> "good";
      case "DEGRADED",
          "AWAITING_APPROVAL",
          "STOPPED",
          "LAPSED",
          "INTERRUPTED",
          "ALERT",
          "OLD",
          "NONE" ->
          "warn";
      case "DOWN", "UNREACHABLE", "FAILING", "FAILED", "PLAN_FAILED", "FAULT" -> "bad";
      case "PLANNING", "QUEUED", "RUNNING" -> "busy";
      default -> "idle";
    };
  }

  /** The CSS class of a Node's condition. It is neutral for conditions that add-ons define. */
  public static String conditionTone(String type, String status) {
    if (!type.matches("Ready|NetworkUnavailable|.*Pressure")) {
      return "idle";
    }
    return status.equals("Unknown")
        ? "warn"
        : status.equals("True") == type.equals("Ready") ? "good" : "bad";
  }

  /** The CSS class of a line of a unified diff. */
  public static String diffTone(String line) {
    return line.startsWith("+")
        ? "added"
        : line.startsWith("-") ? "removed" : line.startsWith("@@") ? "hunk" : "same";
  }

  /** A script replaces this with the reader's local time. */
  public static String time(Instant time) {
    return TIME.format(time);
  }

  public static String duration(Duration duration) {
    long seconds = duration.toSeconds();
    return seconds < 10
        ? String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0)
        : seconds < 120 ? seconds + " s" : seconds / 60 + " min " + seconds % 60 + " s";
  }

  /** Rounded down to one unit, such as "6 hours". */
  public static String minutes(long minutes) {
    return minutes < 120
        ? count(minutes, "minute")
        : minutes < 2880 ? count(minutes / 60, "hour") : count(minutes / 1440, "day");
  }

  public static String millis(@Nullable Long millis) {
    return millis == null
        ? "–"
        : millis < 1000 ? millis + " ms" : duration(Duration.ofMillis(millis));
  }

  /** In the same form as in plans. */
  public static String bytes(long bytes) {
    return Sizes.text(bytes);
  }

  /** For example "1 step" or "3 steps". */
  public static String count(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }

  /** Splits {@code text} at backticks. The parts with odd indexes are code. */
  public static List<String> parts(String text) {
    List<String> parts = List.of(text.split("`", -1));
    return parts.size() % 2 == 1 ? parts : List.of(text);
  }

  /** An empty list for a missing one. */
  public static <T> List<T> all(@Nullable List<T> items) {
    return items == null ? List.of() : items;
  }

  /** The position of the center of column {@code index} of {@code count}, for SVG. */
  public static String column(int index, int count) {
    return percent((index + 0.5) / count);
  }

  static String percent(double share) {
    return String.format(Locale.ROOT, "%.2f%%", 100 * share);
  }

  public static String query(String value) {
    return URLEncoder.encode(value, UTF_8);
  }
}
