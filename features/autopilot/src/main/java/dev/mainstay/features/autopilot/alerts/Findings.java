package dev.mainstay.features.autopilot.alerts;

import dev.mainstay.cluster.causes.Causes;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.logbook.Entry;
import dev.mainstay.cluster.remote.QueryError;
import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.model.Problem;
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
 * @param history autopilot's actions, oldest first
 */
public record Findings(
    Instant at,
    ClusterStatus.State state,
    List<Alert> alerts,
    Set<String> present,
    boolean isConclusive,
    Map<String, Boolean> reachable,
    List<Entry> history) {

  /** {@code own} has the alerts of autopilot's decisions, and is empty while they are unknown. */
  public static Findings of(
      Instant at, ClusterStatus status, Optional<List<Problem>> own, List<Entry> history) {
    Causes causes = status.causes();
    Map<String, Alert> alerts = new LinkedHashMap<>();
    Set<String> present = new HashSet<>();
    causes
        .group(status.problems())
        .forEach((root, consequences) -> {
          boolean isError = root.isError() || consequences.stream().anyMatch(Problem::isError);
          // A webhook that receives an alert about alerts already works.
          if (!(root.code() instanceof AlertError)) {
            add(alerts, Alert.of(root, causes.outage(root), isError, Alert.DEGRADED));
          }
          consequences.forEach(
              one -> present.add(Alert.of(one, causes.outage(one), false, Alert.DEGRADED).key()));
        });
    own.orElse(List.of())
        .forEach(
            one -> add(alerts, Alert.of(one, Optional.empty(), one.isError(), Alert.AUTOPILOT)));
    present.addAll(alerts.keySet());
    return new Findings(
        at,
        status.state(),
        List.copyOf(alerts.values()),
        present,
        own.isPresent() && isComplete(status),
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
        Map.of(),
        List.of());
  }

  private static void add(Map<String, Alert> alerts, Alert alert) {
    alerts.merge(
        alert.key(), alert, (first, next) -> next.isError() && !first.isError() ? next : first);
  }

  private static boolean isComplete(ClusterStatus status) {
    return (status.state() == ClusterStatus.State.HEALTHY
            || status.state() == ClusterStatus.State.DEGRADED)
        && status.problems().stream()
            .map(Problem::code)
            .noneMatch(
                code -> code == QueryError.OBSERVATION_FAILED || StatusError.isInconclusive(code));
  }

  /** An unreachable node hides its own problems, and those of its volumes and pods. */
  boolean showsEndOf(Alert alert) {
    return isConclusive
        && !present.contains(alert.key())
        && (!reachable.containsValue(false)
            || reachable.getOrDefault(alert.where().split(" ", 2)[0], false));
  }
}
