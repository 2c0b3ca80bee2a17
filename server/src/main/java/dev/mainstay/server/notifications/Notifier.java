package dev.mainstay.server.notifications;

import dev.mainstay.bundle.download.Network;
import dev.mainstay.server.http.Caller;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Documents;
import dev.mainstay.server.storage.RandomText;
import dev.mainstay.server.storage.Words;
import dev.mainstay.server.work.Job;
import dev.mainstay.server.work.Jobs;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** Delivers messages to webhooks, at least once. A delivery is retried for about 40 minutes. */
public record Notifier(
    Database database,
    Webhooks webhooks,
    Jobs jobs,
    Supplier<Network> network,
    Supplier<String> serverUrl,
    Clock clock) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration FIRST_RETRY = Duration.ofSeconds(5);
  private static final int MAX_ATTEMPTS = 10;
  private static final int LONGEST_TEXT = 1500;

  /** The body of a request. Slack shows {@code text}, and ignores the other members. */
  record Payload(String text, String event, String cluster, String url) {}

  private record Delivery(String webhook, String payload, long attempts) {}

  /** Queues a message for each webhook that wants it. {@code path} is the page to link to. */
  public void send(Event event, String cluster, String text, String path) {
    String payload = payload(Words.of(event), cluster, text, path);
    for (Webhooks.Webhook webhook : webhooks.list()) {
      if (webhook.events().contains(event)
          && List.of(Caller.ALL, cluster).contains(webhook.cluster())) {
        String id = RandomText.id();
        database.update("INSERT INTO deliveries VALUES (?, ?, ?, 0)", id, webhook.id(), payload);
        jobs.submit(Job.DELIVER, id);
      }
    }
  }

  void test(Webhooks.Webhook webhook) throws InterruptedException {
    post(
        webhook.id(),
        payload(
            "test",
            webhook.cluster().replace(Caller.ALL, ""),
            "This is a test message from Mainstay.",
            "/"));
  }

  private String payload(String event, String cluster, String text, String path) {
    String url = serverUrl.get() + path;
    String shortened =
        text.length() > LONGEST_TEXT ? text.substring(0, LONGEST_TEXT) + "..." : text;
    // In Slack, these three characters would start a mention or a link.
    String escaped = shortened.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    return Documents.write(new Payload(escaped + "\n" + url, event, cluster, url));
  }

  /** The ids of the deliveries that are not finished. */
  public List<String> pending() {
    return database.texts("SELECT id FROM deliveries");
  }

  /** The worker of {@link Job#DELIVER}. */
  public Optional<Instant> deliver(String id) throws InterruptedException {
    Optional<Delivery> found =
        database.first(
            "SELECT * FROM deliveries WHERE id = ?",
            row -> new Delivery(row.text("webhook"), row.text("payload"), row.number("attempts")),
            id);
    if (found.isEmpty()
        || post(found.get().webhook(), found.get().payload())
        || found.get().attempts() + 1 >= MAX_ATTEMPTS) {
      database.update("DELETE FROM deliveries WHERE id = ?", id);
      return Optional.empty();
    }
    database.update("UPDATE deliveries SET attempts = attempts + 1 WHERE id = ?", id);
    return Optional.of(
        clock.instant().plus(FIRST_RETRY.multipliedBy(1L << found.get().attempts())));
  }

  private boolean post(String webhook, String payload) throws InterruptedException {
    Optional<URI> url = webhooks.url(webhook);
    if (url.isEmpty()) {
      return true;
    }
    HttpRequest request =
        HttpRequest.newBuilder(url.get())
            .timeout(TIMEOUT)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(payload))
            .build();
    Network own = network.get();
    HttpClient client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(own.tls())
            .proxy(own.proxies())
            .connectTimeout(TIMEOUT)
            .build();
    try {
      // The body is not read, so an endless one cannot block this thread.
      int status = client.send(request, HttpResponse.BodyHandlers.ofInputStream()).statusCode();
      webhooks.setLastResult(webhook, status / 100 == 2 ? "delivered" : "failed: HTTP " + status);
      return status / 100 == 2;
    } catch (IOException failed) {
      webhooks.setLastResult(
          webhook, "failed: " + Objects.toString(failed.getMessage(), "cannot connect"));
      return false;
    } finally {
      client.shutdownNow();
    }
  }
}
