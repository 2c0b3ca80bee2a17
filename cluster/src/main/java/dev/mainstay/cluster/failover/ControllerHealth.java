package dev.mainstay.cluster.failover;

import dev.mainstay.controller.report.Report;
import dev.mainstay.controller.report.Work;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reports a node controller that runs but does not work. A stopped service is drift of its host.
 */
final class ControllerHealth {
  /** A controller needs some seconds to start, and to notice that the API is back. */
  private static final long GRACE_SECONDS = 45;

  /** It repeats this work regularly, so a single failure means nothing. */
  private static final Set<Work> REGULAR =
      EnumSet.of(Work.PROBES, Work.LEASES, Work.ENDPOINTS, Work.NEW_ADDRESS, Work.BACK_OFF);

  private ControllerHealth() {}

  /** The problems of the controller on a master whose API server is ready. */
  static List<Problem> problems(NodeName master, ControllerReports.Controller controller) {
    if (controller.report().isEmpty()) {
      return controller.runningSeconds() < GRACE_SECONDS
          ? List.of()
          : List.of(problem(master, "runs, but has no current report"));
    }
    Report report = controller.report().get();
    Map<Work, Report.Failure> failures = new EnumMap<>(Work.class);
    report.failures().stream()
        .filter(failure ->
            failure.seconds() >= GRACE_SECONDS
                || !(REGULAR.contains(failure.work()) || failure.node().isEmpty()))
        .forEach(failure -> failures.putIfAbsent(failure.work(), failure));
    if (failures.isEmpty() && report.secondsSinceSuccess() >= 2 * GRACE_SECONDS) {
      return List.of(
          problem(
              master,
              "runs, but has not checked the nodes for " + report.secondsSinceSuccess() + " s"));
    }
    return failures.values().stream()
        .map(failure ->
            problem(
                master,
                "fails to %s%s (%d failures since its start): %s"
                    .formatted(
                        failure.work().phrase(),
                        failure.node().isEmpty() ? "" : " for " + failure.node(),
                        report.errors().getOrDefault(failure.work(), 1L),
                        failure.message())))
        .toList();
  }

  private static Problem problem(NodeName master, String what) {
    return Problem.warning(
        FailoverError.NODE_CONTROLLER_FAILING,
        master.value(),
        "the node controller " + what,
        "Fast failover needs a majority of working controllers. Read `journalctl -u"
            + " mainstay-node-failover` on this master, and fix the cause.");
  }
}
