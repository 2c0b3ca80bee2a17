package dev.mainstay.cluster.logs;

import dev.mainstay.model.NodeName;
import java.time.Instant;
import java.util.regex.Pattern;

/** One line of a log. Its time is from the node's clock, and its text has no control characters. */
public record LogLine(Instant at, NodeName node, Component component, String text) {
  private static final Pattern UNPRINTABLE =
      Pattern.compile("\\e\\[[0-9;]*m|[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

  /**
   * Anyone who can send a request can write to a log, so it must not control the reader's terminal.
   */
  public static String printable(String text) {
    return UNPRINTABLE.matcher(text.replace('\t', ' ')).replaceAll("");
  }
}
