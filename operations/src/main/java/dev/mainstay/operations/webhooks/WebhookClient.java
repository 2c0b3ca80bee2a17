package dev.mainstay.operations.webhooks;

import dev.mainstay.bundle.download.Network;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/** Sends one request at a time. Each method returns why it has failed, or empty after a success. */
public record WebhookClient(Network network) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  public Optional<String> post(URI url, String json) throws InterruptedException {
    return send(
        HttpRequest.newBuilder(url)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(json)));
  }

  public Optional<String> get(URI url) throws InterruptedException {
    return send(HttpRequest.newBuilder(url));
  }

  private Optional<String> send(HttpRequest.Builder request) throws InterruptedException {
    HttpClient client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(network.tls())
            .proxy(network.proxies())
            .connectTimeout(TIMEOUT)
            .build();
    try {
      // The body is not read, so an endless one cannot block this thread.
      int status =
          client
              .send(request.timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofInputStream())
              .statusCode();
      return status / 100 == 2 ? Optional.empty() : Optional.of("HTTP " + status);
    } catch (IOException failed) {
      return Optional.of(Objects.toString(failed.getMessage(), "cannot connect"));
    } finally {
      client.shutdownNow();
    }
  }
}
