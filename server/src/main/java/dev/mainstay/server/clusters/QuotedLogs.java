package dev.mainstay.server.clusters;

import java.util.regex.Pattern;

/**
 * Removes the log line that a message about a failing component quotes. Such messages reach viewers
 * and webhooks through checks, plans and alerts. Operators find the line in the logs.
 */
final class QuotedLogs {
  private static final String START = "( exits with|, and logs)";
  private static final Pattern IN_TEXT = Pattern.compile(START + ": .*");
  private static final Pattern IN_JSON = Pattern.compile(START + ": (?:[^\"\\\\]++|\\\\[^n])*+");

  private QuotedLogs() {}

  static String removeFromText(String text) {
    return IN_TEXT.matcher(text).replaceAll("$1 an error");
  }

  static String removeFromJson(String json) {
    return IN_JSON.matcher(json).replaceAll("$1 an error");
  }
}
