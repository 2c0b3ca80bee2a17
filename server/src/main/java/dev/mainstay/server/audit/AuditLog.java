package dev.mainstay.server.audit;

import static dev.mainstay.server.http.Field.Type.NUMBER;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Gate;
import dev.mainstay.server.http.Reply;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.http.Token;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Documents;
import dev.mainstay.server.storage.Row;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Records sign-ins, changes, refused requests and the results of runs. Entries are never changed or
 * deleted.
 */
public record AuditLog(Database database, Clock clock) implements Gate.Refusals {
  /** The actor of what the server does by itself. */
  public static final String SERVER = "(server)";

  /** The actor of what autopilot does. No user can have this name. */
  public static final String AUTOPILOT = "(autopilot)";

  private static final int PAGE = 100;

  /**
   * {@code cluster} is empty for an action on the server, and {@code address} for the server's own.
   */
  public record Entry(
      Instant at,
      String actor,
      Optional<String> token,
      String address,
      String cluster,
      String action,
      String detail) {}

  /**
   * Entries, newest first.
   *
   * @param next the value of {@code skip} for the next page, if there is one
   */
  public record Entries(List<Entry> entries, Optional<Long> next) {}

  public void addTo(Routes routes) {
    routes.download(
        "/audit/download",
        Access.SERVER_ADMIN,
        "Download the audit log of the console as JSON lines, oldest first.",
        this::download);
    routes.download(
        "/clusters/{cluster}/audit/download",
        Access.ADMIN,
        "Download the audit log of a cluster as JSON lines, oldest first.",
        this::download);
    String skip = "How many of the newest entries to skip.";
    routes
        .api("GET", "/audit", Access.SERVER_ADMIN, "List the audit log of the console.")
        .optional("skip", NUMBER, skip)
        .returns(Entries.class, this::list);
    routes
        .api("GET", "/clusters/{cluster}/audit", Access.ADMIN, "List the audit log of a cluster.")
        .optional("skip", NUMBER, skip)
        .returns(Entries.class, this::list);
  }

  /** Records an action of the caller, on the cluster in the path if there is one. */
  public void record(Call call, String action, String detail) {
    record(call, call.parameters().getOrDefault("cluster", ""), action, detail);
  }

  /** The same for a cluster that is not in the path. */
  public void record(Call call, String cluster, String action, String detail) {
    insert(call.caller().name(), call.token(), call.address(), cluster, action, detail);
  }

  /** {@code detail} must not contain a secret. */
  public void record(String actor, String address, String cluster, String action, String detail) {
    insert(actor, Optional.empty(), address, cluster, action, detail);
  }

  @Override
  public void refused(Gate.Identity identity, String address, String cluster, String detail) {
    insert(identity.caller().name(), identity.token(), address, cluster, "request.refused", detail);
  }

  private void insert(
      String actor,
      Optional<Token> token,
      String address,
      String cluster,
      String action,
      String detail) {
    database.update(
        "INSERT INTO audit VALUES (?, ?, ?, ?, ?, ?, ?)",
        clock.instant(),
        actor,
        address,
        cluster,
        action,
        detail,
        token.map(Token::label).orElse(""));
  }

  /** One page of the entries of the cluster in the path, or of all entries. */
  public Entries list(Call call) {
    long skip = call.input().number("skip").orElse(0L);
    String cluster = call.parameters().getOrDefault("cluster", "");
    List<Entry> found =
        database.list(
            "SELECT *" + from(cluster) + " ORDER BY recorded_at DESC LIMIT ? OFFSET ?",
            AuditLog::entry,
            cluster,
            PAGE + 1,
            skip);
    return new Entries(
        found.stream().limit(PAGE).toList(),
        Optional.of(skip + PAGE).filter(_ -> found.size() > PAGE));
  }

  private Reply download(Call call) {
    String cluster = call.parameters().getOrDefault("cluster", "");
    record(call, "audit.download", "");
    return Reply.download(
        (cluster.isEmpty() ? "mainstay" : cluster) + "-audit.jsonl", out -> write(cluster, out));
  }

  /** Reads in batches, so that a slow client does not hold a database connection. */
  private void write(String cluster, OutputStream out) throws IOException {
    List<Entry> batch = batchAfter(cluster, Instant.EPOCH);
    while (!batch.isEmpty()) {
      for (Entry entry : batch) {
        out.write((Documents.write(entry) + "\n").getBytes(UTF_8));
      }
      batch = batchAfter(cluster, batch.getLast().at());
    }
  }

  /** Entries have no key, so a batch includes all that have the time of its last one. */
  private List<Entry> batchAfter(String cluster, Instant after) {
    String later = from(cluster) + " AND recorded_at > ?";
    long until =
        database.number(
            "SELECT MAX(recorded_at) AS n FROM (SELECT recorded_at"
                + later
                + " ORDER BY recorded_at LIMIT 1000) AS batch",
            cluster,
            after);
    return database.list(
        "SELECT *" + later + " AND recorded_at <= ? ORDER BY recorded_at",
        AuditLog::entry,
        cluster,
        after,
        until);
  }

  /** Its one argument is {@code cluster}, which is empty for all entries. */
  private static String from(String cluster) {
    return " FROM audit WHERE " + (cluster.isEmpty() ? "'' = ?" : "cluster = ?");
  }

  private static Entry entry(Row row) {
    return new Entry(
        row.time("recorded_at"),
        row.text("actor"),
        row.optionalText("token"),
        row.text("address"),
        row.text("cluster"),
        row.text("action"),
        row.text("detail"));
  }
}
