package dev.mainstay.operations.autopilot;

import dev.mainstay.bundle.download.Network;
import dev.mainstay.features.autopilot.alerts.AlertError;
import dev.mainstay.features.autopilot.alerts.Channel;
import dev.mainstay.features.autopilot.alerts.Target;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.operations.webhooks.WebhookClient;
import dev.mainstay.operations.webhooks.WebhookMessage;
import java.net.URI;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The URLs in {@code autopilot.alerts}. They are secrets, so no message quotes them. */
public final class AlertChannel implements Channel {
  private final String cluster;
  private final Map<Target, URI> urls = new EnumMap<>(Target.class);
  private final WebhookClient client;

  /** Throws {@link Failure.InvalidFile} if a URL is unavailable or invalid. */
  AlertChannel(ClusterSpec file, Map<String, String> environment, WebhookClient client) {
    this.cluster = file.name().value();
    this.client = client;
    for (Target target : Target.values()) {
      target
          .url(file.get(AutopilotKeys.AUTOPILOT).alerts(), environment)
          .ifPresent(url -> urls.put(target, url));
    }
  }

  /** Sends one request to each URL of {@code file}, and returns why it has failed, by target. */
  public static Map<Target, Optional<String>> test(
      ClusterSpec file, Map<String, String> environment) throws InterruptedException {
    AlertChannel channel =
        new AlertChannel(file, environment, new WebhookClient(Network.of(environment)));
    if (channel.urls.isEmpty()) {
      throw new Failure.InvalidFile(
          AlertError.ALERTS_NOT_CONFIGURED,
          "the cluster file has no URL in `autopilot.alerts`",
          "Add `webhook`, `heartbeat` or both to that key.");
    }
    Map<Target, Optional<String>> results = new EnumMap<>(Target.class);
    for (Target target : channel.targets()) {
      results.put(
          target,
          target == Target.WEBHOOK
              ? channel.post(WebhookMessage.test(channel.cluster, ""))
              : channel.requestHeartbeat());
    }
    return results;
  }

  @Override
  public List<Target> targets() {
    return List.copyOf(urls.keySet());
  }

  @Override
  public Optional<String> post(String event, String text) throws InterruptedException {
    return post(WebhookMessage.of(event, cluster, text, ""));
  }

  private Optional<String> post(WebhookMessage message) throws InterruptedException {
    return client.post(Objects.requireNonNull(urls.get(Target.WEBHOOK)), message.json());
  }

  @Override
  public Optional<String> requestHeartbeat() throws InterruptedException {
    return client.get(Objects.requireNonNull(urls.get(Target.HEARTBEAT)));
  }
}
