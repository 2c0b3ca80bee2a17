package dev.mainstay.server.notifications;

import dev.mainstay.bundle.download.Network;
import dev.mainstay.operations.webhooks.WebhookClient;
import dev.mainstay.operations.webhooks.WebhookMessage;
import dev.mainstay.server.http.Caller;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.RandomText;
import dev.mainstay.server.storage.Words;
import dev.mainstay.server.work.Job;
import dev.mainstay.server.work.Jobs;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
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
  private static final Duration FIRST_RETRY = Duration.ofSeconds(5);
  private static final int MAX_ATTEMPTS = 10;

  private record Delivery(String webhook, String payload, long attempts) {}

  /** Queues a message for each webhook that wants it. {@code path} is the page to link to. */
  public void send(Event event, String cluster, String text, String path) {
    String payload =
        WebhookMessage.of(Words.of(event), cluster, text, serverUrl.get() + path).json();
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
        WebhookMessage.test(webhook.cluster().replace(Caller.ALL, ""), serverUrl.get() + "/")
            .json());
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
    Optional<String> failure = new WebhookClient(network.get()).post(url.get(), payload);
    webhooks.setLastResult(webhook, failure.map("failed: "::concat).orElse("delivered"));
    return failure.isEmpty();
  }
}
