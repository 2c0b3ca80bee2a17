package dev.mainstay.operations;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.changes.ChangeError;
import dev.mainstay.cluster.changes.PlanChanges;
import dev.mainstay.cluster.servers.Inventory.State;
import dev.mainstay.cluster.servers.ServerSteps;
import dev.mainstay.engine.Step;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.operations.run.LockedPlan;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PlanRunner;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.RunError;
import dev.mainstay.operations.servers.ProvidedCluster;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * An apply for a cluster with a provider. It takes an inventory, and runs the first of these that
 * has work to do, until nothing is left:
 *
 * <pre>
 * 1. A plan that creates the missing servers.
 * 2. An ordinary apply, which ends by deleting the servers that are no longer needed.
 * 3. A plan that replaces the outdated nodes. It comes last, so it includes no other pending edit.
 * </pre>
 */
record ProvidedApply(ProvidedCluster provided, ApplyRequest request, String command) {
  private static final int MAX_PLANS = 8;

  ApplyOperation.PlanWithDiff plan(boolean withDiff) throws InterruptedException {
    ServerChanges now = begin(true);
    if (now.createsServers()) {
      return new ApplyOperation.PlanWithDiff(now.creation(), List.of(), List.of(), true);
    }
    if (now.onlyReplacesNodes()) {
      return new ApplyOperation.PlanWithDiff(
          now.replacement(), List.of(), List.of(), !now.plan().deletions().isEmpty());
    }
    ApplyOperation.PlanWithDiff nodes = now.ordinary(command).planNodes(withDiff);
    if (nodes.proposal().plan().isEmpty() && request.only().isEmpty()) {
      now.refuseIfBlocked();
    }
    return new ApplyOperation.PlanWithDiff(
        nodes.proposal(),
        nodes.files(),
        Stream.concat(nodes.removed().stream(), now.findings().deletions().stream().map(Step::node))
            .distinct()
            .toList(),
        nodes.isPartial() || now.replacesNodes());
  }

  void run(PlanRunner runner) throws InterruptedException {
    ServerChanges now = begin(runner.isReviewed());
    for (int plans = 0; plans < MAX_PLANS; plans++) {
      Optional<ServerChanges> next =
          now.createsServers()
              ? create(runner, now)
              : now.onlyReplacesNodes() ? replace(runner, now) : applyNodes(runner, now);
      if (next.isEmpty()) {
        return;
      }
      now = next.get();
    }
    throw new Failure.Failed(
        RunError.REPAIRS_DO_NOT_HOLD,
        "after " + MAX_PLANS + " plans, the servers still do not match the cluster file",
        Message.of("Run %s to see what is left.", mainstay("plan")));
  }

  private ServerChanges begin(boolean isReviewed) throws InterruptedException {
    ServerChanges now = ServerChanges.observe(provided, request, isReviewed);
    for (NodeName name : ServerChanges.replacedServers(provided.file(), request)) {
      if (!now.inventory().knows(name)) {
        throw new Failure.Usage(
            ChangeError.NODE_NOT_IN_FILE,
            "--replace " + name + ": the cluster has no such node",
            Message.of("Run %s to see the nodes.", mainstay("status")));
      }
    }
    return now;
  }

  /** The plan is made again under the lock, and after each question. */
  private Optional<ServerChanges> create(PlanRunner runner, ServerChanges now)
      throws InterruptedException {
    now.refuseIfCreationIsBlocked();
    boolean isRunning = now.inventory().state() == State.RUNNING;
    ManagedCluster current =
        provided
            .cluster()
            .with(isRunning ? now.inventory().current(provided.file()) : provided.file());
    LockedPlan.Planning planning =
        () -> {
          ServerChanges fresh =
              isRunning || runner.isReviewed() ? now.again(runner.isReviewed()) : now;
          fresh.refuseIfCreationIsBlocked();
          Proposal proposal = fresh.creation();
          return PreparedPlan.of(
              proposal,
              (listeners, stop) -> {
                if (fresh.inventory().servers().isEmpty()) {
                  provided.remember(fresh.inventory().owning(fresh.steps().servers().clusterId()));
                }
                return ServerSteps.run(proposal.plan(), listeners, stop);
              });
        };
    runner.switchTo(current);
    if (!runner
            .run(
                command,
                Set.of(),
                hosts ->
                    isRunning
                        ? LockedPlan.take(current, hosts, planning)
                        : LockedPlan.withoutLock(planning.prepare()))
            .isDone()
        || ServerChanges.onlyCreates(request)) {
      return Optional.empty();
    }
    ServerChanges next = now.again(runner.isReviewed());
    // Installing Kubernetes on servers that were just approved cannot harm anything.
    if (now.inventory().servers().isEmpty()
        && next.inventory().state() == State.NEW
        && next.plan().isEmpty()
        && NodeGroups.listedNodes(provided.file()).isEmpty()) {
      runner.approveRemainingPlans();
    }
    return Optional.of(next);
  }

  private Optional<ServerChanges> applyNodes(PlanRunner runner, ServerChanges now)
      throws InterruptedException {
    runner.switchTo(now.target());
    now.ordinary(command).run(runner);
    boolean wasBlocked = !now.inventory().doubt().isEmpty();
    if (runner.result().exitCode() != 0
        || !request.only().isEmpty()
        || !(wasBlocked || now.replacesNodes())) {
      provided.inventory(Set.of());
      return Optional.empty();
    }
    // A repair may have brought the API back. Reboots and updates must not be repeated.
    ServerChanges next =
        ServerChanges.observe(
            provided,
            new ApplyRequest(
                new PlanChanges.Wishes(
                    ServerChanges.replacedServers(provided.file(), request),
                    request.options().drainTimeout(),
                    Set.of()),
                request.removable(),
                List.of()),
            runner.isReviewed());
    next.refuseIfBlocked();
    return Optional.of(next)
        .filter(_ ->
            !next.plan().isEmpty() || !next.plan().members().equals(next.inventory().members()));
  }

  private Optional<ServerChanges> replace(PlanRunner runner, ServerChanges now)
      throws InterruptedException {
    runner.switchTo(provided.cluster().with(provided.file()));
    runner.run(
        command,
        Set.of(),
        _ -> {
          Proposal proposal = now.again(runner.isReviewed()).replacement();
          return LockedPlan.withoutLock(
              PreparedPlan.of(
                  proposal,
                  (listeners, stop) -> ServerSteps.run(proposal.plan(), listeners, stop)));
        });
    // The monthly limit was checked without the stray servers.
    return runner.result().exitCode() == 0
            && request.only().isEmpty()
            && !now.plan().deletions().isEmpty()
        ? Optional.of(now.again(runner.isReviewed()))
        : Optional.empty();
  }
}
