package dev.mainstay.server.pages;

import java.time.Duration;

/**
 * A part of a page that the browser polls. Polling works through every proxy and with any instance.
 *
 * @param html the output of a template
 * @param version changes when {@code html} does
 */
public record Live(String path, Duration every, String html, String version) {
  public String url() {
    return path + (path.contains("?") ? "&" : "?") + "seen=" + version;
  }
}
