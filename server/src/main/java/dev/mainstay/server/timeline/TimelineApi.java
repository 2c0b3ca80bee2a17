package dev.mainstay.server.timeline;

import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Field;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.runs.Runs;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Documents;
import dev.mainstay.server.storage.Words;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Lists the stored events of a cluster together with the server's own runs. */
public record TimelineApi(Database database, Runs runs) {
  private static final int PAGE = 100;
  private static final Duration SAME_FAILOVER = Duration.ofSeconds(30);
  private static final String SELECT =
      """
      SELECT * FROM (
        SELECT happened_at, id, kind, document, 0 AS number FROM events WHERE cluster = ?
        UNION ALL
        SELECT started_at, '', CASE requested_by WHEN ? THEN 'autopilot' ELSE 'run' END, '', number
        FROM runs WHERE cluster = ? AND started_at > 0
      ) AS timeline WHERE kind LIKE ? ORDER BY happened_at DESC, number DESC, id LIMIT ? OFFSET ?
      """;

  /**
   * Events, newest first.
   *
   * @param next the value of {@code skip} for the next page, if there is one
   */
  public record TimelineEvents(List<TimelineEvent> events, Optional<Long> next) {}

  private record Found(long run, String document) {}

  public void addTo(Routes routes) {
    routes
        .api(
            "GET",
            "/clusters/{cluster}/timeline",
            Access.VIEWER,
            "List the health changes, failovers, actions of autopilot and runs, newest first.")
        .optional(
            "kind",
            Field.Type.TEXT,
            "One of: " + String.join(", ", Words.all(TimelineEvent.Kind.class)) + ".")
        .optional("skip", Field.Type.NUMBER, "The value of next in the previous page.")
        .returns(TimelineEvents.class, this::list);
  }

  public TimelineEvents list(Call call) {
    long skip = call.input().number("skip").orElse(0L);
    String kind =
        call.input()
            .optional("kind")
            .map(_ -> Words.of(call.input().choice("kind", TimelineEvent.Kind.class)))
            .orElse("%");
    List<Found> found =
        database.list(
            SELECT,
            row -> new Found(row.number("number"), row.text("document")),
            call.cluster(),
            AuditLog.AUTOPILOT,
            call.cluster(),
            kind,
            PAGE + 1,
            skip);
    List<TimelineEvent> events =
        found.stream()
            .limit(PAGE)
            .map(one ->
                one.run() == 0
                    ? Documents.read(one.document(), TimelineEvent.class)
                    : TimelineEvent.of(runs.get(call.cluster(), one.run())))
            .toList();
    return new TimelineEvents(
        combined(events), Optional.of(skip + PAGE).filter(_ -> found.size() > PAGE));
  }

  /** Several nodes see the same failover. It is listed once, at the time of the first report. */
  private static List<TimelineEvent> combined(List<TimelineEvent> newestFirst) {
    List<TimelineEvent> events = new ArrayList<>();
    Map<String, Integer> lastOfNode = new HashMap<>();
    for (TimelineEvent event : newestFirst.reversed()) {
      int last = event.node().map(lastOfNode::get).orElse(-1);
      if (last >= 0
          && events.get(last).what().equals(event.what())
          && events.get(last).at().plus(SAME_FAILOVER).isAfter(event.at())) {
        events.set(last, events.get(last).alsoSeenBy(event.by()));
      } else {
        event.node().ifPresent(node -> lastOfNode.put(node, events.size()));
        events.add(event);
      }
    }
    return List.copyOf(events.reversed());
  }
}
