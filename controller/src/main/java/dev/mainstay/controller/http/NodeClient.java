package dev.mainstay.controller.http;

import dev.mainstay.controller.api.ApiException;
import dev.mainstay.controller.api.Json;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** Reaches the API for an agent that a timer starts. Methods throw {@link ApiException}. */
public final class NodeClient {
  private static final int ATTEMPTS = 3;

  /** The API server throttles requests under load, and lists while its caches start. */
  private static final Duration LONGEST_THROTTLING = Duration.ofMinutes(2);

  private final Transport transport;

  /** {@code credentials} are as in {@link Access#issueCredentials}. */
  public NodeClient(URI server, Supplier<String> credentials) {
    transport = new Transport(server, credentials::get);
  }

  /** Empty only if the object does not exist. */
  public Optional<JsonNode> find(String path) {
    try {
      return Optional.of(send(Transport.Request.get("read " + path, path)));
    } catch (ApiException failed) {
      if (failed.status() == ApiException.NOT_FOUND) {
        return Optional.empty();
      }
      throw failed;
    }
  }

  /** The path must have a query. */
  public void list(String path, Consumer<JsonNode> items) {
    String next = "";
    do {
      JsonNode page =
          send(
              Transport.Request.get(
                  "list " + path,
                  path + "&continue=" + URLEncoder.encode(next, StandardCharsets.UTF_8)));
      page.path("items").forEach(items);
      next = page.at("/metadata/continue").asString("");
    } while (!next.isEmpty());
  }

  public void annotate(String path, String key, String value) {
    send(
        HttpNodeApi.patch(
            "annotate " + path,
            path,
            HttpNodeApi.MERGE,
            Map.of("metadata", Map.of("annotations", Map.of(key, value)))));
  }

  public JsonNode send(String method, String path, Object body) {
    return send(new Transport.Request(method + " " + path, method, path, "json", Json.write(body)));
  }

  /** An attempt after one without a response has a longer timeout, and may reach another master. */
  private JsonNode send(Transport.Request request) {
    int unanswered = 0;
    Duration waited = Duration.ZERO;
    while (true) {
      try {
        return Json.read(transport.send(request), JsonNode.class);
      } catch (ApiException failed) {
        if (failed.status() == ApiException.TOO_MANY_REQUESTS) {
          Duration pause =
              failed.retryAfter().isZero() ? Duration.ofSeconds(1) : failed.retryAfter();
          waited = waited.plus(pause);
          if (waited.compareTo(LONGEST_THROTTLING) > 0 || !sleep(pause)) {
            throw failed;
          }
        } else if (failed.status() != ApiException.NO_RESPONSE || ++unanswered == ATTEMPTS) {
          throw failed;
        }
      }
    }
  }

  /** False if the thread was interrupted. */
  private static boolean sleep(Duration time) {
    try {
      Thread.sleep(time);
      return true;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
