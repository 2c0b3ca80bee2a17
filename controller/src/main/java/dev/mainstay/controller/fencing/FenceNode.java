package dev.mainstay.controller.fencing;

import dev.mainstay.controller.api.ApiException;
import dev.mainstay.controller.api.Kubernetes;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.host.Host;
import dev.mainstay.controller.host.Peer;
import dev.mainstay.controller.host.Settings;
import dev.mainstay.controller.report.Fencing;
import dev.mainstay.controller.verdict.Detector;
import dev.mainstay.controller.verdict.Events;
import dev.mainstay.controller.verdict.NodeRecord;
import dev.mainstay.controller.verdict.Shutdowns;
import dev.mainstay.controller.verdict.Sight;
import dev.mainstay.controller.verdict.State;
import dev.mainstay.controller.verdict.Taints;
import dev.mainstay.controller.workloads.PodRules;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Mutable: runs the user's fence script for a dead node.
 *
 * <pre>
 * 1. Do nothing if the failure has an explanation, or if fencing would free no pod.
 * 2. Take a place in the budget. The same write excludes the other masters.
 * 3. Check once more that the node has given no sign of life, and that the attempt still holds.
 * 4. Run the script, and record its result on the Lease.
 * </pre>
 */
public final class FenceNode {
  /** An attempt that lasts longer has lost its master. The script has 65 seconds. */
  public static final long ATTEMPT_MILLIS = 90_000;

  /** The last check must be this recent when the script starts. */
  private static final long FRESH_MILLIS = 5000;

  /**
   * Autopilot may replace a node before {@code evictAfter}, so this does not depend on that key.
   */
  private static final long SILENT_MILLIS = 15_000;

  private final Kubernetes api;
  private final Host host;
  private final Settings settings;
  private String foreignAttempt = "";
  private long foreignAttemptSince;

  /**
   * A node that the masters agree on.
   *
   * @param renewal the last one that they have seen
   * @param deadline the uptime after which the script must not start
   */
  public record Target(Peer node, String renewal, long deadline, boolean hasVolumes) {}

  public FenceNode(Kubernetes api, Host host, Settings settings) {
    this.api = api;
    this.host = host;
    this.settings = settings;
  }

  /**
   * Fences a node that autopilot replaces. Its evidence is the long absence, so this needs no
   * verdict. All other conditions apply.
   *
   * @param hasVolumes whether fencing lets Mainstay discard or restore local volumes
   */
  public Fencing beforeReplacement(String name, String renewal, long deadline, boolean hasVolumes) {
    Sight sight = new Detector(host, settings, Set.of()).observe();
    Peer node = sight.peers().get(name);
    // After a reload of the firewall, only the probe knows that the node responds.
    return node == null || node.isUp()
        ? Fencing.RESPONDS
        : run(new Target(node, renewal, deadline, hasVolumes), sight, Fencing.WAITING);
  }

  /**
   * Returns {@link Fencing#WAITING} if the caller should try again soon.
   *
   * @param previous the result of the previous call for this verdict
   */
  public Fencing run(Target target, Sight sight, Fencing previous) {
    Fencing result =
        obstacle(target, sight)
            .orElseGet(() -> ApiException.retryConflicts(() -> withinBudget(target)));
    if (result.isWithheld() && result != previous) {
      read(target)
          .ifPresent(node ->
              new Events(api, host)
                  .warning(
                      node,
                      "FencingWithheld",
                      "The node is not fenced, because "
                          + result.reason()
                          + ". Its stateful pods do not move."));
    }
    return result;
  }

  private Optional<Fencing> obstacle(Target target, Sight sight) {
    if (settings.maxFenced() == 0) {
      return Optional.of(Fencing.NO_SCRIPT);
    }
    String name = settings.nodeName(target.node().name());
    Optional<Node> node = api.node(name);
    if (node.isEmpty()) {
      return Optional.of(Fencing.NOTHING_TO_FREE);
    }
    return explanation(target)
        .or(() -> when(Shutdowns.isAnnounced(node.get()), Fencing.SHUT_DOWN))
        .or(() ->
            when(
                !target.hasVolumes()
                    && api.pods(name).stream()
                        .noneMatch(pod -> PodRules.isFreedByFencing(pod, api)),
                Fencing.NOTHING_TO_FREE))
        .or(() -> when(node.get().spec().unschedulable(), Fencing.CORDONED))
        .or(() -> when(isZoneDown(node.get(), sight), Fencing.ZONE_DOWN));
  }

  /** Why the node is not simply dead, according to its Lease and the kernel. */
  private Optional<Fencing> explanation(Target target) {
    NodeRecord node = read(target).orElse(null);
    if (node == null) {
      return Optional.of(Fencing.RESPONDS);
    }
    return when(node.hasCurrentVerdict() && node.state() == State.FENCED, Fencing.DONE)
        .or(() ->
            when(node.hasCurrentVerdict() && node.state() == State.SHUTDOWN, Fencing.SHUT_DOWN))
        .or(() -> when(node.hasMoved(), Fencing.NEW_ADDRESS))
        .or(() -> when(node.heldSeconds(host.now()) > 0, Fencing.SUSPENDED))
        .or(() ->
            when(
                host.packetAges().getOrDefault(target.node().address(), Long.MAX_VALUE)
                    < SILENT_MILLIS,
                Fencing.RESPONDS));
  }

  /** Empty if the node has renewed its Lease, or has none. */
  private Optional<NodeRecord> read(Target target) {
    return NodeRecord.read(api, settings.nodeName(target.node().name()))
        .filter(node -> node.renewal().equals(target.renewal()));
  }

  /** A zone with a single node cannot be told from that node. */
  private boolean isZoneDown(Node node, Sight sight) {
    String zone = node.metadata().label(Node.ZONE);
    if (zone.isEmpty() || sight.silent().size() < 2) {
      return false;
    }
    List<String> members =
        api.nodes().stream()
            .filter(other -> other.metadata().label(Node.ZONE).equals(zone))
            .flatMap(other -> settings.shortName(other.metadata().name()).stream())
            .filter(name -> sight.peers().containsKey(name) || name.equals(settings.node()))
            .toList();
    return members.size() > 1 && sight.silent().keySet().containsAll(members);
  }

  private Fencing withinBudget(Target target) {
    String name = target.node().name();
    Budget budget = new Budget(api.fencing());
    if (isRunningElsewhere(budget.attempt())) {
      return Fencing.WAITING;
    }
    if (host.uptime() > target.deadline()) {
      return Fencing.TOO_LATE;
    }
    if (budget.pausedBy().isPresent()) {
      return Fencing.PAUSED;
    }
    if (!budget.nodes().containsKey(name) && budget.nodes().size() >= settings.maxFenced()) {
      return Fencing.OVER_BUDGET;
    }
    String attempt = settings.node() + " " + name + " " + host.now();
    api.change(
        budget.stored(), Map.of(Budget.ATTEMPT, attempt, Budget.NODE + name, target.renewal()));
    Map<String, String> end =
        new HashMap<>(
            Map.of(Budget.ATTEMPT, "", Budget.NODE + name, budget.nodes().getOrDefault(name, "")));
    try {
      long checked = host.uptime();
      Budget current = new Budget(api.fencing());
      Optional<Fencing> change =
          when(!current.attempt().equals(attempt), Fencing.WAITING)
              .or(() -> when(current.pausedBy().isPresent(), Fencing.PAUSED))
              .or(() -> explanation(target));
      if (change.filter(Fencing.DONE::equals).isPresent()) {
        end.remove(Budget.NODE + name);
      }
      if (change.isPresent() || host.uptime() - checked > FRESH_MILLIS) {
        return change.orElse(Fencing.WAITING);
      }
      end.remove(Budget.NODE + name);
      return record(target, host.runFenceScript(target.node()));
    } finally {
      ApiException.retryConflicts(() -> {
        Budget last = new Budget(api.fencing());
        return last.attempt().equals(attempt) ? api.change(last.stored(), end) : last.stored();
      });
    }
  }

  /** The masters' clocks may differ, so each master measures the time itself. */
  private boolean isRunningElsewhere(String attempt) {
    if (!attempt.equals(foreignAttempt)) {
      foreignAttempt = attempt;
      foreignAttemptSince = host.uptime();
    }
    return !attempt.isEmpty() && host.uptime() - foreignAttemptSince < ATTEMPT_MILLIS;
  }

  private Fencing record(Target target, int status) {
    State state = status == 0 ? State.FENCED : State.FENCE_FAILED;
    NodeRecord node =
        ApiException.retryConflicts(() ->
                read(target)
                    .map(found ->
                        found.hasCurrentVerdict() && found.state() == State.FENCED
                            ? found
                            : found.change(
                                api, state, Map.of(NodeRecord.VERDICT, target.renewal()))))
            .orElse(null);
    if (node == null) {
      host.log(
          settings.nodeName(target.node().name())
              + ": The fence script exited with status "
              + status
              + ", but the node renewed its lease meanwhile.");
      return Fencing.RESPONDS;
    }
    new Taints(api, host::now).update(node.nodeName());
    Events events = new Events(api, host);
    if (status == 0) {
      events.warning(
          node,
          "NodeFenced",
          "The fence script on "
              + settings.node()
              + " confirmed that the machine is off. Its stateful pods can move.");
    } else {
      events.warning(
          node,
          "FencingFailed",
          "The fence script exited with status %d, so stateful pods do not move. Read /var/lib/mainstay/log/fence.log on %s."
              .formatted(status, settings.node()));
    }
    return node.state() == State.FENCED ? Fencing.DONE : Fencing.FAILED;
  }

  private static Optional<Fencing> when(boolean condition, Fencing result) {
    return condition ? Optional.of(result) : Optional.empty();
  }
}
