package dev.mainstay.cluster.changes;

import dev.mainstay.cluster.causes.Outage;
import dev.mainstay.cluster.checks.pods.OutcomeError;
import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.failover.FailoverError;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.health.MissingNetwork;
import dev.mainstay.cluster.health.NodeStartup;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.cluster.status.ShowStatus;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ErrorCode;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Mutable: judges the end of an apply by the same snapshot as the status, so that no apply succeeds
 * while one of the cluster's own components is broken.
 */
final class FinalCheck {
  /** Routes, leaders and Service rules need a moment after a change. */
  static final Duration AFTER_STEPS = Duration.ofSeconds(90);

  /** The plan has already found the problem twice. */
  static final Duration WITHOUT_STEPS = Duration.ofSeconds(10);

  /** How often the wait for a healthy cluster looks for problems that waiting does not solve. */
  private static final Duration INTERVAL = Duration.ofSeconds(40);

  /**
   * These may pass by themselves. Failing backups and the user's own workloads are not included.
   */
  private static final Set<ErrorCode> FAILURES =
      Set.of(
          OutcomeError.DNS_FAILING,
          OutcomeError.NO_LEADER,
          OutcomeError.POD_NETWORK_DAMAGED,
          OutcomeError.PODS_UNREACHABLE,
          OutcomeError.SERVICE_RULES_OUTDATED,
          OutcomeError.SYSTEM_POD_FAILING,
          StatusError.COREDNS_CRASHING,
          StatusError.SERVICES_UNREACHABLE);

  private final ShowStatus status;
  private final ClusterSpec spec;
  private final Clock clock;
  private Instant lastLook;
  private Set<String> suspected = Set.of();

  FinalCheck(Hosts hosts, ClusterSpec spec, Clock clock) {
    this.status = new ShowStatus(hosts, clock);
    this.spec = spec;
    this.clock = clock;
    this.lastLook = clock.instant();
  }

  /** The user's own DNS server and service proxy are not components of the cluster. */
  private static boolean belongsToUser(ClusterSpec spec, Problem problem) {
    boolean isDns = problem.code() == OutcomeError.DNS_FAILING;
    return (isDns && !spec.network().dns().managed())
        || ((isDns || problem.code() == StatusError.SERVICES_UNREACHABLE)
            && MissingNetwork.leavesServicesToUser(spec));
  }

  /** Whether {@code problem} means that one of the cluster's own components is broken. */
  static boolean concerns(ClusterSpec spec, Problem problem) {
    return LastingProblems.DAMAGE.contains(problem.code())
        || (FAILURES.contains(problem.code()) && !belongsToUser(spec, problem));
  }

  /**
   * Throws {@link Failure.Failed} with the causes unless the components work within {@code wait}.
   */
  void await(Wait wait) throws InterruptedException {
    AtomicReference<List<Problem>> causes = new AtomicReference<>(List.of());
    wait.<Boolean>until(
            () -> {
              ShowStatus.Look look = look();
              List<Problem> broken = broken(look, clock.instant());
              if (broken.isEmpty()) {
                broken = unknown(look.facts());
              }
              causes.set(broken);
              if (broken.isEmpty()) {
                return Wait.done();
              }
              String first = ClusterHealth.line(broken.getFirst());
              return broken.stream()
                      .anyMatch(problem -> LastingProblems.DAMAGE.contains(problem.code()))
                  ? Wait.hopeless(first)
                  : Wait.pending(first);
            })
        .orThrow(_ -> LastingProblems.failure(Objects.requireNonNull(causes.get()), ""));
  }

  /** What could not be inspected is not known to work. */
  static List<Problem> unknown(ClusterFacts facts) {
    return Stream.concat(
            facts.unreachable().values().stream().map(Failure::asProblem),
            Stream.of(
                    Queries.unchecked("cluster", "the components, because the API did not respond"))
                .filter(_ -> facts.api().isEmpty()))
        .toList();
  }

  /** The problems of the node controllers, if too few of them work for a failover. */
  static List<Problem> failedControllers(ClusterSpec spec, List<Problem> problems) {
    List<Problem> failing =
        problems.stream()
            .filter(problem -> problem.code() == FailoverError.NODE_CONTROLLER_FAILING)
            .toList();
    long working = spec.masters().size() - failing.stream().map(Problem::where).distinct().count();
    return working < Quorum.of(spec.masters().size()) ? failing : List.of();
  }

  /** The root causes of the broken components. */
  static List<Problem> broken(ShowStatus.Look look, Instant now) {
    ClusterStatus status = look.status();
    // The manual promises success while the user has yet to install a network or a cloud
    // controller.
    boolean awaitsUser =
        NodeStartup.blocksPods(status.spec(), look.facts())
            || MissingNetwork.problem(status.spec(), look.facts()).isPresent();
    List<Problem> failover = failedControllers(status.spec(), status.problems());
    return status.problems().stream()
        .filter(problem ->
            problem.isError()
                ? LastingProblems.DAMAGE.contains(problem.code())
                    || (concerns(status.spec(), problem) && !awaitsUser)
                : failover.contains(problem)
                    || LastingProblems.isLastingOutage(status, problem, now)
                    || status.causes().outage(problem).filter(Outage::isOwnCrash).isPresent())
        .map(problem -> status.causes().of(problem).orElse(problem))
        .distinct()
        .toList();
  }

  /**
   * Ends the wait for a healthy cluster if it is in vain. A component may still show the error that
   * a step has just fixed, so only a problem counts that two checks in a row have found.
   */
  void refuseToWait() throws InterruptedException {
    if (clock.instant().isBefore(lastLook.plus(INTERVAL))) {
      return;
    }
    List<Problem> lasting = LastingProblems.in(look().status(), clock.instant());
    List<Problem> confirmed =
        lasting.stream().filter(problem -> suspected.contains(subject(problem))).toList();
    if (!confirmed.isEmpty()) {
      throw LastingProblems.failure(confirmed, "");
    }
    suspected = lasting.stream().map(FinalCheck::subject).collect(Collectors.toSet());
    lastLook = clock.instant();
  }

  private static String subject(Problem problem) {
    return problem.code().id() + " " + problem.where();
  }

  private ShowStatus.Look look() throws InterruptedException {
    return status.look(spec, Duration.ofSeconds(10));
  }
}
