package dev.mainstay.features.servers.providers.hetzner;

import static dev.mainstay.features.servers.providers.JsonApi.items;
import static dev.mainstay.features.servers.providers.JsonApi.text;

import dev.mainstay.features.servers.providers.Backoff;
import dev.mainstay.features.servers.providers.JsonApi;
import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.servers.providers.ProviderFailures;
import dev.mainstay.features.servers.providers.ProviderSettings;
import dev.mainstay.model.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/** Mutable: the errors, pages and actions of https://docs.hetzner.cloud. */
final class HetznerApi {
  private static final Set<String> BUSY = Set.of("conflict", "locked", "resource_in_use");

  private final JsonApi api;
  private final Map<String, JsonNode> actions = new ConcurrentHashMap<>();
  private long nextPoll = System.nanoTime();

  HetznerApi(ProviderSettings settings) {
    api = new JsonApi(settings, settings.url("https://api.hetzner.cloud/v1"), "Bearer ");
  }

  /** Empty if the API says that there is no such object. */
  Optional<JsonNode> find(String method, String path, Map<String, ?> body)
      throws InterruptedException {
    Backoff busy = new Backoff(Duration.ofMinutes(1));
    JsonApi.Response response;
    do {
      response =
          api.send(
              method,
              path,
              "application/json",
              body.isEmpty() ? new byte[0] : JsonMapper.shared().writeValueAsBytes(body));
    } while (BUSY.contains(text(response.body(), "error/code")) && busy.pause());
    if (response.isSuccess()) {
      return Optional.of(response.body());
    }
    String code = text(response.body(), "error/code");
    String message =
        "%s %s: %s (%s, HTTP status %d)"
            .formatted(
                method, path, text(response.body(), "error/message"), code, response.status());
    return switch (code) {
      case "not_found" -> Optional.empty();
      case "uniqueness_error" -> throw ProviderFailures.nameTaken(String.valueOf(body.get("name")));
      default ->
          throw failure(
              code,
              message,
              response.status() >= 500 || code.equals("timeout")
                  ? ProviderFailures::unavailable
                  : ProviderFailures::refused);
    };
  }

  /** A request and its action report these codes alike. */
  private static Failure failure(String code, String message, Function<String, Failure> other) {
    return switch (code) {
      case "resource_unavailable", "placement_error" -> ProviderFailures.soldOut(message);
      case "resource_limit_exceeded" -> ProviderFailures.quotaReached(message);
      default -> other.apply(message);
    };
  }

  JsonNode send(String method, String path, Map<String, ?> body) throws InterruptedException {
    return find(method, path, body)
        .orElseThrow(() -> ProviderFailures.refused(method + " " + path + ": not found"));
  }

  /** All pages of a collection. {@code filter} is empty or starts with an ampersand. */
  List<JsonNode> list(String collection, String filter) throws InterruptedException {
    List<JsonNode> all = new ArrayList<>();
    int page = 0;
    for (int next = 1; next > page; ) {
      page = next;
      JsonNode response =
          send("GET", "/" + collection + "?per_page=50&page=" + page + filter, Map.of());
      all.addAll(items(response, collection));
      next = response.at("/meta/pagination/next_page").asInt(0);
    }
    return all;
  }

  List<JsonNode> ofCluster(String collection, String cluster) throws InterruptedException {
    return list(collection, "&label_selector=" + Provider.CLUSTER + "%3D" + cluster);
  }

  void delete(String path) throws InterruptedException {
    await(find("DELETE", path, Map.of()).orElse(MissingNode.getInstance()));
  }

  /** Waits for all actions of a response. */
  void await(JsonNode response) throws InterruptedException {
    awaitAll(
        Stream.of(
                Stream.of(response.path("action")),
                response.path("actions").valueStream(),
                response.path("next_actions").valueStream())
            .flatMap(some -> some)
            .filter(JsonNode::isObject)
            .toList());
  }

  void awaitAll(List<JsonNode> started) throws InterruptedException {
    started.forEach(action -> actions.putIfAbsent(text(action, "id"), action));
    Backoff backoff = new Backoff(Duration.ofMinutes(10));
    for (JsonNode first : started) {
      JsonNode action = first;
      while (isRunning(action)) {
        if (!backoff.pause()) {
          throw ProviderFailures.unavailable(
              "the action " + text(action, "command") + " is still running after 10 minutes");
        }
        poll();
        action = actions.getOrDefault(text(first, "id"), first);
      }
      if (!text(action, "status").equals("success")) {
        String code = text(action, "error/code");
        throw failure(
            code,
            "%s: %s (%s)".formatted(text(action, "command"), text(action, "error/message"), code),
            ProviderFailures::refused);
      }
    }
  }

  /**
   * All threads share one request per second, because the project's other clients have the same
   * rate limit.
   */
  private synchronized void poll() throws InterruptedException {
    if (System.nanoTime() - nextPoll < 0) {
      return;
    }
    for (List<String> ids :
        actions.values().stream()
            .filter(HetznerApi::isRunning)
            .map(action -> text(action, "id"))
            .gather(Gatherers.windowFixed(25))
            .toList()) {
      items(send("GET", "/actions?id=" + String.join("&id=", ids), Map.of()), "actions")
          .forEach(action -> actions.put(text(action, "id"), action));
    }
    if (actions.values().stream().anyMatch(HetznerApi::isRunning)) {
      nextPoll = System.nanoTime() + Duration.ofSeconds(1).toNanos();
    }
  }

  private static boolean isRunning(JsonNode action) {
    return text(action, "status").equals("running");
  }
}
