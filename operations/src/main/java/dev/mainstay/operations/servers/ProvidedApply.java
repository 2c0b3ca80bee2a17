package dev.mainstay.operations.servers;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.changes.ChangeError;
import dev.mainstay.cluster.nodes.gate.Consent;
import dev.mainstay.cluster.servers.Inventory;
import dev.mainstay.cluster.servers.Inventory.State;
import dev.mainstay.cluster.servers.Labels;
import dev.mainstay.cluster.servers.ServerSteps;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.operations.run.LockedPlan;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.PlanRunner;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.RunError;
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
 * 2. An ordinary apply, which ends by deleting the servers that are no longer needed. Running nodes
 *    leave only in an apply in which no node joins.
 * 3. A plan that replaces the outdated nodes. It comes last, so it includes no other pending edit.
 * </pre>
 *
 * <p>If a server cannot be created or a node may not leave, the apply does all other work, and then
 * fails with that cause.
 *
 * @param command the name of the run in the journal
 */
public record ProvidedApply(
    ProvidedCluster provided, NodeApply nodes, ServerRequest request, String command) {
  private static final int MAX_PLANS = 10;

  /** The first plan. */
  public NodeApply.Preview plan(boolean withDiff) throws InterruptedException {
    ServerChanges now = begin(Consent.Level.REVIEWED);
    if (now.createsServers()) {
      refuseBeforeOrdering(now);
      return new NodeApply.Preview(now.creation(), List.of(), List.of(), true);
    }
    if (now.onlyReplacesNodes()) {
      return new NodeApply.Preview(
          now.replacement(), List.of(), List.of(), !now.plan().deletions().isEmpty());
    }
    NodeApply.Preview ordinary = now.preview(request.only(), withDiff);
    if (ordinary.proposal().plan().isEmpty() && request.only().isEmpty()) {
      refuse(now.obstacle());
    }
    return new NodeApply.Preview(
        ordinary.proposal(),
        ordinary.files(),
        Stream.concat(
                ordinary.removed().stream(),
                now.plan().deletions().stream().map(server -> Labels.node(server).value()))
            .distinct()
            .toList(),
        ordinary.isPartial() || now.hasLaterPlan());
  }

  /** Fails if a server cannot be ordered, and returns a warning if that is unknown. */
  public Optional<Problem> check() throws InterruptedException {
    return finder().check();
  }

  public void run(PlanRunner runner) throws InterruptedException {
    ServerChanges now = begin(runner.consent());
    refuse(now.inventory().unproven(provided.file()));
    for (int plans = 0; plans < MAX_PLANS; plans++) {
      if (!request.onlyCreates()) {
        refuse(now.held().immediate());
      }
      Optional<ServerChanges> next =
          now.createsServers() && !(plans == 0 && now.deletesStraysFirst())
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

  private FindServerChanges finder() {
    return new FindServerChanges(provided, nodes, request, Optional.empty());
  }

  /** An interrupted run may already have replaced some of the nodes that the command names. */
  private ServerChanges begin(Consent.Level level) throws InterruptedException {
    ServerChanges now = finder().find(level);
    for (NodeName name : request.replaced()) {
      if (!now.inventory().knows(name) && !now.inventory().hasUsed(provided.file(), name)) {
        throw new Failure.Usage(
            ChangeError.NODE_NOT_IN_FILE,
            "--replace " + name + ": the cluster has no such node",
            Message.of("Run %s to see the nodes.", mainstay("status")));
      }
    }
    return now;
  }

  private static void refuse(Optional<Failure> why) {
    if (why.isPresent()) {
      throw why.get();
    }
  }

  /** No server is bought for a cluster file that the cluster refuses. */
  private void refuseBeforeOrdering(ServerChanges now) throws InterruptedException {
    if (now.inventory().state() == State.RUNNING
        && !request.onlyCreates()
        && !now.plan().creations().isEmpty()) {
      try {
        now.preview(List.of(), false);
      } catch (Failure.Failed | Failure.Unreachable _) {
        // The cluster is unhealthy, and the new servers may be the remedy.
      }
    }
  }

  /** The plan is made again under the lock, and after each question. */
  private Optional<ServerChanges> create(PlanRunner runner, ServerChanges now)
      throws InterruptedException {
    refuseEmptyCreation(now);
    refuseBeforeOrdering(now);
    boolean isRunning = now.inventory().state() == State.RUNNING;
    ManagedCluster current =
        provided
            .cluster()
            .with(isRunning ? now.inventory().current(provided.file()) : provided.file());
    LockedPlan.Planning planning =
        () -> {
          ServerChanges fresh =
              isRunning || runner.isReviewed() ? now.finder().find(runner.consent()) : now;
          refuse(fresh.inventory().unproven(provided.file()));
          refuseEmptyCreation(fresh);
          Proposal proposal = fresh.creation();
          return resumable(
              proposal,
              (listeners, stop) -> {
                if (fresh.inventory().servers().isEmpty()) {
                  provided.remember(fresh.inventory().owning(fresh.steps().servers().clusterId()));
                }
                return ServerSteps.run(proposal.plan(), listeners, stop);
              });
        };
    runner.switchTo(current);
    PlanResult result =
        runner.run(
            command,
            Set.of(),
            hosts ->
                isRunning
                    ? LockedPlan.take(current, hosts, planning)
                    : LockedPlan.withoutLock(planning.prepare()));
    if (!result.isDone()) {
      boolean canRepair =
          isRunning
              && request.only().isEmpty()
              && result.outcome() == PlanResult.Outcome.FAILED
              && result.lostLock().isEmpty()
              && result.firstFailure().isPresent();
      return canRepair
          ? Optional.of(
              new FindServerChanges(provided, nodes, now.finder().request(), result.firstFailure())
                  .find(runner.consent()))
          : Optional.empty();
    }
    if (request.onlyCreates()) {
      refuse(now.creationObstacle().filter(_ -> now.plan().isShort()));
      return Optional.empty();
    }
    ServerChanges next = now.finder().find(runner.consent());
    // Installing Kubernetes on servers that were just approved cannot harm anything.
    if (now.inventory().servers().isEmpty()
        && next.inventory().state() == State.NEW
        && next.plan().isEmpty()
        && NodeGroups.listedNodes(provided.file()).isEmpty()) {
      runner.approveRemainingPlans();
    }
    return Optional.of(next);
  }

  /** A change of the provider's firewall may remove the cause of a doubt. */
  private static void refuseEmptyCreation(ServerChanges now) {
    if (now.shared().isEmpty() && now.plan().creations().isEmpty()) {
      refuse(now.creationObstacle());
    }
  }

  private Optional<ServerChanges> applyNodes(PlanRunner runner, ServerChanges now)
      throws InterruptedException {
    ManagedCluster target = now.target();
    runner.switchTo(target);
    nodes.run(target, now.ordinary(request.only()), runner);
    // A repair may have brought the API back, which ends a doubt.
    return next(runner, now, now.hasLaterPlan() || !now.inventory().doubt().isEmpty());
  }

  private Optional<ServerChanges> replace(PlanRunner runner, ServerChanges now)
      throws InterruptedException {
    runner.switchTo(provided.cluster().with(provided.file()));
    runner.run(
        command,
        Set.of(),
        _ -> {
          Proposal proposal = now.finder().find(runner.consent()).replacement();
          return LockedPlan.withoutLock(
              resumable(
                  proposal,
                  (listeners, stop) -> ServerSteps.run(proposal.plan(), listeners, stop)));
        });
    return next(runner, now, !now.plan().departures().isEmpty());
  }

  private PreparedPlan resumable(Proposal proposal, PreparedPlan.Steps steps) {
    return new PreparedPlan(
        proposal, nodes.journal(request.whole()), PreparedPlan.of(proposal, steps).work());
  }

  /** The work that is left after the plan of {@code done}. */
  private Optional<ServerChanges> next(PlanRunner runner, ServerChanges done, boolean isExpected)
      throws InterruptedException {
    if (runner.result().exitCode() != 0
        || !request.only().isEmpty()
        || !(isExpected || done.obstacle().isPresent())) {
      provided.inventory(Set.of());
      if (runner.result().exitCode() == 0
          && (request.selects(ServerSteps.CREATE) || request.selects(ServerSteps.REPLACE))) {
        refuse(done.obstacle());
      }
      return Optional.empty();
    }
    FindServerChanges finder = done.finder();
    Inventory inventory = provided.inventory(Set.of());
    ServerChanges next =
        new FindServerChanges(
                provided,
                nodes,
                finder.request().afterNodes(inventory::knows),
                finder.failedOrder())
            .find(runner.consent());
    if (!next.hasWork()) {
      refuse(next.obstacle());
    }
    return Optional.of(next).filter(_ -> next.hasWork());
  }
}
