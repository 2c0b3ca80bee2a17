package dev.mainstay.controller;

import static java.util.Objects.requireNonNull;

import dev.mainstay.controller.api.ApiException;
import dev.mainstay.controller.api.Kubernetes;
import dev.mainstay.controller.fencing.FenceNode;
import dev.mainstay.controller.host.Host;
import dev.mainstay.controller.host.Peer;
import dev.mainstay.controller.report.Fencing;
import dev.mainstay.controller.report.NodeReport;
import dev.mainstay.controller.report.NodeReport.Eviction;
import dev.mainstay.controller.report.Work;
import dev.mainstay.controller.verdict.Ballot;
import dev.mainstay.controller.verdict.Events;
import dev.mainstay.controller.verdict.NodeRecord;
import dev.mainstay.controller.verdict.Shutdowns;
import dev.mainstay.controller.verdict.Sight;
import dev.mainstay.controller.verdict.State;
import dev.mainstay.controller.verdict.Taints;
import dev.mainstay.controller.workloads.EvictPods;
import dev.mainstay.controller.workloads.LeaveServices;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Mutable: what one master does about the state of one node. Every master does everything, so any
 * of them may fail. Each kind of work is a job of its own, because an admission webhook for one
 * kind of object may have run on the dead node.
 */
final class Consequences {
  /** A later attempt could hit a machine that is being repaired, or that is slow to reboot. */
  private static final long FENCING_WINDOW_MILLIS = 300_000;

  /** A person may end a pause or acknowledge a node at any time. */
  private static final long RECHECK_MILLIS = 15_000;

  private static final long RETRY_MILLIS = 60_000;

  private static final Set<Work> OF_A_VERDICT =
      EnumSet.of(Work.SERVICES, Work.EVICTION, Work.FENCING, Work.EVENTS);

  private record Job(Work work, String node) {}

  private final Context context;
  private final Kubernetes api;
  private final Host host;
  private final String name;

  /** For which verdict and state each kind of work has succeeded. */
  private final Map<Work, String> finished = new ConcurrentHashMap<>();

  private volatile String verdict = "";
  private volatile boolean haveTainted;
  private volatile Eviction eviction = Eviction.WAITING;
  private volatile Fencing fencing = Fencing.WAITING;
  private volatile long nextFencing = Long.MIN_VALUE;

  Consequences(Context context, String name) {
    this.context = context;
    this.api = context.api();
    this.host = context.host();
    this.name = name;
  }

  /** Starts what {@code record} and {@code action} call for. Returns whether all of it is done. */
  boolean start(NodeRecord record, Ballot.Action action, Sight sight) {
    State state = record.state();
    String current = state.isVerdict() ? record.verdict() : "";
    if (!current.equals(verdict)) {
      forgetVerdict();
      verdict = current;
    }
    boolean isDone = true;
    if (action == Ballot.Action.PRONOUNCE
        || action == Ballot.Action.ISOLATE
        || action == Ballot.Action.EVACUATE) {
      // The Event comes second, so that it is true.
      isDone =
          once(Work.SERVICES, current, () -> leaveServices(record, sight))
              && once(Work.EVENTS, current, () -> announce(record));
    }
    haveTainted |= state != State.NONE;
    if (haveTainted) {
      isDone &= once(Work.TAINTS, record.verdict() + state, () -> updateNode(record));
    }
    if (state == State.RETURNED) {
      isDone &= once(Work.EVENTS, record.verdict() + state, () -> announce(record));
    }
    if (action == Ballot.Action.EVACUATE) {
      evict(record, sight);
      fence(record, sight);
    }
    return isDone;
  }

  /** Makes all work due again. */
  void forgetVerdict() {
    finished.clear();
    verdict = "";
    eviction = Eviction.WAITING;
    fencing = Fencing.WAITING;
    nextFencing = Long.MIN_VALUE;
    context.failures().forget(name, OF_A_VERDICT);
  }

  /** Whether the Node may have, or has had, the taints of a verdict. */
  boolean haveTainted() {
    return haveTainted;
  }

  boolean areIdle() {
    return Stream.of(Work.values())
        .noneMatch(work -> context.jobs().isRunning(new Job(work, name)));
  }

  NodeReport.Progress progress(State state) {
    return new NodeReport.Progress(
        state.word(),
        state.isVerdict() && verdict.equals(finished.get(Work.SERVICES)),
        state.isVerdict() && verdict.equals(finished.get(Work.EVICTION)) ? Eviction.DONE : eviction,
        state == State.FENCED
            ? Fencing.DONE
            : context.settings().maxFenced() == 0 ? Fencing.NO_SCRIPT : fencing);
  }

  /**
   * Starts {@code action} unless it has succeeded for {@code subject}, and returns whether it has.
   */
  private boolean once(Work work, String subject, Runnable action) {
    if (!subject.equals(finished.get(work))) {
      context
          .jobs()
          .start(
              new Job(work, name),
              () -> {
                if (context.failures().attempt(work, name, action)) {
                  finished.put(work, subject);
                }
              });
    }
    return subject.equals(finished.get(work));
  }

  private void leaveServices(NodeRecord record, Sight sight) {
    boolean isMaster = sight.masters().contains(name);
    LeaveServices services = new LeaveServices(api, host, context.jobs());
    List<Runnable> parts = new ArrayList<>();
    List<String> acting =
        sight.masters().stream()
            .filter(master -> !sight.silent().containsKey(master))
            .sorted()
            .toList();
    double start = acting.indexOf(context.settings().node()) / (double) Math.max(1, acting.size());
    parts.add(() -> services.run(record.nodeName(), unreachable(sight), isMaster, start));
    if (isMaster) {
      parts.add(() -> services.removeApiServer(peer(sight).address()));
    }
    context.jobs().each(parts, Runnable::run);
  }

  private void announce(NodeRecord record) {
    Events events = new Events(api, host);
    if (record.state() == State.RETURNED) {
      events.normal(
          record, "NodeReturned", "The node has renewed its lease, so the verdict is reverted.");
    } else {
      events.warning(
          record,
          "NodeDeclaredDead",
          "A majority of the masters cannot reach the node. Its pods leave their Services.");
    }
  }

  private void updateNode(NodeRecord record) {
    if (record.state() == State.DEAD
        && api.node(record.nodeName()).filter(Shutdowns::isAnnounced).isPresent()) {
      ApiException.retryConflicts(() ->
          NodeRecord.read(api, record.nodeName())
              .filter(now -> now.hasCurrentVerdict() && now.state() == State.DEAD)
              .map(now -> now.change(api, State.SHUTDOWN, Map.of())));
    }
    new Taints(api, host::now).update(record.nodeName());
  }

  private void evict(NodeRecord record, Sight sight) {
    boolean isAllowed = sight.silent().size() <= EvictPods.budget(sight.nodes());
    eviction = isAllowed ? Eviction.WAITING : Eviction.OVER_BUDGET;
    if (isAllowed) {
      once(
          Work.EVICTION,
          record.verdict(),
          () ->
              new EvictPods(api, host, context.jobs(), context.settings())
                  .run(record, unreachable(sight)));
    }
  }

  private void fence(NodeRecord record, Sight sight) {
    if (context.settings().maxFenced() == 0
        || record.state() == State.FENCED
        || host.uptime() < nextFencing) {
      return;
    }
    // A node whose kubelet failed long ago may be silent only because a person is rebooting it.
    long failedAt =
        Math.min(
            sight.suspicion(name).orElseThrow().since(),
            host.uptime() - context.rollCall().absentMillis(name));
    FenceNode.Target target =
        new FenceNode.Target(
            peer(sight),
            record.renewal(),
            failedAt + context.settings().evictAfterMillis() + FENCING_WINDOW_MILLIS,
            false);
    // The reason that held in the window is more useful than the end of the window.
    if (host.uptime() <= target.deadline()
        || (fencing != Fencing.FAILED && !fencing.isWithheld())) {
      // All nodes share one job, so that they are fenced one at a time.
      context
          .jobs()
          .start(
              new Job(Work.FENCING, ""),
              () ->
                  context.failures().attempt(Work.FENCING, name, () -> tryFencing(target, sight)));
    }
  }

  private void tryFencing(FenceNode.Target target, Sight sight) {
    nextFencing = host.uptime() + RECHECK_MILLIS;
    Fencing result = context.fence().run(target, sight, fencing);
    if (target.renewal().equals(verdict)) {
      fencing = result;
      if (result == Fencing.WAITING) {
        nextFencing = host.uptime();
      } else if (result == Fencing.FAILED || host.uptime() > target.deadline()) {
        nextFencing = host.uptime() + RETRY_MILLIS;
      }
    }
  }

  private Peer peer(Sight sight) {
    return requireNonNull(sight.peers().get(name));
  }

  private Set<String> unreachable(Sight sight) {
    return sight.silent().keySet().stream()
        .map(context.settings()::nodeName)
        .collect(Collectors.toSet());
  }
}
