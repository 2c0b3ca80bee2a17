package dev.mainstay.operations.autopilot;

import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.changes.Changes;
import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.cluster.lock.ClusterLock;
import dev.mainstay.cluster.remote.Excerpt;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.controller.report.Work;
import dev.mainstay.engine.FanOut;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.features.autopilot.scaling.BeginRemoval;
import dev.mainstay.features.autopilot.scaling.Memory;
import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.Labels;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.operations.run.ApplyLoop;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.LockedPlan;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.PlanRunner;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Round;
import dev.mainstay.operations.run.RunObserver;
import dev.mainstay.operations.run.RunResult;
import dev.mainstay.ssh.Hosts;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Mutable: runs one scaling task under the cluster lock, and records its result in the logbook.
 *
 * <pre>
 * Growth:  order and boot all servers, join those that are ready, and take their label off.
 * Removal: decide again, then drain the node, check its data, mark and delete its server.
 * </pre>
 *
 * An interrupted run records nothing. The next decision finds its servers by their labels.
 */
final class ScaleRun implements Round {
  private final ScalePlans plans;
  private final ClusterLock lock;
  private final RunObserver observer;
  private final StopSignal stop;
  private TaskPlans nodes;
  private boolean isPartial;

  /** The node whose removal has not begun yet. */
  private Optional<NodeSpec> unneeded = Optional.empty();

  ScaleRun(ScalePlans plans, ClusterLock lock, RunObserver observer, StopSignal stop) {
    this.plans = plans;
    this.lock = lock;
    this.observer = observer;
    this.stop = stop;
    this.nodes = plans.before();
  }

  RunResult run(Approval approval) throws InterruptedException {
    plans.before().requireCurrent();
    PlanRunner runner = new PlanRunner(plans.before().target(), approval, observer, stop);
    try {
      record(scale(runner));
    } catch (Failure failure) {
      if (!(failure instanceof Failure.Locked)) {
        record(Optional.of(failure));
      }
      throw failure;
    }
    return runner.result();
  }

  /** Returns the first failure. A server that cannot be created does not keep the others out. */
  private Optional<Failure> scale(PlanRunner runner) throws InterruptedException {
    Inventory inventory = plans.inventory();
    Optional<Failure> failure = Optional.empty();
    Optional<PreparedPlan> creation = plans.creation(inventory);
    if (creation.isPresent()) {
      failure =
          runner
              .run(
                  "autopilot",
                  Set.of(),
                  _ -> new LockedPlan(creation.get(), new StopSignal(lock::lost), () -> {}))
              .firstFailure();
      inventory = plans.inventory();
      if (plans.ready(inventory).isEmpty()) {
        return failure;
      }
    } else if (plans.leaving().isPresent()) {
      Optional<Memory> memory = plans.confirmRemoval(inventory);
      if (memory.isPresent()) {
        unneeded = plans.leaving().flatMap(cluster().spec()::node);
        KubeClient.doing(
                "storing what the nodes have",
                new RemoteScripts(nodes.hosts()),
                cluster().spec().masters().getFirst())
            .change(List.of(memory.get().store()));
      }
    }
    nodes = plans.nodes(inventory);
    new ApplyLoop(runner, "autopilot").run(this);
    PlanResult result = runner.result().plans().getLast();
    if (!result.isDone()) {
      return result.firstFailure();
    }
    finish(inventory);
    return failure;
  }

  private void finish(Inventory inventory) throws InterruptedException {
    if (nodes.task().onlyMoves()) {
      // The plan has not stored the configuration, because the cluster does not have its version
      // yet.
      nodes.update(lock, logbook -> plans.after(logbook, inventory));
    }
    FanOut.map(
        plans.ready(inventory).stream().filter(Labels::isJoining).toList(),
        server -> {
          plans.servers(inventory).markAsJoined(server);
          return server;
        });
  }

  private void record(Optional<Failure> failure) throws InterruptedException {
    if (!stop.isRequested() && lock.lost().isEmpty()) {
      nodes.update(
          lock,
          logbook ->
              logbook.scaled(
                  nodes.task().current(),
                  failure.map(why -> Excerpt.of(String.valueOf(why.getMessage()), 500)),
                  cluster().clock().instant()));
    }
  }

  @Override
  public ManagedCluster cluster() {
    return nodes.target();
  }

  @Override
  public LockedPlan open(Hosts hosts, Consent.Level level) throws InterruptedException {
    Changes changes = nodes.next(_ -> {}, () -> false);
    // A plan leaves out a host that it cannot reach, and would succeed without the node.
    for (Change change : nodes.task().current()) {
      Failure.throwIfPresent(Optional.ofNullable(changes.unreachable().get(change.nodeName())));
    }
    if (unneeded.isPresent()) {
      changes = changes.with(new BeginRemoval(unneeded.get()).addTo(changes.plan()));
      unneeded = Optional.empty();
    }
    isPartial = changes.isPartial();
    return nodes.locked(lock, changes, () -> {});
  }

  @Override
  public Optional<Round> next(PlanResult result) {
    return result.isDone() && isPartial ? Optional.of(this) : Optional.empty();
  }

  @Override
  public Work work() {
    return Work.REPAIRS;
  }
}
