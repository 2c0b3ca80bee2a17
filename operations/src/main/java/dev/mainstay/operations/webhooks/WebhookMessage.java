package dev.mainstay.operations.webhooks;

import tools.jackson.databind.json.JsonMapper;

/** The body of a request to a webhook. Slack shows {@code text}, and ignores the other members. */
public record WebhookMessage(String text, String event, String cluster, String url) {
  private static final int LONGEST_TEXT = 1500;

  /** Shortens and escapes {@code text}. {@code url} is the page to link to, and may be empty. */
  public static WebhookMessage of(String event, String cluster, String text, String url) {
    String shortened =
        text.length() > LONGEST_TEXT ? text.substring(0, LONGEST_TEXT) + "..." : text;
    // In Slack, these three characters would start a mention or a link.
    String escaped = shortened.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    return new WebhookMessage(url.isEmpty() ? escaped : escaped + "\n" + url, event, cluster, url);
  }

  public static WebhookMessage test(String cluster, String url) {
    return of("test", cluster, "This is a test message from Mainstay.", url);
  }

  public String json() {
    return JsonMapper.shared().writeValueAsString(this);
  }
}
