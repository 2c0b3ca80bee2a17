package dev.mainstay.controller;

import dev.mainstay.controller.api.ApiException;
import dev.mainstay.controller.api.Kubernetes;
import dev.mainstay.controller.host.Host;
import dev.mainstay.controller.report.NodeReport;
import dev.mainstay.controller.report.Work;
import dev.mainstay.controller.verdict.Ballot;
import dev.mainstay.controller.verdict.Detector;
import dev.mainstay.controller.verdict.NodeRecord;
import dev.mainstay.controller.verdict.Sight;
import dev.mainstay.controller.verdict.State;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Mutable: follows one node from a suspicion to its return. Each run reads the Lease, takes one
 * step of the protocol, and starts the consequences that are due. Only one run is active at a time.
 */
final class Review {
  private final Context context;
  private final Kubernetes api;
  private final Host host;
  private final String name;
  private final Consequences consequences;

  /** The renewal that this master has seen while it suspected the node. */
  private volatile @Nullable String lastRenewal;

  private boolean isRenewing;
  private long quietSince;
  private volatile State state = State.NONE;
  private volatile long due;
  private volatile boolean wasSuspected;
  private volatile boolean isOver;

  Review(Context context, String name) {
    this.context = context;
    this.api = context.api();
    this.host = context.host();
    this.name = name;
    this.consequences = new Consequences(context, name);
    this.due = host.uptime();
  }

  /** The uptime of the next run. A vote is cast and withdrawn immediately. */
  long due(Sight sight) {
    return sight.suspicion(name).isPresent() == wasSuspected ? due : Math.min(due, host.uptime());
  }

  /** Whether nothing is left to do until the node is suspected again. */
  boolean isOver() {
    return isOver && consequences.areIdle();
  }

  NodeReport.Progress progress() {
    return consequences.progress(state);
  }

  void run() {
    long start = host.uptime();
    wasSuspected = context.sight().get().suspicion(name).isPresent();
    isOver = false;
    if (!context
        .failures()
        .attempt(Work.VOTE, name, () -> due = start + ApiException.retryConflicts(this::step))) {
      quietSince = host.uptime();
      due = Math.max(start + 1000, quietSince + 100);
    }
  }

  /** Returns the milliseconds until the next run. */
  private long step() {
    long start = host.uptime();
    NodeRecord record = NodeRecord.read(api, context.settings().nodeName(name)).orElse(null);
    Sight sight = context.sight().get();
    if (record == null) {
      // A node that returns to a new Lease may still have the taints.
      isOver = !sight.peers().containsKey(name) || (!consequences.haveTainted() && !wasSuspected);
      state = State.NONE;
      lastRenewal = null;
      consequences.forgetVerdict();
      return Detector.INTERVAL_MILLIS;
    }
    long untilOverdue =
        sight
            .suspicion(name)
            .map(silence -> silence.since() + context.settings().evictAfterMillis() - start)
            .orElse(Long.MAX_VALUE);
    Ballot.Action action = ballot(record, sight, start, untilOverdue <= 0).action();
    record = cast(action, record);
    state = record.state();
    boolean areSettled = consequences.start(record, action, sight);
    if (untilOverdue != Long.MAX_VALUE) {
      // Work that keeps failing must not flood the API.
      boolean isUrgent = !areSettled && start - quietSince < 10_000;
      return Math.min(
          isUrgent ? 500 : Detector.INTERVAL_MILLIS,
          untilOverdue > 0 ? untilOverdue + 20 : Long.MAX_VALUE);
    }
    if (state == State.RETURNED && areSettled && record.recentReturns(host.now()).isEmpty()) {
      state =
          record
              .change(api, State.NONE, Map.of(NodeRecord.VERDICT, "", NodeRecord.RETURNS, ""))
              .state();
    }
    isOver = state == State.NONE && areSettled;
    return state == State.RETURNED && areSettled ? 30_000 : 2000;
  }

  private Ballot ballot(NodeRecord record, Sight sight, long readAt, boolean isOverdue) {
    boolean isSuspected = sight.suspicion(name).isPresent();
    String previous = lastRenewal;
    if (!record.renewal().equals(previous)) {
      isRenewing = previous != null;
      quietSince = host.uptime();
    }
    lastRenewal = isSuspected ? record.renewal() : null;
    String self = context.settings().node();
    return new Ballot(
        record.state(),
        !record.verdict().equals(record.renewal()),
        isSuspected,
        record.hasVoteOf(self),
        (int)
            sight.masters().stream()
                .filter(master -> !master.equals(self) && record.hasVoteOf(master))
                .count(),
        sight.masters().size(),
        isRenewing || record.recentReturns(host.now()).size() >= 2,
        readAt - quietSince,
        isOverdue);
  }

  private NodeRecord cast(Ballot.Action action, NodeRecord record) {
    String vote = NodeRecord.vote(context.settings().node());
    return switch (action) {
      case VOTE -> record.change(api, record.state(), Map.of(vote, record.renewal()));
      case WITHDRAW -> record.change(api, record.state(), Map.of(vote, ""));
      case PRONOUNCE -> {
        NodeRecord dead =
            record.change(
                api,
                State.DEAD,
                Map.of(vote, record.renewal(), NodeRecord.VERDICT, record.renewal()));
        context.verdicts().incrementAndGet();
        yield dead;
      }
      case REVERT -> {
        Instant now = host.now();
        String returns =
            Stream.concat(
                    Stream.of(now.getEpochSecond()), record.recentReturns(now).stream().limit(1))
                .map(String::valueOf)
                .collect(Collectors.joining(" "));
        // A restore of etcd can bring back a verdict that was already reverted.
        consequences.forgetVerdict();
        yield record.change(api, State.RETURNED, Map.of(NodeRecord.RETURNS, returns));
      }
      case NONE, ISOLATE, EVACUATE -> record;
    };
  }
}
