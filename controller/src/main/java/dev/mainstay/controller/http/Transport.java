package dev.mainstay.controller.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import dev.mainstay.controller.api.ApiException;
import dev.mainstay.controller.api.Json;
import dev.mainstay.controller.api.Page;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Mutable and thread-safe: sends requests to an API server, and keeps the credentials valid. */
public final class Transport {
  /** A request that is lost in an election of etcd must be repeated soon. */
  private static final Duration SHORTEST_TIMEOUT = Duration.ofSeconds(3);

  /** An admission webhook on a dead node can delay each change by up to 30 seconds. */
  private static final Duration LONGEST_TIMEOUT = Duration.ofSeconds(48);

  private static final Duration CREDENTIALS_RENEWAL = Duration.ofDays(1);
  private static final Duration REPAIR_INTERVAL = Duration.ofSeconds(5);

  private final URI server;
  private final Access access;

  /** For each kind of request that has timed out, until one of that kind is fast again. */
  private final Map<String, Duration> timeouts = new ConcurrentHashMap<>();

  private final Object roleLock = new Object();
  private @Nullable HttpClient client;
  private long issuedAt;
  private long nextRoleRepair = System.nanoTime();

  /** A request. {@code what} names its kind for messages, such as "change a Lease". */
  public record Request(String what, String method, String path, String mediaType, String body) {
    static Request get(String what, String path) {
      return new Request(what, "GET", path, "json", "");
    }
  }

  /** The body of an error response. */
  record Status(String message) {}

  public Transport(URI server, Access access) {
    this.server = server;
    this.access = access;
  }

  /** The URL of the API server on another host. */
  String urlOf(String host) {
    return "https://" + host + ":" + server.getPort();
  }

  /** The body of a successful response. The path may also be a URL. */
  byte[] send(Request request) {
    Duration timeout = timeouts.getOrDefault(request.what(), SHORTEST_TIMEOUT);
    long start = System.nanoTime();
    HttpResponse<byte[]> response =
        exchange(request, HttpResponse.BodyHandlers.ofByteArray(), timeout);
    if (System.nanoTime() - start < SHORTEST_TIMEOUT.toNanos() / 2) {
      timeouts.remove(request.what());
    }
    if (response.statusCode() / 100 != 2) {
      throw rejection(request, response, response.body());
    }
    return response.body();
  }

  /** The lines of a response as they arrive. Close the stream. */
  Stream<String> follow(Request request) {
    HttpResponse<Stream<String>> response =
        exchange(request, HttpResponse.BodyHandlers.ofLines(), LONGEST_TIMEOUT);
    if (response.statusCode() / 100 != 2) {
      try (Stream<String> body = response.body()) {
        throw rejection(request, response, body.collect(Collectors.joining()).getBytes(UTF_8));
      }
    }
    return response.body();
  }

  private <T> HttpResponse<T> exchange(
      Request request, HttpResponse.BodyHandler<T> body, Duration timeout) {
    CompletableFuture<HttpResponse<T>> response =
        client()
            .sendAsync(
                HttpRequest.newBuilder(server.resolve(request.path()))
                    .header("User-Agent", "mainstay")
                    .header("Content-Type", "application/" + request.mediaType())
                    .method(
                        request.method(),
                        request.body().isEmpty()
                            ? HttpRequest.BodyPublishers.noBody()
                            : HttpRequest.BodyPublishers.ofString(request.body()))
                    .build(),
                body);
    try {
      return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException late) {
      response.cancel(true);
      timeouts.put(
          request.what(), Collections.min(List.of(timeout.multipliedBy(4), LONGEST_TIMEOUT)));
      throw noResponse(request, "no response within " + timeout.toSeconds() + " s");
    } catch (ExecutionException failed) {
      Throwable cause = requireNonNullElse(failed.getCause(), failed);
      if (cause instanceof SSLException) {
        discardCredentials();
      }
      throw noResponse(
          request,
          cause instanceof ConnectException
              ? "the API server does not accept connections"
              : cause.toString());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw noResponse(request, "the request was interrupted");
    }
  }

  private static ApiException noResponse(Request request, String why) {
    return new ApiException(ApiException.NO_RESPONSE, "cannot " + request.what() + ": " + why);
  }

  private ApiException rejection(Request request, HttpResponse<?> response, byte[] body) {
    int status = response.statusCode();
    String message;
    try {
      message = Json.read(body, Status.class).message();
    } catch (IllegalArgumentException notJson) {
      message = new String(body, UTF_8);
    }
    // After a rotation of the CA, the old certificate is not even sent, so the request is
    // anonymous.
    // Another master may reject a certificate only because its clock is behind.
    if ((status == 401 || status == 403) && request.path().startsWith("/")) {
      discardCredentials();
      if (status == 403) {
        repairRole();
      }
    }
    return new ApiException(
        status,
        "cannot %s: %s (HTTP status %d)".formatted(request.what(), message, status),
        Duration.ofSeconds(
            response
                .headers()
                .firstValue("Retry-After")
                .filter(seconds -> seconds.matches("\\d{1,9}"))
                .map(Long::parseLong)
                .orElse(0L)));
  }

  /** The role is missing in a new cluster, and after the restore of an older backup. */
  void repairRole() {
    synchronized (roleLock) {
      if (System.nanoTime() - nextRoleRepair >= 0) {
        try {
          access.installRole();
        } finally {
          nextRoleRepair = System.nanoTime() + REPAIR_INTERVAL.toNanos();
        }
      }
    }
  }

  /** The CA may have been rotated, or the clock may have been set. */
  private synchronized void discardCredentials() {
    if (client != null && System.nanoTime() - issuedAt > REPAIR_INTERVAL.toNanos()) {
      client.shutdown();
      client = null;
    }
  }

  private synchronized HttpClient client() {
    if (System.nanoTime() - issuedAt > CREDENTIALS_RENEWAL.toNanos()) {
      discardCredentials();
    }
    if (client == null) {
      client =
          HttpClient.newBuilder()
              .sslContext(Tls.context(access.issueCredentials()))
              .proxy(HttpClient.Builder.NO_PROXY)
              .connectTimeout(SHORTEST_TIMEOUT)
              .build();
      issuedAt = System.nanoTime();
    }
    return client;
  }

  /** Passes each page of a list to {@code pages}. The path must have a query. */
  <T> void list(String what, String path, Class<T> type, Consumer<Page<T>> pages) {
    String next = "";
    do {
      byte[] body =
          send(
              Request.get(
                  what,
                  next.isEmpty() ? path : path + "&continue=" + URLEncoder.encode(next, UTF_8)));
      Page<T> page = Page.read(body, type);
      pages.accept(page);
      next = page.metadata().next();
    } while (!next.isEmpty());
  }
}
