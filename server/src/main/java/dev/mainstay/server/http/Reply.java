package dev.mainstay.server.http;

import dev.mainstay.server.storage.Documents;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * A response.
 *
 * @param type the media type; empty if there is no body
 */
public record Reply(
    int status, String type, Body body, Map<String, String> headers, List<Cookie> cookies) {
  /** The content of a response. */
  public sealed interface Body {}

  /** Content that is in memory. It may be empty. */
  public record Text(String text) implements Body {}

  /**
   * Content of any size. It is written after the status has been sent, and must not close the
   * stream.
   */
  @FunctionalInterface
  public non-sealed interface Streamed extends Body {
    void writeTo(OutputStream out) throws IOException;
  }

  /** A cookie that scripts cannot read. An age of zero deletes it. */
  public record Cookie(String name, String value, Duration age) {}

  public static final Reply NO_CONTENT = of("", "").withStatus(204);

  public static Reply of(String type, String body) {
    return new Reply(200, type, new Text(body), Map.of(), List.of());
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
    return of("text/plain; charset=utf-8", body).savedAs(name);
  }

  /** The same for a file that may be large or binary. */
  public static Reply download(String name, Streamed body) {
    return new Reply(200, "application/octet-stream", body, Map.of(), List.of()).savedAs(name);
  }

  /** A ZIP archive of {@code entries}, by their paths, as the file {@code name}.zip. */
  public static Reply archive(String name, Map<String, Streamed> entries) {
    return download(
        name + ".zip",
        out -> {
          // It is not closed after a failure, because that would make a partial archive look
          // complete.
          ZipOutputStream zip = new ZipOutputStream(out);
          zip.setLevel(Deflater.BEST_SPEED);
          for (Map.Entry<String, Streamed> entry : entries.entrySet()) {
            zip.putNextEntry(new ZipEntry(entry.getKey()));
            entry.getValue().writeTo(zip);
          }
          zip.finish();
        });
  }

  private Reply savedAs(String name) {
    return withHeader("Content-Disposition", "attachment; filename=" + name);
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
