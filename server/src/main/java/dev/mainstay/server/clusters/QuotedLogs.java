package dev.mainstay.server.clusters;

import java.util.regex.Pattern;

/**
 * Removes the log line that the message about a crashing etcd quotes. That message reaches viewers
 * and webhooks through checks, plans and alerts. Operators get the line from the problem's outage.
 */
final class QuotedLogs {
  private static final String START = "etcd exits with";
  private static final Pattern IN_TEXT = Pattern.compile(START + ": .*");
  private static final Pattern IN_JSON = Pattern.compile(START + ": (?:[^\"\\\\]++|\\\\[^n])*+");

  private QuotedLogs() {}

  static String removeFromText(String text) {
    return IN_TEXT.matcher(text).replaceAll(START + " an error");
  }

  static String removeFromJson(String json) {
    return IN_JSON.matcher(json).replaceAll(START + " an error");
  }
}
