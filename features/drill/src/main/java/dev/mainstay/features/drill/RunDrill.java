package dev.mainstay.features.drill;

import dev.mainstay.cluster.access.ClientTls;
import dev.mainstay.cluster.access.ExportKubeconfig;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.status.ShowStatus;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.features.drill.DrillReport.Round;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * Injects a fault and measures its impact on every node.
 *
 * <pre>
 * For each target:
 * 1. Check again that the cluster is healthy and can tolerate the fault: {@link PlanDrill}
 * 2. Start a client for every node, through its local proxy:             {@link NodeObservers}
 * 3. Inject and revert the fault, and wait for the cluster to recover:   {@link DrillTurn}
 * 4. Calculate the figures:                                              {@link NodeFigures}
 * </pre>
 *
 * <p>The fault is always reverted: by step 3, or by the timer on the host if the control machine
 * fails or cannot reach it.
 */
public record RunDrill(Hosts hosts, Clock clock) {
  // a host that takes longer to answer counts as one that does not, and the drill is refused
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** Receives progress reports, from one thread at a time. */
  public interface Listener {
    /** Something happened, in a sentence. */
    void happened(Duration at, String what);

    /** How it looks from the nodes now; several times a second, from the first to the last. */
    void looks(Duration at, List<View> views);
  }

  /**
   * The current measurements from one node.
   *
   * @param silence the time since the last response on a persistent connection
   * @param target the last state change of the target in the node's proxy
   */
  public record View(
      NodeName node, int sent, int failed, Duration silence, Optional<ProxyChange> target) {}

  /**
   * Whom a drill would strike; nothing is broken yet.
   *
   * @param target whom to strike; empty: whom the fault itself names, or every master in turn
   * @throws Failure.Usage if the target is no node for this fault
   * @throws Failure.Refused if the cluster is not healthy or could not afford it
   * @throws Failure.Locked if another drill's fault is not healed yet
   */
  public Drill plan(ClusterSpec spec, Fault fault, Optional<NodeName> target, Duration lasts)
      throws InterruptedException {
    return PlanDrill.of(
        spec,
        new ShowStatus(hosts, clock).look(spec, PATIENCE),
        new PlanDrill.Wish(fault, target, lasts));
  }

  /**
   * Does it. What goes badly once something was struck is told by the report.
   *
   * @param stop heals what is broken and strikes nobody else; its guard is asked before each strike
   * @throws Failure if nothing was struck yet and nothing can be
   * @throws Failure.Locked if the guard says so before anything was struck
   */
  public DrillReport run(Drill drill, Listener listener, StopSignal stop)
      throws InterruptedException {
    Instant began = clock.instant();
    Stopwatch stopwatch = Stopwatch.start(System::nanoTime);
    List<Round> rounds = new ArrayList<>();
    List<Failure> broken = new ArrayList<>();
    try {
      SSLContext tls =
          ClientTls.of(new ExportKubeconfig(hosts).administrator(drill.spec())).context();
      for (NodeSpec agreed : drill.targets()) {
        Optional<Round> round =
            stop.isRequested()
                ? Optional.empty()
                : turn(drill, agreed, tls, stopwatch, listener, stop);
        round.ifPresent(rounds::add);
        broken.addAll(
            round
                .map(Round::broken)
                .orElseGet(() ->
                    List.of(
                        new Failure.Failed(
                            GeneralError.INTERRUPTED,
                            "the drill was interrupted before the fault was injected into "
                                + agreed.name(),
                            ""))));
        if (!broken.isEmpty()) {
          break;
        }
      }
    } catch (Failure failure) {
      if (rounds.isEmpty()) {
        throw failure;
      }
      broken.add(failure);
    }
    return new DrillReport(drill, began, rounds, broken);
  }

  /** Empty where a stop was requested before anything was broken. */
  private Optional<Round> turn(
      Drill drill,
      NodeSpec agreed,
      SSLContext tls,
      Stopwatch stopwatch,
      Listener listener,
      StopSignal stop)
      throws InterruptedException {
    ShowStatus.Look look = new ShowStatus(hosts, clock).look(drill.spec(), PATIENCE);
    PlanDrill.Turn turn = PlanDrill.turn(drill, agreed, look);
    try (NodeObservers observers =
        NodeObservers.start(turn, look.status(), hosts, tls, stopwatch)) {
      return new DrillTurn(
              new DrillTurn.Setting(drill, turn, look.facts(), stopwatch, listener, stop),
              hosts,
              new Observe(hosts, clock),
              observers)
          .run();
    }
  }
}
