package dev.mainstay.operations.autopilot;

import dev.mainstay.cluster.gate.Removal;
import dev.mainstay.cluster.gate.RemovalGate;
import dev.mainstay.cluster.lock.ClusterLock;
import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.cluster.logbook.LogbookCache;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.features.autopilot.replacement.AppliedSpec;
import dev.mainstay.features.autopilot.replacement.KnownAbsent;
import dev.mainstay.features.autopilot.run.LocatedCluster;
import dev.mainstay.features.servers.Inventory;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Operation;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.RunObserver;
import dev.mainstay.operations.run.RunResult;
import dev.mainstay.operations.servers.ProvidedCluster;
import dev.mainstay.ssh.Hosts;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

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
      Optional<CreateSuccessor> creation = creation(plans);
      return creation.isPresent()
          ? creation.get().prepare().proposal()
          : plans.proposal(plans.next(_ -> {}));
    }
  }

  @Override
  public RunResult run(Approval approval, RunObserver observer, StopSignal stop)
      throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      TaskPlans plans = plans(hosts);
      try (ClusterLock lock = plans.target().lock(plans.hosts())) {
        lock.requireMajority();
        refuseDuringDoubt(plans);
        TaskRun run = new TaskRun(plans, lock, observer, stop);
        Optional<CreateSuccessor> creation = creation(plans);
        RunResult result =
            creation.isPresent() ? run.create(creation.get(), approval) : run.run(approval);
        ProvidedCluster.of(cluster).ifPresent(ProvidedCluster::expire);
        new LogbookCache(cluster.home()).refresh(plans.hosts(), plans.target().spec());
        return result;
      }
    }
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

  private TaskPlans plans(Hosts hosts) {
    Logbook logbook = new LogbookCache(cluster.home()).read().logbook();
    if (logbook.sequence() != task.sequence() || task.hasExpired(cluster.clock().instant())) {
      throw LocatedCluster.outdated();
    }
    AppliedSpec applied = new AppliedSpec(logbook, cluster.spec());
    KnownAbsent present =
        new KnownAbsent(
            hosts, task.absent().stream().map(NodeName::new).collect(Collectors.toSet()));
    ClusterSpec target =
        applied.toPlan(
            Change.find(task.changes(), Change.Kind.CREATE).isPresent()
                ? logbook.pending()
                : task.changes());
    return new TaskPlans(
        new ManagedCluster(
            cluster.file(), target, _ -> present, cluster.bundles(), cluster.clock()),
        present,
        applied,
        task);
  }
}
