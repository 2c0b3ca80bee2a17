package dev.mainstay.server.http;

import dev.mainstay.server.storage.Documents;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A response. All bodies are text.
 *
 * @param type the media type; empty if there is no body
 */
public record Reply(
    int status, String type, String body, Map<String, String> headers, List<Cookie> cookies) {
  /** A cookie that scripts cannot read. An age of zero deletes it. */
  public record Cookie(String name, String value, Duration age) {}

  public static final Reply NO_CONTENT = of("", "").withStatus(204);

  public static Reply of(String type, String body) {
    return new Reply(200, type, body, Map.of(), List.of());
  }

  public static Reply html(String body) {
    return of("text/html; charset=utf-8", body);
  }

  public static Reply json(Object document) {
    return of("application/json", Documents.write(document) + "\n");
  }

  public static Reply redirect(String location) {
    return of("", "").withStatus(303).withHeader("Location", location);
  }

  /** A file for the browser to save. {@code name} must need no quoting. */
  public static Reply download(String name, String body) {
    return of("text/plain; charset=utf-8", body)
        .withHeader("Content-Disposition", "attachment; filename=" + name);
  }

  public Reply withStatus(int other) {
    return new Reply(other, type, body, headers, cookies);
  }

  public Reply withHeader(String name, String value) {
    Map<String, String> all = new HashMap<>(headers);
    all.put(name, value);
    return new Reply(status, type, body, all, cookies);
  }

  public Reply withCookie(String name, String value, Duration age) {
    return new Reply(
        status,
        type,
        body,
        headers,
        Stream.concat(cookies.stream(), Stream.of(new Cookie(name, value, age))).toList());
  }
}
