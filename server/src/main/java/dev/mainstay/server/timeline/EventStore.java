package dev.mainstay.server.timeline;

import dev.mainstay.cluster.history.Failover;
import dev.mainstay.cluster.history.ReadHistory;
import dev.mainstay.cluster.history.RunRecord;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Documents;
import dev.mainstay.server.storage.RandomText;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Stores the events of timelines. */
public record EventStore(Database database) {
  /** A flapping network must not fill the database. */
  private static final int MAX_FAILOVERS = 10_000;

  public void add(String cluster, TimelineEvent event) {
    insert(cluster, RandomText.id(), event, false);
  }

  /** Oldest first. */
  List<TimelineEvent> list(String cluster) {
    return database.list(
        "SELECT document FROM events WHERE cluster = ? ORDER BY happened_at, id",
        row -> row.document("document", TimelineEvent.class),
        cluster);
  }

  /** Where the next reading of each node's history starts. */
  public Map<String, Instant> cursors(String cluster) {
    return database.map(
        "SELECT * FROM event_cursors WHERE cluster = ?",
        "node",
        row -> row.time("read_until"),
        cluster);
  }

  /** Adds what is new in {@code history}. */
  public void merge(String cluster, ReadHistory.NodeHistory history) {
    database.transaction(() -> {
      for (RunRecord run : history.runs()) {
        // A master may have missed the end of a run, so a start replaces nothing.
        insert(
            cluster, RandomText.digest(run.id()), TimelineEvent.of(run), !run.outcome().isEmpty());
      }
      for (Failover failover : history.failovers()) {
        TimelineEvent event = TimelineEvent.of(failover, history.node());
        insert(cluster, RandomText.digest(Documents.write(event)), event, false);
      }
      database.update(
          "INSERT INTO event_cursors VALUES (?, ?, ?) ON CONFLICT (cluster, node) DO UPDATE SET"
              + " read_until = excluded.read_until",
          cluster,
          history.node(),
          history.next());
    });
    if (!history.failovers().isEmpty()) {
      String failovers = "FROM events WHERE cluster = ? AND kind = 'failover'";
      database.update(
          "DELETE %1$s AND happened_at <= (SELECT happened_at %1$s ORDER BY happened_at DESC LIMIT 1 OFFSET ?)"
              .formatted(failovers),
          cluster,
          cluster,
          MAX_FAILOVERS);
    }
  }

  private void insert(String cluster, String id, TimelineEvent event, boolean replaces) {
    database.update(
        "INSERT INTO events VALUES (?, ?, ?, ?, ?) ON CONFLICT (cluster, id) DO "
            + (replaces ? "UPDATE SET document = excluded.document" : "NOTHING"),
        cluster,
        id,
        event.at(),
        event.kind(),
        Documents.write(event));
  }
}
