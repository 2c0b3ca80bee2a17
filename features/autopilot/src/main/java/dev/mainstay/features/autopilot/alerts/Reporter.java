package dev.mainstay.features.autopilot.alerts;

import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.model.Problem;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Mutable: the alerts of one instance of autopilot. All instances announce themselves to the
 * masters, and only the one that has run longest reports. It sends at most one message in a round,
 * immediately after its announcement, and then records it. A crash between the two repeats it.
 */
public final class Reporter {
  /** The time between two rounds. The masters forget an instance after four. */
  public static final Duration ROUND = Duration.ofSeconds(15);

  private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1).minus(ROUND.dividedBy(2));

  /** After this many failures in a row, another instance may have a better connection. */
  private static final int FAILURES = 4;

  private final String cluster;
  private final String name;
  private final Clock clock;
  private final String id = UUID.randomUUID().toString();
  private final Map<String, Integer> failures = new HashMap<>();
  private Instant rankedAt;
  private boolean wasSenior;
  private int roundsWithoutMajority;
  private boolean hasReportedIsolation;
  private Ledger ledger = Ledger.NONE;
  private Backlog backlog;
  private Instant termStart = Instant.MAX;
  private Instant lastCheck = Instant.MIN;
  private Instant lastHeartbeat = Instant.MIN;

  /** Checks the cluster without blocking the announcements. */
  public interface Check {
    /** Starts a check unless one is running, and returns its result if that arrives soon. */
    Optional<Findings> poll() throws InterruptedException;
  }

  /** {@code name} identifies this instance to a person. */
  public Reporter(String cluster, String name, Clock clock) {
    this.cluster = cluster;
    this.name = name;
    this.clock = clock;
    this.rankedAt = clock.instant();
    this.backlog = new Backlog(cluster);
  }

  /** Returns the problems of this instance's own requests. */
  public List<Problem> round(Roster roster, Check check, Channel channel)
      throws InterruptedException {
    Optional<Findings> findings =
        isReporting() && (backlog.isUnconfirmed() || isDue(lastCheck))
            ? check.poll().filter(found -> !found.at().isBefore(termStart))
            : Optional.empty();
    // An instance without a majority, or with fewer URLs, must not keep the others from reporting.
    int handicap =
        roundsWithoutMajority > 0 ? 9 : Target.values().length - channel.targets().size();
    String rank = "%d-%015d-%s".formatted(handicap, rankedAt.toEpochMilli(), id);
    Roll roll = roster.announce(id, rank);
    boolean isSenior = roll.instances().stream().allMatch(other -> rank.compareTo(other) <= 0);
    // The second round gives the previous reporter the time to notice this instance.
    boolean mayReport = isSenior && wasSenior && (roundsWithoutMajority == 0) == roll.hasMajority();
    wasSenior = isSenior;
    roundsWithoutMajority = roll.hasMajority() ? 0 : roundsWithoutMajority + 1;
    if (roll.isLocked()) {
      backlog.noteRun(clock.instant());
    }
    List<Problem> problems = reportIsolation(roll, mayReport, channel);
    if (!mayReport || !roll.hasMajority()) {
      termStart = Instant.MAX;
      return problems;
    }
    if (!isReporting()) {
      termStart = clock.instant();
      backlog = new Backlog(cluster);
      lastCheck = Instant.MIN;
    }
    return report(roster, roll, findings, channel);
  }

  private boolean isReporting() {
    return !termStart.equals(Instant.MAX);
  }

  private boolean isDue(Instant last) {
    return last.plus(CHECK_INTERVAL).isBefore(clock.instant());
  }

  /** Without a majority there is no ledger, so the instance remembers this message itself. */
  private List<Problem> reportIsolation(Roll roll, boolean mayReport, Channel channel)
      throws InterruptedException {
    boolean begins = !hasReportedIsolation && mayReport && roundsWithoutMajority > 2;
    boolean ends = hasReportedIsolation && roll.hasMajority();

    if ((!begins && !ends) || !channel.targets().contains(Target.WEBHOOK)) {
      return List.of();
    }
    String text =
        ends
            ? "Autopilot reaches a majority of the masters of cluster %s again. The instance is %s."
            : "Autopilot cannot reach a majority of the masters of cluster %s. The cluster may be"
                + " down. The instance is %s.";
    Optional<String> failure = channel.post(Alert.DEGRADED, text.formatted(cluster, name));
    hasReportedIsolation = failure.isEmpty() ? begins : ends;
    count(Target.WEBHOOK.word(), failure.isPresent());
    return failure.map(Target.WEBHOOK::failure).map(Problem::asWarning).stream().toList();
  }

  private List<Problem> report(
      Roster roster, Roll roll, Optional<Findings> findings, Channel channel)
      throws InterruptedException {
    Ledger before = roll.newest().sequence() > ledger.sequence() ? roll.newest() : ledger;
    ledger = before.equals(Ledger.NONE) ? before.withActionsUntil(clock.instant()) : before;
    findings.ifPresent(found -> {
      lastCheck = found.at();
      backlog.add(found, ledger);
      count("check", found.state() == ClusterStatus.State.UNKNOWN);
    });
    if (channel.targets().contains(Target.WEBHOOK)) {
      post(channel);
    }
    if (channel.targets().contains(Target.HEARTBEAT)
        && isDue(lastHeartbeat)
        && findings.filter(backlog::isHealthy).isPresent()) {
      lastHeartbeat = findings.orElseThrow().at();
      record(Target.HEARTBEAT, channel.requestHeartbeat());
    }
    if (!ledger.equals(before)) {
      ledger = ledger.after(before, clock.instant());
    }
    roster.store(ledger, roll.missing(ledger));
    return ledger.problems(channel.targets());
  }

  private void post(Channel channel) throws InterruptedException {
    Optional<Backlog.Notice> notice = backlog.next(ledger, clock.instant()).or(this::recovery);
    if (notice.isPresent()) {
      Optional<String> failure = channel.post(notice.get().event(), notice.get().text());
      if (failure.isEmpty()) {
        ledger = notice.get().ledger();
      }
      record(Target.WEBHOOK, failure);
    }
  }

  /** Only a delivery shows that a webhook works again. */
  private Optional<Backlog.Notice> recovery() {
    return Optional.ofNullable(ledger.failures().get(Target.WEBHOOK))
        .map(_ ->
            new Backlog.Notice(
                Alert.AUTOPILOT,
                "The alerts of cluster %s arrive again. A problem that has begun and ended in the meantime is not reported."
                    .formatted(cluster),
                ledger));
  }

  private void record(Target target, Optional<String> failure) {
    ledger = ledger.withResult(target, failure);
    count(target.word(), failure.isPresent());
  }

  /** Makes this instance the youngest if one kind of its work keeps failing. */
  private void count(String work, boolean hasFailed) {
    int count = hasFailed ? failures.getOrDefault(work, 0) + 1 : 0;
    failures.put(work, count % FAILURES);
    if (count == FAILURES) {
      rankedAt = clock.instant();
    }
  }
}
