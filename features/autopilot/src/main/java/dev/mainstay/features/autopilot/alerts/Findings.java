package dev.mainstay.features.autopilot.alerts;

import dev.mainstay.cluster.causes.Causes;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.logbook.Entry;
import dev.mainstay.cluster.logbook.LogbookError;
import dev.mainstay.cluster.remote.QueryError;
import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.features.servers.ServerError;
import dev.mainstay.model.ErrorCode;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.SshError;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One check of a cluster.
 *
 * @param at when the check began
 * @param alerts one for each root cause
 * @param present the keys of all problems, including those that another one explains
 * @param isConclusive whether a problem that is missing may have ended. It has not if its check has
 *     failed
 * @param hasAllObstacles the same for the problems that keep autopilot from acting
 * @param history autopilot's actions, oldest first
 */
public record Findings(
    Instant at,
    ClusterStatus.State state,
    List<Alert> alerts,
    Set<String> present,
    boolean isConclusive,
    boolean hasAllObstacles,
    Map<String, Boolean> reachable,
    List<Entry> history) {

  /** The problems that keep autopilot from acting. It looks for some only if it has no others. */
  public record Obstacles(List<Problem> problems, boolean isComplete) {}

  public static Findings of(Instant at, ClusterStatus status, Obstacles own, List<Entry> history) {
    Causes causes = status.causes();
    Map<String, Alert> alerts = new LinkedHashMap<>();
    Set<String> present = new HashSet<>();
    causes
        .group(status.problems())
        .forEach((root, consequences) -> {
          boolean isError = root.isError() || consequences.stream().anyMatch(Problem::isError);
          // A webhook that receives an alert about alerts already works.
          if (!(root.code() instanceof AlertError) && !root.code().isRoutine()) {
            add(alerts, Alert.of(root, causes.outage(root), isError, Alert.DEGRADED));
          }
          consequences.forEach(
              one -> present.add(Alert.of(one, causes.outage(one), false, Alert.DEGRADED).key()));
        });
    own.problems()
        .forEach(
            one -> add(alerts, Alert.of(one, Optional.empty(), one.isError(), Alert.AUTOPILOT)));
    present.addAll(alerts.keySet());
    return new Findings(
        at,
        status.state(),
        List.copyOf(alerts.values()),
        present,
        isComplete(status),
        own.isComplete(),
        status.nodes().stream()
            .collect(
                Collectors.toMap(
                    ClusterStatus.NodeStatus::name, ClusterStatus.NodeStatus::reachable)),
        history);
  }

  /** A check that {@code problem} has prevented. */
  public static Findings failed(Instant at, Problem problem) {
    Alert alert = Alert.of(problem, Optional.empty(), true, Alert.DEGRADED);
    return new Findings(
        at,
        ClusterStatus.State.UNKNOWN,
        List.of(alert),
        Set.of(alert.key()),
        false,
        false,
        Map.of(),
        List.of());
  }

  private static void add(Map<String, Alert> alerts, Alert alert) {
    alerts.merge(
        alert.key(), alert, (first, next) -> next.isError() && !first.isError() ? next : first);
  }

  private static boolean isComplete(ClusterStatus status) {
    return isUp(status.state()) && status.problems().stream().noneMatch(Findings::isFailedQuery);
  }

  static boolean isUp(ClusterStatus.State state) {
    return state == ClusterStatus.State.HEALTHY || state == ClusterStatus.State.DEGRADED;
  }

  private static boolean isFailedQuery(Problem problem) {
    ErrorCode code = problem.code();
    return code == QueryError.OBSERVATION_FAILED
        || code == ServerError.SERVERS_UNKNOWN
        || code == LogbookError.AUTOPILOT_LOGBOOK_UNAVAILABLE
        || (code instanceof SshError && !problem.isError())
        || StatusError.isInconclusive(code);
  }

  /** An unreachable node hides its own problems, and those of its volumes and pods. */
  boolean showsEndOf(Alert alert) {
    return isConclusive
        && (hasAllObstacles || !alert.event().equals(Alert.AUTOPILOT))
        && !present.contains(alert.key())
        && (!reachable.containsValue(false)
            || reachable.getOrDefault(alert.where().split(" ", 2)[0], false));
  }
}
