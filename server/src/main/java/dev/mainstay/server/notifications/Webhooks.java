package dev.mainstay.server.notifications;

import static dev.mainstay.server.http.Field.Type.LIST;
import static dev.mainstay.server.http.Field.Type.TEXT;

import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Caller;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Documents;
import dev.mainstay.server.storage.RandomText;
import dev.mainstay.server.storage.Vault;
import dev.mainstay.server.storage.Words;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The configured webhooks. Their URLs are secrets. Only administrators of the server can add one,
 * because the server sends requests to it from its own network.
 */
public record Webhooks(Database database, Vault vault, AuditLog audit) {

  /** {@code cluster} may be {@code *}. {@code lastResult} is empty before the first delivery. */
  public record Webhook(
      String id, String host, String cluster, List<Event> events, String lastResult) {}

  /** All webhooks. */
  public record WebhookList(List<Webhook> webhooks) {}

  public void addTo(Routes routes, Notifier notifier, Predicate<String> clusterExists) {
    routes
        .api("GET", "/webhooks", Access.SERVER_ADMIN, "List the webhooks.")
        .returns(WebhookList.class, _ -> new WebhookList(list()));
    routes
        .api("POST", "/webhooks", Access.SERVER_ADMIN, "Add a webhook.")
        .required("url", TEXT, "Its URL, which cannot be read again.")
        .required("events", LIST, "Any of: " + String.join(", ", Words.all(Event.class)) + ".")
        .optional("cluster", TEXT, "The only cluster to report on.")
        .returns(Webhook.class, call -> add(call, clusterExists), "/admin");
    routes
        .api(
            "POST",
            "/webhooks/{id}/test",
            Access.SERVER_ADMIN,
            "Send a test message, and wait for the result.")
        .returns(
            Webhook.class,
            call -> {
              notifier.test(get(call.parameter("id")));
              return get(call.parameter("id"));
            },
            "/admin");
    routes
        .api("DELETE", "/webhooks/{id}", Access.SERVER_ADMIN, "Delete a webhook.")
        .changes(this::delete, "/admin");
  }

  public List<Webhook> list() {
    return database.list(
        "SELECT * FROM webhooks ORDER BY host, id",
        row ->
            new Webhook(
                row.text("id"),
                row.text("host"),
                row.text("cluster"),
                List.of(row.document("events", Event[].class)),
                row.text("last_result")));
  }

  private Webhook get(String id) {
    return list().stream()
        .filter(webhook -> webhook.id().equals(id))
        .findFirst()
        .orElseThrow(() -> Rejected.notFound("the webhook " + id));
  }

  Optional<URI> url(String id) {
    return database
        .text("SELECT url FROM webhooks WHERE id = ?", id)
        .map(sealed -> URI.create(vault.unseal("webhook " + id, sealed)));
  }

  void setLastResult(String id, String result) {
    database.update("UPDATE webhooks SET last_result = ? WHERE id = ?", result, id);
  }

  private Webhook add(Call call, Predicate<String> clusterExists) {
    URI url = parse(call.input().text("url"));
    List<Event> events = call.input().choices("events", Event.class);
    String cluster = call.input().optional("cluster").orElse(Caller.ALL);
    if (events.isEmpty()) {
      throw Rejected.invalid("the webhook has no events", "Select at least one event.");
    }
    if (!cluster.equals(Caller.ALL) && !clusterExists.test(cluster)) {
      throw Rejected.notFound("cluster " + cluster);
    }
    String id = RandomText.id();
    database.update(
        "INSERT INTO webhooks VALUES (?, ?, ?, ?, ?, '')",
        id,
        vault.seal("webhook " + id, url.toString()),
        url.getHost(),
        cluster,
        Documents.write(events));
    audit.record(call, "webhook.add", id + ": " + url.getHost());
    return get(id);
  }

  private static URI parse(String text) {
    try {
      URI url = new URI(text);
      if (text.matches("https?://.*")
          && url.getHost() != null
          && url.getUserInfo() == null
          && url.getPort() <= 65535) {
        return url;
      }
    } catch (URISyntaxException malformed) {
      // reported below, without the URL
    }
    throw Rejected.invalid(
        "the URL of the webhook is not valid", "Use an http or https URL without a user name.");
  }

  private void delete(Call call) {
    Webhook webhook = get(call.parameter("id"));
    database.update("DELETE FROM webhooks WHERE id = ?", webhook.id());
    audit.record(call, "webhook.delete", webhook.id() + ": " + webhook.host());
  }
}
