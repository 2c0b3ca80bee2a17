package dev.mainstay.cluster.nodes.drain;

import dev.mainstay.cluster.plan.PlanError;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.ControlPlane;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;

/**
 * Mutable: keeps replicated workloads available during the drains of one run, even without a
 * PodDisruptionBudget. A plain drain evicts all pods in parallel. The previous drain may have moved
 * all replicas to this node, and a parallel drain may be evicting the others.
 *
 * <pre>
 * 1. Admit a drain once each replicated workload on its node has a ready pod on a node that is not
 *    being drained. If all ready pods are on this node, evict one of them ahead. Refuse the drain
 *    if this run is the reason why the other pods are not ready. A database loses the instances of
 *    only one node at a time.
 * 2. The caller drains the node, and releases it if it returns to service.
 * 3. Wait until each workload has as many ready pods as before. The caller then finishes the drain.
 * </pre>
 *
 * <p>Each wait has a timeout. It does not run while a node that had pods of the workload is
 * temporarily drained, because that node may be the only place for them. In step 1, it also does
 * not run until other drains of the same database {@linkplain #finish finish}. Step 3 must not have
 * that rule, or two removals would wait for each other. An admitted drain waits for no other drain
 * until it is released, so there is no deadlock.
 */
final class KeepServing {
  /** The scheduler retries an unschedulable pod within 10 s of a change. */
  private static final int SETTLED_ROUNDS = 15;

  /**
   * The drain of one node.
   *
   * @param node its full name
   * @param isTemporary whether the node returns to service in this run
   * @param timeout the limit of each wait
   */
  record Drain(String node, boolean isTemporary, Duration timeout) {}

  private final RemoteScripts remote;
  private final ControlPlane controlPlane;
  private final Duration pause;

  /** The admitted drains, each with the workloads that had a ready pod on its node. */
  private final Map<Drain, Set<String>> admitted = new ConcurrentHashMap<>();

  /** The admitted drains that have not finished, each with the databases on its node. */
  private final Map<Drain, Set<String>> unfinished = new ConcurrentHashMap<>();

  /** The most ready pods that each workload has had before a drain of this run. */
  private final Map<String, Integer> mostReady = new ConcurrentHashMap<>();

  /** Whether a drain or the work on its node has failed, so that its pods may not return. */
  private volatile boolean hasFailed;

  private final ReentrantLock observing = new ReentrantLock();
  private List<Replicas> observed = List.of();
  private long observedAt = System.nanoTime();

  /** {@code pause} is the time between two observations of a wait. */
  KeepServing(RemoteScripts remote, ControlPlane controlPlane, Duration pause) {
    this.remote = remote;
    this.controlPlane = controlPlane;
    this.pause = pause;
  }

  /**
   * Waits until the node can be drained without interrupting a workload, and may cordon it for
   * that. A wait in vain is only a warning if the pods can run nowhere else, or if the other
   * replicas were not ready before this run either.
   *
   * @return how many pods were ready, for each workload that had one on the node
   * @throws Failure.Failed if pods that this run has evicted do not become ready again
   */
  Map<String, Integer> admit(Drain drain, Progress progress) throws InterruptedException {
    Admission admission = new Admission(drain);
    return await(
        progress,
        () -> {
          List<Replicas> atRisk = admitOrEvictAhead(admission);
          return atRisk.isEmpty() || admitAfterTimeout(admission, atRisk, progress)
              ? Wait.done(admission.readyBefore)
              : Wait.pending(names(atRisk));
        });
  }

  /** Mutable: a drain that waits to be admitted. */
  private final class Admission {
    final Drain drain;
    final Countdown countdown;
    final Map<String, Integer> readyBefore = new HashMap<>();

    /** The databases with an instance on its node, even if that is not ready. */
    final Set<String> databases = new HashSet<>();

    /** The workloads for which it has already evicted ahead. */
    final Set<String> handled = new HashSet<>();

    Admission(Drain drain) {
      this.drain = drain;
      this.countdown = new Countdown(drain.timeout());
    }

    boolean sharesDatabaseWithUnfinishedDrain() {
      return unfinished.values().stream().flatMap(Set::stream).anyMatch(databases::contains);
    }

    void grant() {
      admitted.put(drain, Set.copyOf(readyBefore.keySet()));
      unfinished.put(drain, Set.copyOf(databases));
    }
  }

  private synchronized boolean admitAfterTimeout(
      Admission admission, List<Replicas> atRisk, Progress progress) {
    if (admission.sharesDatabaseWithUnfinishedDrain()) {
      admission.countdown.restart();
      return false;
    }
    if (!admission.countdown.isOver(atRisk, true)) {
      return false;
    }
    // Another drain can have failed since this one found the workloads at risk.
    List<Replicas> stuck =
        atRisk.stream()
            .filter(one -> hasFailed || (!one.isSettled() && one.hasFewerReadyThan(mostReady)))
            .toList();
    if (!stuck.isEmpty()) {
      throw refusal(admission.drain, stuck);
    }
    progress.warn("these workloads have too few ready pods on other nodes: " + names(atRisk));
    admission.grant();
    return true;
  }

  /** Returns the workloads for which only waiting helps; empty if the drain is admitted. */
  private List<Replicas> admitOrEvictAhead(Admission admission) throws InterruptedException {
    String node = admission.drain.node();
    while (true) {
      List<Replicas> all = observe();
      all.stream()
          .filter(one -> one.isDatabase() && one.hasPodOn(node))
          .forEach(one -> admission.databases.add(one.workload()));
      List<Replicas> affected =
          all.stream()
              .filter(one -> one.isReplicated() || one.isDatabase())
              .filter(one -> !one.readyOn(node).isEmpty())
              .toList();
      for (Replicas one : affected) {
        admission.readyBefore.merge(one.workload(), one.ready().size(), Math::max);
        mostReady.merge(one.workload(), one.ready().size(), Math::max);
      }
      List<Replicas> atRisk = tryAdmit(admission, affected);
      if (hasFailed && !atRisk.isEmpty()) {
        throw refusal(admission.drain, atRisk);
      }
      List<Replicas> fresh =
          atRisk.stream()
              .filter(one -> one.isReplicated() && !admission.handled.contains(one.workload()))
              .toList();
      // The other drain may need a switchover to this node, which a cordon would prevent.
      if (fresh.isEmpty() || admission.sharesDatabaseWithUnfinishedDrain()) {
        return atRisk;
      }
      evictAhead(node, fresh);
      fresh.forEach(one -> admission.handled.add(one.workload()));
    }
  }

  private static Failure refusal(Drain drain, List<Replicas> workloads) {
    return new Failure.Failed(
        PlanError.EVICTED_PODS_NOT_READY,
        "%s was not drained, because these workloads have too few ready pods elsewhere: %s"
            .formatted(drain.node(), names(workloads)),
        "Make their other pods ready before you run the same command again, because the next run"
            + " only warns. To wait longer, pass `--drain-timeout`.");
  }

  /** Returns the workloads that keep the drain waiting. Two drains cannot rely on each other. */
  private synchronized List<Replicas> tryAdmit(Admission admission, List<Replicas> affected) {
    String node = admission.drain.node();
    Set<String> draining = admitted.keySet().stream().map(Drain::node).collect(Collectors.toSet());
    List<Replicas> atRisk =
        affected.stream()
            .filter(one -> one.dependsOn(node, draining) || one.isDisruptedDatabase(draining))
            .toList();
    if (atRisk.isEmpty()) {
      admission.grant();
    }
    return atRisk;
  }

  /** Cordons the node, and evicts one pod of each workload that has another ready pod there. */
  private void evictAhead(String node, List<Replicas> workloads) throws InterruptedException {
    List<String> arguments = new ArrayList<>(List.of(node));
    workloads.stream()
        .map(one -> one.readyOn(node))
        .filter(pods -> pods.size() > 1)
        .forEach(pods -> arguments.add(pods.getLast()));
    remote.run(
        controlPlane.readyMaster(),
        "moving replicas from " + node,
        "nodes/drain/evict",
        arguments,
        StepContext.HOST_DEADLINE);
  }

  /** From now on, no drain is admitted that would interrupt a workload. */
  void recordFailure() {
    hasFailed = true;
  }

  /** The pods on the node of {@code drain} count again. */
  void release(Drain drain) {
    admitted.remove(drain);
  }

  /** Ends the wait of other drains for {@code drain}. Its pods count only after a release. */
  void finish(Drain drain) {
    unfinished.remove(drain);
  }

  /**
   * Waits until the evicted pods have ready replacements.
   *
   * @param readyBefore the result of {@link #admit}
   * @param staysCordoned if so, the wait ends early when no other node can run the missing pods
   * @return the workloads that have not recovered; empty if all have
   */
  List<Replicas> awaitRecovery(
      Drain drain, Map<String, Integer> readyBefore, boolean staysCordoned, Progress progress)
      throws InterruptedException {
    if (readyBefore.isEmpty()) {
      return List.of();
    }
    Countdown countdown = new Countdown(drain.timeout());
    return await(
        progress,
        () -> {
          List<Replicas> pending =
              observe().stream().filter(one -> one.hasFewerReadyThan(readyBefore)).toList();
          return pending.isEmpty() || countdown.isOver(pending, staysCordoned)
              ? Wait.done(pending)
              : Wait.pending(names(pending));
        });
  }

  /** {@code check} has its own {@link Countdown}, and names the workloads while it is pending. */
  private <T> T await(Progress progress, Wait.Check<T> check) throws InterruptedException {
    Wait.Result<T> result =
        Wait.forever()
            .every(pause)
            .stoppedBy(remote::endsWaits)
            .reporting(names -> progress.at("waiting for the pods of " + names))
            .until(check);
    return result
        .value()
        .orElseThrow(() ->
            new Failure.Failed(
                GeneralError.INTERRUPTED,
                "the run was stopped before these workloads were ready: " + result.why(),
                "Run the same command again to resume."));
  }

  /** Mutable: decides when one wait is in vain. Unlike a deadline, it can start again. */
  private final class Countdown {
    private final Duration timeout;
    private Duration since = Wait.Timer.SYSTEM.now();
    private int settledRounds;

    Countdown(Duration timeout) {
      this.timeout = timeout;
    }

    void restart() {
      since = Wait.Timer.SYSTEM.now();
      settledRounds = 0;
    }

    /** Must be called once for each observation. */
    boolean isOver(List<Replicas> pending, boolean endsWhenSettled) {
      List<Set<String>> returning =
          admitted.entrySet().stream()
              .filter(entry -> entry.getKey().isTemporary())
              .map(Map.Entry::getValue)
              .toList();
      if (pending.stream()
          .anyMatch(one -> returning.stream().anyMatch(had -> had.contains(one.workload())))) {
        restart();
      } else if (Wait.Timer.SYSTEM.now().minus(since).compareTo(timeout) >= 0) {
        return true;
      }
      boolean isSettled = returning.isEmpty() && pending.stream().allMatch(Replicas::isSettled);
      settledRounds = isSettled ? settledRounds + 1 : 0;
      return endsWhenSettled && settledRounds > SETTLED_ROUNDS;
    }
  }

  static String names(List<Replicas> workloads) {
    return workloads.stream().map(Replicas::workload).collect(Collectors.joining(", "));
  }

  /** An observation that began after this call. It lists all pods, so parallel drains share it. */
  List<Replicas> observe() throws InterruptedException {
    long requested = System.nanoTime();
    observing.lockInterruptibly();
    try {
      if (observedAt - requested <= 0) {
        long start = System.nanoTime();
        observed =
            Replicas.parse(
                remote.read(
                    controlPlane.readyMaster(),
                    "listing the replicas of workloads",
                    "nodes/drain/replicas",
                    List.of(),
                    StepContext.API_DEADLINE));
        observedAt = start;
      }
      return observed;
    } finally {
      observing.unlock();
    }
  }
}
