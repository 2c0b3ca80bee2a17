package dev.mainstay.features.drill;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.failover.FencingGuard;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.ControlPlane;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.engine.Wait;
import dev.mainstay.features.drill.DrillReport.Round;
import dev.mainstay.features.drill.NodeFigures.Moments;
import dev.mainstay.features.drill.RunDrill.Listener;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Mutable: runs the drill on one target.
 *
 * <pre>
 * 1. Measure a short baseline without a fault.
 * 2. Check the etcd quorum, the cluster lock and the stop signal once more.
 * 3. Start a timer on the target that reverts the fault, then inject it: {@link FaultInjection}
 * 4. Keep a lasting fault for the requested time, unless more fails:     {@link AbortCondition}
 * 5. Revert the fault and wait until the cluster is healthy.
 * </pre>
 *
 * <p>Before step 3, a failure is thrown. After that it becomes part of the result, step 5 always
 * runs, and the measurements are kept.
 */
final class DrillTurn {
  private static final Duration CALM = Duration.ofSeconds(2);
  private static final Duration AFTERWARDS = Duration.ofSeconds(1);
  private static final Duration UP_AGAIN = Duration.ofMinutes(1);
  private static final Duration AGAIN = Duration.ofSeconds(1);
  private static final Duration LOOK = Duration.ofMillis(100);

  /**
   * The inputs of a turn.
   *
   * @param drill as the user confirmed it
   * @param facts the state of the hosts when the turn was planned
   * @param stop reverts the current fault and prevents further ones; its guard can forbid an
   *     injection
   */
  record Setting(
      Drill drill,
      PlanDrill.Turn turn,
      ClusterFacts facts,
      Stopwatch stopwatch,
      Listener listener,
      StopSignal stop) {}

  private final Setting its;
  private final NodeSpec target;
  private final Observe observe;
  private final NodeObservers observers;
  private final FaultInjection strike;
  private final FencingGuard fencing;
  private final VerifyCluster verify;
  private final List<Failure> broken = new ArrayList<>();

  DrillTurn(Setting setting, Hosts hosts, Observe observe, NodeObservers observers) {
    this.its = setting;
    this.target = setting.turn().target();
    this.observe = observe;
    this.observers = observers;
    this.strike = new FaultInjection(hosts, setting.drill(), target, setting.stopwatch());
    RemoteScripts remote = new RemoteScripts(hosts);
    this.fencing =
        new FencingGuard(
            remote, setting.turn().through(), setting.drill().spec().kubernetesName(target));
    this.verify =
        new VerifyCluster(
            setting.drill().spec(),
            setting.facts(),
            remote,
            new ControlPlane(setting.drill().spec(), setting.facts(), remote),
            observe);
  }

  /**
   * Does it.
   *
   * @return empty where a stop was requested before anything was broken
   * @throws Failure.Refused if the cluster can no longer afford it; nothing was broken
   * @throws Failure.Locked if the lock of the cluster was lost; nothing was broken
   * @throws Failure if it could not be struck
   */
  Optional<Round> run() throws InterruptedException {
    try (Commentary commentary =
        new Commentary(its.listener(), its.stopwatch(), now -> observers.views(target, now))) {
      boolean _ = await(CALM, its.stop()::isRequested);
      if (!mayStrike()) {
        return Optional.empty();
      }
      if (its.drill().fault().lasts()) {
        fencing.forbid(its.drill().lasts());
        if (its.stop().isRequested()) {
          fencing.restore();
          return Optional.empty();
        }
      }
      Set<String> notReady = breakAndHeal(commentary);
      if (strike.struck().isEmpty()) {
        // some of it may have been in: the next one must not find that
        if (strike.healed().isPresent()) {
          awaitWell(commentary);
        } else {
          resumeFencing(commentary);
        }
        throw broken.getFirst();
      }
      try (AbortCondition abort = AbortCondition.start(observe, its.turn().through())) {
        Optional<Duration> well = awaitWell(commentary);
        notReady.addAll(others(abort));
        return Optional.of(round(well, notReady));
      }
    }
  }

  private boolean mayStrike() throws InterruptedException {
    Drill drill = its.drill();
    NodeSpec through = its.turn().through();
    if (its.stop().isRequested()) {
      return false;
    }
    ClusterApi api =
        observe
            .ask(through)
            .orElseThrow(() ->
                new Failure.Refused(
                    DrillError.DRILL_CLUSTER_UNHEALTHY,
                    "the API server on %s stopped responding".formatted(through.name()),
                    Message.of(
                        "No fault was injected. Run %s to check the cluster.",
                        mainstay("status"))));
    PlanDrill.ensureAffordable(drill.spec(), its.facts(), api, drill.fault(), target);
    Failure.throwIfPresent(its.stop().forbids());
    return !its.stop().isRequested();
  }

  /** Returns the full names of the other nodes that were not Ready meanwhile. */
  private Set<String> breakAndHeal(Commentary commentary) throws InterruptedException {
    Set<String> notReady = new TreeSet<>();
    try {
      strike.strike();
      commentary.happened(
          strike.struck().orElseThrow(), target.name() + ": " + its.drill().fault().meaning());
      if (its.drill().fault().lasts()) {
        notReady.addAll(lookOn(commentary));
      }
    } catch (Failure failure) {
      breaks(failure, commentary);
    } finally {
      heal(commentary);
    }
    return notReady;
  }

  private Set<String> lookOn(Commentary commentary) throws InterruptedException {
    try (AbortCondition abort = AbortCondition.start(observe, its.turn().through())) {
      boolean _ =
          await(its.drill().lasts(), () -> its.stop().isRequested() || abort.danger().isPresent());
      abort.danger().ifPresent(failure -> breaks(failure, commentary));
      return others(abort);
    }
  }

  private Set<String> others(AbortCondition abort) {
    Set<String> notReady = abort.notReady();
    notReady.remove(its.drill().spec().kubernetesName(target).value());
    return notReady;
  }

  private void heal(Commentary commentary) throws InterruptedException {
    try {
      strike.heal(AGAIN);
      if (its.drill().fault().lasts() && strike.struck().isPresent()) {
        commentary.happened(strike.healed().orElseThrow(), target.name() + ": fault reverted");
      }
    } catch (Failure failure) {
      breaks(failure, commentary);
    }
  }

  /** Returns when all was well, empty where it did not come to that. */
  private Optional<Duration> awaitWell(Commentary commentary) throws InterruptedException {
    Optional<Duration> well = Optional.empty();
    try {
      // who interrupts it wants to have it healed, and no more
      if (strike.healed().isPresent()
          && verify.awaitUnless(
              its.stop()::isRequested, lacks -> commentary.happened(its.stopwatch().now(), lacks))
          && awaitUp()) {
        well = Optional.of(its.stopwatch().now());
        commentary.happened(well.get(), "the cluster is healthy");
        boolean _ = await(AFTERWARDS, () -> false);
      }
    } catch (Failure failure) {
      breaks(failure, commentary);
    }
    resumeFencing(commentary);
    if (well.isEmpty() && its.stop().isRequested()) {
      breaks(
          new Failure.Failed(GeneralError.INTERRUPTED, "the drill was interrupted", ""),
          commentary);
    }
    return well;
  }

  private void resumeFencing(Commentary commentary) throws InterruptedException {
    try {
      if (!strike.mayBeActive()) {
        fencing.restore();
      }
    } catch (Failure failure) {
      breaks(failure, commentary);
    }
  }

  /** Returns whether every proxy led to the target again before a stop was requested. */
  private boolean awaitUp() throws InterruptedException {
    if (await(UP_AGAIN, () -> its.stop().isRequested() || observers.allUp(target))) {
      return observers.allUp(target);
    }
    throw new Failure.Failed(
        DrillError.DRILL_RECOVERY_INCOMPLETE,
        target.name() + ": some local proxies still do not forward to this master after one minute",
        Message.of(
            "Run %s to find the affected proxies, and check `journalctl -u mainstay-proxy` on their"
                + " nodes.",
            mainstay("status")));
  }

  /** Returns whether {@code until} came true before the time was over. */
  private boolean await(Duration most, BooleanSupplier until) throws InterruptedException {
    return Wait.upTo(most).every(LOOK).on(its.stopwatch()).untilTrue(until::getAsBoolean).isDone();
  }

  private void breaks(Failure failure, Commentary commentary) {
    // why nothing was struck is thrown, and told there
    if (strike.struck().isPresent() || !broken.isEmpty()) {
      commentary.happened(its.stopwatch().now(), String.valueOf(failure.getMessage()));
    }
    broken.add(failure);
  }

  private Round round(Optional<Duration> well, Set<String> notReady) {
    Duration struck = strike.struck().orElseThrow();
    // what does not last is over the moment that it is there
    Optional<Duration> healed = its.drill().fault().lasts() ? strike.healed() : Optional.of(struck);
    Moments moments =
        new Moments(target.name().value(), struck, healed, well.orElseGet(its.stopwatch()::now));
    return new Round(
        target,
        moments,
        well.flatMap(end -> healed.map(end::minus)),
        notReady,
        observers.reports(moments),
        broken,
        observers.externalReport(moments));
  }
}
