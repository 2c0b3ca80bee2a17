package dev.mainstay.cluster.changes;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.causes.Outage;
import dev.mainstay.cluster.certificates.CertificateError;
import dev.mainstay.cluster.checks.pods.OutcomeError;
import dev.mainstay.cluster.facts.HostError;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.network.NetworkError;
import dev.mainstay.cluster.nodes.repair.NodeRepairError;
import dev.mainstay.cluster.objects.ObjectError;
import dev.mainstay.cluster.plan.PlanError;
import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.model.ErrorCode;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.ProblemSummary;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds the problems that no amount of waiting solves. If that is uncertain, a plan may wait. */
final class LastingProblems {
  /** Damage to the cluster's own components, which stays until somebody changes something. */
  static final Set<ErrorCode> DAMAGE =
      Set.of(
          ObjectError.ADMIN_ACCESS_LOST,
          ObjectError.OBJECT_DAMAGED,
          NodeRepairError.NODE_FILE_LOST,
          NodeRepairError.NODE_REGISTERED_AGAIN,
          NodeRepairError.NODE_WAS_RESET,
          CertificateError.CA_FILE_LOST,
          CertificateError.CERTIFICATE_FILE_DAMAGED,
          CertificateError.MASTER_KEYS_DIFFER,
          NetworkError.DNS_SCALED_TO_ZERO,
          OutcomeError.FILE_SYSTEM_READ_ONLY);

  private static final Set<ErrorCode> DISK_PROBLEMS =
      Set.of(HostError.DISK_FULL, HostError.ETCD_DATA_CORRUPT, HostError.ETCD_DATA_LOST);

  private static final Set<ErrorCode> CRASHES =
      Set.of(StatusError.COREDNS_CRASHING, OutcomeError.SYSTEM_POD_FAILING);

  /**
   * After an outage, a component can stay in its back-off for minutes, with an error that no longer
   * applies.
   */
  private static final Pattern CONFIGURATION =
      Pattern.compile(
          "(?i)unknown (flag|directive|field)|not defined|invalid"
              + " (argument|value|configuration)|unmarshal|\\b(pars|decod)(e|ing)\\b|Loop"
              + " |freelist|is forbidden: User|pull policy of Never|Back-off pulling|Insufficient"
              + " |were unschedulable|node affinity");

  private LastingProblems() {}

  /** Throws what the final verification would throw after its timeout, but with the causes. */
  static void refuseToWait(ClusterStatus status, Instant now) {
    List<Problem> lasting = in(status, now);
    if (!lasting.isEmpty()) {
      throw failure(lasting, "Nothing was changed. ");
    }
  }

  static List<Problem> in(ClusterStatus status, Instant now) {
    return status.problems().stream()
        .filter(problem -> problem.isError() && status.causes().of(problem).isEmpty())
        .filter(problem ->
            DAMAGE.contains(problem.code())
                || DISK_PROBLEMS.contains(problem.code())
                || (CRASHES.contains(problem.code())
                    && CONFIGURATION.matcher(problem.what()).find())
                || isLastingOutage(status, problem, now))
        .toList();
  }

  static boolean isLastingOutage(ClusterStatus status, Problem problem, Instant now) {
    return status.causes().outage(problem).filter(outage -> lasts(outage, now)).isPresent();
  }

  /** {@code effect} starts the advice. */
  static Failure failure(List<Problem> problems, String effect) {
    return new Failure.Failed(
        PlanError.CLUSTER_VERIFICATION_FAILED,
        Message.of(
            "the cluster has problems that an apply cannot repair\n%s",
            ProblemSummary.report(problems)),
        Message.of("%sFollow the advice above. Run %s for details.", effect, mainstay("status")));
  }

  private static boolean lasts(Outage outage, Instant now) {
    boolean isOld = outage.since().filter(now.minus(VerifyCluster.LIMIT)::isAfter).isPresent();
    return switch (outage.kind()) {
      case FROZEN, PORT_BLOCKED -> true;
      case OUT_OF_MEMORY -> isOld;
      case EXITED, KILLED, NOT_STARTED ->
          outage.logLine().filter(CONFIGURATION.asPredicate()).isPresent();
      case NO_LEADER -> !outage.detail().isEmpty() && isOld;
      case NOT_READY, UNKNOWN, STOPPED, NO_MANIFEST -> false;
    };
  }
}
