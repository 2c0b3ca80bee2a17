package dev.mainstay.server.health;

import dev.mainstay.operations.servers.ProvidedCluster;
import dev.mainstay.server.storage.Database;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The number of nodes and the cost of each cluster in the last thirty days. */
public record SizeHistory(Database database) {
  private static final Duration KEPT = Duration.ofDays(30);

  /** Prices can change without the nodes. */
  private static final Duration LONGEST_GAP = Duration.ofHours(6);

  /** It holds until the next one. */
  public record Size(Instant at, long nodes, Optional<ProvidedCluster.Cost> cost) {}

  /** Oldest first. */
  public List<Size> of(String cluster) {
    return list("SELECT * FROM sizes WHERE cluster = ? ORDER BY seen_at", cluster);
  }

  private List<Size> list(String sql, String cluster) {
    return database.list(
        sql,
        row ->
            new Size(
                row.time("seen_at"),
                row.number("nodes"),
                row.optionalText("monthly")
                    .map(text ->
                        new ProvidedCluster.Cost(new BigDecimal(text), row.text("currency")))),
        cluster);
  }

  /** Whether a check that has found {@code nodes} must add a size. */
  boolean isDue(String cluster, long nodes, Instant now) {
    return list("SELECT * FROM sizes WHERE cluster = ? ORDER BY seen_at DESC LIMIT 1", cluster)
        .stream()
        .noneMatch(last -> last.nodes() == nodes && now.isBefore(last.at().plus(LONGEST_GAP)));
  }

  public void add(String cluster, Size size) {
    database.update(
        "INSERT INTO sizes VALUES (?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
        cluster,
        size.at(),
        size.nodes(),
        size.cost().map(cost -> cost.monthly().toPlainString()).orElse(""),
        size.cost().map(ProvidedCluster.Cost::currency).orElse(""));
    database.update(
        "DELETE FROM sizes WHERE cluster = ? AND seen_at < ?", cluster, size.at().minus(KEPT));
  }
}
