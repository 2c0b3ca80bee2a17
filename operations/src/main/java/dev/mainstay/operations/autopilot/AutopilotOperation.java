package dev.mainstay.operations.autopilot;

import dev.mainstay.cluster.gate.Removal;
import dev.mainstay.cluster.gate.RemovalGate;
import dev.mainstay.cluster.lock.ClusterLock;
import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.cluster.logbook.LogbookCache;
import dev.mainstay.cluster.logbook.LoggedSpec;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.features.autopilot.replacement.AppliedSpec;
import dev.mainstay.features.autopilot.replacement.KnownAbsent;
import dev.mainstay.features.autopilot.run.LocatedCluster;
import dev.mainstay.features.autopilot.scaling.LiveLoad;
import dev.mainstay.features.autopilot.scaling.Load;
import dev.mainstay.features.autopilot.scaling.Scaler;
import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.Labels;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Operation;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.RunObserver;
import dev.mainstay.operations.run.RunResult;
import dev.mainstay.operations.servers.LocateNodes;
import dev.mainstay.operations.servers.ProvidedCluster;
import dev.mainstay.ssh.Hosts;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Carries out one {@link Task} with ordinary plans. It holds the cluster lock until the result is
 * in the logbook, so only one instance acts.
 *
 * <p>{@link #run} throws {@link Failure.Locked} if another run was faster. Maintenance that stops
 * at the end of its window counts as interrupted.
 */
public record AutopilotOperation(ManagedCluster cluster, Task task) implements Operation {
  @Override
  public Proposal plan() throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      TaskPlans plans = plans(hosts);
      if (Change.scales(task.changes())) {
        return new ScalePlans(cluster, plans).preview();
      }
      Optional<CreateSuccessor> creation = creation(plans);
      return creation.isPresent()
          ? creation.get().prepare().proposal()
          : plans.proposal(plans.next(_ -> {}, () -> false));
    }
  }

  @Override
  public RunResult run(Approval approval, RunObserver observer, StopSignal stop)
      throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      TaskPlans plans = plans(hosts);
      try (ClusterLock lock = plans.target().lock(plans.hosts())) {
        lock.requireMajority();
        observer.note(Message.of("Autopilot starts to %s.", Change.describe(task.current())));
        refuseDuringDoubt(plans);
        RunResult result =
            Change.scales(task.changes())
                ? new ScaleRun(new ScalePlans(cluster, plans), lock, observer, stop).run(approval)
                : repair(
                    plans,
                    new TaskRun(plans, lock, () -> mustGrow(plans), observer, stop),
                    approval);
        ProvidedCluster.of(cluster).ifPresent(ProvidedCluster::expire);
        new LogbookCache(cluster.home()).refresh(plans.hosts(), plans.target().spec());
        return result;
      }
    }
  }

  private RunResult repair(TaskPlans plans, TaskRun run, Approval approval)
      throws InterruptedException {
    Optional<CreateSuccessor> creation = creation(plans);
    return creation.isPresent() ? run.create(creation.get(), approval) : run.run(approval);
  }

  /** An upgrade makes way only for orders. The other work of scaling can wait for its end. */
  private boolean mustGrow(TaskPlans plans) throws InterruptedException {
    ClusterSpec spec = plans.target().spec();
    if (!Scaler.isOn(spec) || Change.find(task.current(), Change.Kind.UPGRADE).isEmpty()) {
      return false;
    }
    Logbook logbook = plans.applied().logbook();
    Load load =
        new LiveLoad(plans.hosts(), spec.masters(), new RecentServers().of(cluster, spec, logbook));
    return new Scaler()
        .next(spec, logbook, load, cluster.clock().instant()).growth().stream()
            .anyMatch(change -> !change.to().isEmpty());
  }

  /** Autopilot has found no data on the dead nodes. An action that has begun is finished. */
  private void refuseDuringDoubt(TaskPlans plans) throws InterruptedException {
    List<Removal> removals =
        task.changes().stream()
            .filter(change -> change.kind() == Change.Kind.REPLACE)
            .filter(change -> !plans.applied().logbook().retired().contains(change.node()))
            .filter(change -> NodeGroups.isInGroup(plans.target().spec(), change.nodeName()))
            .map(change -> new Removal(change.nodeName(), Removal.Cause.DEAD, false, List.of()))
            .toList();
    if (removals.isEmpty()) {
      return;
    }
    Inventory inventory = ProvidedCluster.of(cluster).orElseThrow().inventory(Set.of());
    RemovalGate gate = RemovalGate.ofAutopilot(!inventory.doubt().isEmpty());
    if (!removals.stream().allMatch(gate::allows)) {
      throw inventory.refusal();
    }
  }

  private Optional<CreateSuccessor> creation(TaskPlans plans) {
    return Change.find(task.changes(), Change.Kind.CREATE)
        .map(change ->
            new CreateSuccessor(
                ProvidedCluster.of(cluster).orElseThrow(), plans, change.nodeName()));
  }

  /**
   * The nodes that another task has added or removed in part. A plan would wait in vain for them to
   * be Ready.
   */
  private Stream<NodeName> halfScaled(ClusterSpec applied) throws InterruptedException {
    Optional<ProvidedCluster> provided =
        ProvidedCluster.of(cluster).filter(_ -> !NodeGroups.scaled(applied).isEmpty());
    return provided.isEmpty()
        ? Stream.empty()
        : provided.get().recentInventory(LocateNodes.WHILE_WATCHING).servers().stream()
            .filter(server -> Labels.isJoining(server) || Labels.isLeaving(server))
            .filter(server -> !Labels.isMarkedByDestroy(server))
            .map(Labels::node)
            .filter(name -> applied.node(name).isPresent() && NodeGroups.isScaled(applied, name))
            .filter(name ->
                task.changes().stream()
                    .noneMatch(change ->
                        change.node().equals(name.value()) || change.to().equals(name.value())));
  }

  private TaskPlans plans(Hosts hosts) throws InterruptedException {
    Logbook logbook = new LogbookCache(cluster.home()).read().logbook();
    if (logbook.sequence() != task.sequence() || task.hasExpired(cluster.clock().instant())) {
      throw LocatedCluster.outdated();
    }
    AppliedSpec applied = new AppliedSpec(logbook, cluster.spec());
    KnownAbsent present =
        new KnownAbsent(
            hosts,
            Stream.concat(
                    task.absent().stream().map(NodeName::new),
                    halfScaled(LoggedSpec.decode(logbook)))
                .collect(Collectors.toSet()));
    boolean keepsPending =
        Change.find(task.changes(), Change.Kind.CREATE).isPresent()
            || Change.scales(task.changes());
    return TaskPlans.of(
        cluster, present, applied, keepsPending ? logbook.pending() : task.changes(), task);
  }
}
