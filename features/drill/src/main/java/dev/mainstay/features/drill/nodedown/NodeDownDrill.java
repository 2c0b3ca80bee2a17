package dev.mainstay.features.drill.nodedown;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.failover.FailoverError;
import dev.mainstay.cluster.nodes.data.LocalVolumes;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.status.ShowStatus;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.features.drill.DrillError;
import dev.mainstay.features.drill.PlanDrill;
import dev.mainstay.features.drill.RunDrill;
import dev.mainstay.features.drill.Stopwatch;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.failover.FailoverSpec;
import dev.mainstay.model.file.FailoverKeys;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.time.Duration;
import java.util.List;

/** Plans and runs the drill that disconnects one node. */
public record NodeDownDrill(Hosts hosts, Clock clock) {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /**
   * Checks that the cluster can tolerate the fault, and finds the workloads that cannot. It changes
   * nothing.
   *
   * @throws Failure.Usage if the options do not fit the cluster
   * @throws Failure.Refused if the cluster is unhealthy or would lose its quorum
   */
  public NodeDownPlan plan(ClusterSpec spec, NodeDownPlan.Choices choices)
      throws InterruptedException {
    NodeSpec target = PlanDrill.anyNode(spec, choices.target());
    ShowStatus.Look look = inspect(spec, target);
    if (PlanDrill.isJumpHost(spec, look.facts(), target)) {
      throw new Failure.Usage(
          DrillError.DRILL_TARGET_INVALID,
          target.name() + " is the jump host of other nodes, which would become unreachable too",
          "Use a jump host outside the cluster.");
    }
    FailoverSpec failover =
        look.facts().recorded().orElse(look.status().spec()).get(FailoverKeys.FAILOVER);
    if (choices.fence() && !failover.fences()) {
      throw new Failure.Usage(
          GeneralError.USAGE,
          "--fence needs `failover.fast` and `failover.fence` in the applied configuration",
          Message.of("Set both keys, then run %s.", mainstay("apply")));
    }
    if (choices.fence()) {
      refuseIfFencingIsWithheld(look.status().problems());
    }
    Queries queries = new Queries(hosts);
    return new NodeDownPlan(
        spec,
        choices,
        failover,
        WorkloadRisks.of(
            spec.kubernetesName(target).value(),
            queries.require(
                spec.masters(), "the running pods", "drill/nodedown/pods", List.of(), TIMEOUT),
            LocalVolumes.byNode(
                new ApiLists("the local volumes", new RemoteScripts(hosts), spec.masters()))));
  }

  /**
   * Runs the drill. A failure before the injection is thrown, and a later one is part of the
   * report.
   *
   * @param stop a request on it reverts the fault; its guard can forbid the injection
   */
  public NodeDownReport run(NodeDownPlan plan, RunDrill.Listener listener, StopSignal stop)
      throws InterruptedException {
    return new NodeDownRun(
            new NodeDownRun.Inputs(plan, listener, stop, Stopwatch.start(System::nanoTime)),
            hosts,
            new Observe(hosts, clock))
        .run(() -> inspect(plan.spec(), plan.target()).facts());
  }

  private static void refuseIfFencingIsWithheld(List<Problem> problems) {
    for (Problem problem : problems) {
      if (problem.code() == FailoverError.FENCING_PAUSED
          || problem.code() == FailoverError.FENCING_LIMIT_REACHED) {
        throw new Failure.Refused(
            problem.code(), problem.where(), problem.what(), problem.remedy());
      }
    }
  }

  private ShowStatus.Look inspect(ClusterSpec spec, NodeSpec target) throws InterruptedException {
    ShowStatus.Look look = new ShowStatus(hosts, clock).look(spec, TIMEOUT);
    PlanDrill.ensureCanDisconnect(spec, look, NodeDownPlan.FAULT, target);
    return look;
  }
}
