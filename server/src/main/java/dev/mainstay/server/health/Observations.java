package dev.mainstay.server.health;

import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.operations.json.PlanJson;
import dev.mainstay.server.http.Caller;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.Role;
import dev.mainstay.server.runs.Backups;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Documents;
import dev.mainstay.server.storage.Words;
import dev.mainstay.server.timeline.EventStore;
import dev.mainstay.server.timeline.TimelineEvent;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The stored results of checks and inspections. Pages read only these, and never wait for a host.
 */
public record Observations(Database database, Optional<Backups> localBackups) {
  /** The subquery finds a backup that the last inspection cannot have listed. */
  private static final String SUMMARIES =
      """
      SELECT name, health, reason, version, upgrade, certificates_expire_at, checked_at, seen_at,
        COALESCE(drift, -1) AS drift,
        COALESCE((SELECT MAX(started_at) FROM runs WHERE runs.cluster = name
          AND started_at > COALESCE(inspected_at, 0) AND state = 'succeeded'
          AND request LIKE '{"kind":"backup"%'), backup_at) AS backup_at
      FROM clusters LEFT JOIN checks ON checks.cluster = name
      LEFT JOIN inspections ON inspections.cluster = name
      """;

  /**
   * A cluster in the fleet. A value that a check could not read is that of an earlier check.
   *
   * @param drift the number of steps that an apply would take
   * @param seenAt when a host last responded
   * @param reason the root cause, if the cluster is not healthy
   */
  public record Summary(
      String name,
      Health health,
      Optional<String> version,
      Optional<String> upgrade,
      Optional<Instant> certificatesExpireAt,
      Optional<Instant> backupAt,
      Optional<Long> drift,
      Optional<Instant> checkedAt,
      Optional<Instant> seenAt,
      Optional<String> reason) {}

  /** What webhooks have been told about a cluster. */
  record Reported(Health health, boolean isUnhealthy, Instant certificatesAt) {}

  /** The clusters that {@code caller} may see, worst first. */
  public List<Summary> fleet(Caller caller) {
    return summaries("", List.of()).stream()
        .filter(summary -> caller.has(Role.VIEWER, summary.name()))
        .sorted(
            Comparator.comparing(Summary::health)
                .thenComparing(summary -> summary.drift().orElse(0L) == 0)
                .thenComparing(summary ->
                    summary.certificatesExpireAt().orElse(Instant.MAX).truncatedTo(ChronoUnit.DAYS))
                .thenComparing(Summary::name))
        .toList();
  }

  /** The cluster must exist. */
  public Summary summary(String cluster) {
    return summaries("WHERE name = ?", List.of(cluster)).stream()
        .findFirst()
        .orElseThrow(() -> Rejected.notFound("cluster " + cluster));
  }

  private List<Summary> summaries(String condition, List<String> arguments) {
    return database.list(
        SUMMARIES + condition,
        row ->
            new Summary(
                row.text("name"),
                row.text("health").isEmpty() ? Health.UNKNOWN : row.word("health", Health.class),
                row.optionalText("version"),
                row.optionalText("upgrade"),
                row.optionalTime("certificates_expire_at"),
                row.optionalTime("backup_at"),
                Optional.of(row.number("drift")).filter(steps -> steps >= 0),
                row.optionalTime("checked_at"),
                row.optionalTime("seen_at"),
                row.optionalText("reason")),
        arguments.toArray());
  }

  /** It has log lines. Use {@link HealthApi#check} for what a user sees. */
  public Optional<Check> check(String cluster) {
    return database.document("SELECT document FROM checks WHERE cluster = ?", Check.class, cluster);
  }

  /** Empty if the last check did not find the add-on local-storage. */
  public Optional<VolumeCheck> volumes(String cluster) {
    return check(cluster).flatMap(Check::volumes);
  }

  /** Whether {@link #volumes} is present. Every page needs this, so it parses no document. */
  public boolean hasVolumes(String cluster) {
    return database.exists(
        "checks WHERE cluster = ? AND document LIKE ?", cluster, "%\"volumes\":{\"hasBackups\":%");
  }

  /** The last inspection, and the backups that the server has taken since. */
  public Optional<Inspection> inspection(String cluster) {
    Optional<Inspection> stored = storedInspection(cluster);
    List<Backups.StoredBackup> own =
        localBackups.map(local -> local.listLocal(cluster)).orElse(List.of());
    return own.isEmpty()
        ? stored
        : Optional.of(
            stored
                .orElseGet(() -> Inspection.withoutResults(own.getFirst().takenAt(), List.of()))
                .including(own));
  }

  private Optional<Inspection> storedInspection(String cluster) {
    return database.document(
        "SELECT document FROM inspections WHERE cluster = ?", Inspection.class, cluster);
  }

  Optional<Instant> inspectedAt(String cluster) {
    return database.first(
        "SELECT inspected_at FROM inspections WHERE cluster = ?",
        row -> row.time("inspected_at"),
        cluster);
  }

  Reported reported(String cluster) {
    return database
        .first(
            "SELECT health, is_reported, certificates_reported_at FROM checks WHERE cluster = ?",
            row ->
                new Reported(
                    row.word("health", Health.class),
                    row.flag("is_reported"),
                    row.time("certificates_reported_at")),
            cluster)
        .orElse(new Reported(Health.HEALTHY, false, Instant.EPOCH));
  }

  void store(String cluster, Check check, Optional<ClusterStatus> status, Reported reported) {
    Summary before = summary(cluster);
    if (check(cluster).filter(check::isLike).isEmpty()) {
      new EventStore(database)
          .add(
              cluster,
              TimelineEvent.ofCheck(
                  check.at(),
                  Words.of(check.health()),
                  check.health().sentence(),
                  check.reason().orElse(""),
                  check.causes()));
    }
    Optional<ClusterStatus> seen =
        status.filter(
            _ -> check.health() != Health.UNREACHABLE && check.health() != Health.UNKNOWN);
    database.update(
        "INSERT INTO checks VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT (cluster) DO"
            + " UPDATE SET health = excluded.health, version = excluded.version, upgrade ="
            + " excluded.upgrade, certificates_expire_at = excluded.certificates_expire_at,"
            + " checked_at = excluded.checked_at, seen_at = excluded.seen_at, is_reported ="
            + " excluded.is_reported, certificates_reported_at = excluded.certificates_reported_at,"
            + " document = excluded.document, reason = excluded.reason",
        cluster,
        check.health(),
        seen.map(ClusterStatus::versions).or(before::version).orElse(""),
        check
            .status()
            .map(its -> its.upgrades().isEmpty() ? "" : its.upgrades().getLast())
            .or(before::upgrade)
            .orElse(""),
        seen.flatMap(its ->
                its.nodes().stream()
                    .flatMap(node -> node.earliestExpiry().stream())
                    .min(Comparator.naturalOrder()))
            .or(before::certificatesExpireAt)
            .orElse(Instant.EPOCH),
        check.at(),
        seen.map(_ -> check.at()).or(before::seenAt).orElse(Instant.EPOCH),
        reported.isUnhealthy(),
        reported.certificatesAt(),
        Documents.write(check),
        check.reason().orElse(""));
  }

  void store(String cluster, Inspection inspection) {
    Optional<Instant> newest =
        inspection.backups().stream()
            .map(Backups.StoredBackup::takenAt)
            .max(Comparator.naturalOrder());
    database.update(
        "INSERT INTO inspections VALUES (?, ?, ?, ?, ?) ON CONFLICT (cluster) DO UPDATE SET"
            + " inspected_at = excluded.inspected_at, drift = excluded.drift, backup_at ="
            + " excluded.backup_at, document = excluded.document",
        cluster,
        inspection.at(),
        inspection.drift().map(PlanJson::changes).orElse(-1),
        newest
            .or(() -> summary(cluster).backupAt().filter(_ -> !inspection.errors().isEmpty()))
            .orElse(Instant.EPOCH),
        Documents.write(inspection));
  }
}
