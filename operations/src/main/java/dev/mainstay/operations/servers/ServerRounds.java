package dev.mainstay.operations.servers;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.changes.ChangeError;
import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.features.servers.Inventory.State;
import dev.mainstay.features.servers.Labels;
import dev.mainstay.features.servers.ServerSteps;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.operations.apply.NodeRound;
import dev.mainstay.operations.apply.RequestJournal;
import dev.mainstay.operations.run.LockedPlan;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.PlanRunner;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Preview;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.Round;
import dev.mainstay.ssh.Hosts;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses the rounds of an apply for a cluster with a provider. Each round starts from a new
 * inventory, and is the first of these that has work to do:
 *
 * <pre>
 * 1. A plan that creates the missing servers.
 * 2. An ordinary plan for the nodes, which ends by deleting the servers that are no longer needed.
 *    Running nodes leave only in a plan in which no node joins.
 * 3. An outline that replaces the outdated nodes. It comes last, so it includes no other pending edit.
 * </pre>
 *
 * <p>If a server cannot be created or a node may not leave, the apply does all other work, and then
 * fails with that cause.
 */
public record ServerRounds(ProvidedCluster provided, PlanRunner runner) {
  /** The first plan. */
  public static Preview preview(ProvidedCluster provided, RunOptions request, boolean withDiff)
      throws InterruptedException {
    ServerChanges now = begin(provided, request, Consent.Level.REVIEWED);
    if (now.createsServers()) {
      refuseBeforeOrdering(now);
      return new Preview(now.creation(), List.of(), List.of(), true);
    }
    if (now.onlyReplacesNodes()) {
      return new Preview(
          now.replacement(), List.of(), List.of(), !now.plan().deletions().isEmpty());
    }
    Preview ordinary =
        now.nodes(request, NodeRound::sequel).preview(Consent.Level.REVIEWED, withDiff);
    if (ordinary.proposal().plan().isEmpty() && request.only().isEmpty()) {
      Failure.throwIfPresent(now.obstacle());
    }
    return new Preview(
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
  public static Optional<Problem> check(ProvidedCluster provided) throws InterruptedException {
    return new FindServerChanges(provided, RunOptions.NONE, Optional.empty()).check();
  }

  public Round first(RunOptions request) throws InterruptedException {
    ServerChanges now = begin(provided, request, runner.consent());
    Failure.throwIfPresent(now.inventory().unproven(provided.file()));
    return choose(now, now.deletesStraysFirst());
  }

  /** An interrupted run may already have replaced some of the nodes that the command names. */
  private static ServerChanges begin(
      ProvidedCluster provided, RunOptions request, Consent.Level level)
      throws InterruptedException {
    ServerChanges now = new FindServerChanges(provided, request, Optional.empty()).find(level);
    for (NodeName name : now.finder().replaced()) {
      if (!now.inventory().knows(name) && !now.inventory().hasUsed(provided.file(), name)) {
        throw new Failure.Usage(
            ChangeError.NODE_NOT_IN_FILE,
            "--replace " + name + ": the cluster has no such node",
            Message.of("Run %s to see the nodes.", mainstay("status")));
      }
    }
    return now;
  }

  Round choose(ServerChanges now, boolean postponesOrders) throws InterruptedException {
    if (!now.finder().onlyCreates()) {
      Failure.throwIfPresent(now.held().immediate());
    }
    if (now.createsServers() && !postponesOrders) {
      refuseEmptyCreation(now);
      refuseBeforeOrdering(now);
      return new Creation(this, now);
    }
    return now.onlyReplacesNodes()
        ? new Replacement(this, now)
        : now.nodes(now.request(), (round, result) -> afterNodes(now, round, result));
  }

  private ServerChanges find(RunOptions request, Optional<Failure> failedOrder)
      throws InterruptedException {
    return new FindServerChanges(provided, request, failedOrder).find(runner.consent());
  }

  private Optional<Round> afterNodes(ServerChanges done, NodeRound round, PlanResult result)
      throws InterruptedException {
    Set<NodeName> removable = new HashSet<>(round.rest().removable());
    removable.addAll(done.removableLater());
    RunOptions rest = round.rest().removing(removable);
    if (round.sequel(result).isPresent()) {
      return Optional.of(choose(find(rest, done.finder().failedOrder()), done.createsServers()));
    }
    // A repair may have brought the API back, which ends a doubt.
    return after(done, rest, result, done.hasLaterPlan() || !done.inventory().doubt().isEmpty());
  }

  /** The round for the servers that follows the plan of {@code done}, if one {@code isExpected}. */
  private Optional<Round> after(
      ServerChanges done, RunOptions rest, PlanResult result, boolean isExpected)
      throws InterruptedException {
    if (result.exitCode() != 0
        || !rest.only().isEmpty()
        || !(isExpected || done.obstacle().isPresent())) {
      // This machine must remember the current nodes, in case the provider is down next time.
      provided.inventory(Set.of());
      if (result.exitCode() == 0
          && (rest.selects(ServerSteps.CREATE) || rest.selects(ServerSteps.REPLACE))) {
        Failure.throwIfPresent(done.obstacle());
      }
      return Optional.empty();
    }
    ServerChanges next = find(rest, done.finder().failedOrder());
    if (next.hasWork()) {
      return Optional.of(choose(next, false));
    }
    Failure.throwIfPresent(next.obstacle());
    return Optional.empty();
  }

  /** A change of the provider's firewall may remove the cause of a doubt. */
  private static void refuseEmptyCreation(ServerChanges now) {
    if (now.shared().isEmpty() && now.plan().creations().isEmpty()) {
      Failure.throwIfPresent(now.creationObstacle());
    }
  }

  /** No server is bought for a cluster file that the cluster refuses. */
  private static void refuseBeforeOrdering(ServerChanges now) throws InterruptedException {
    if (now.inventory().state() == State.RUNNING
        && !now.finder().onlyCreates()
        && !now.plan().creations().isEmpty()) {
      try {
        now.pendingWork();
      } catch (Failure.Failed | Failure.Unreachable _) {
        // The cluster is unhealthy, and the new servers may be the remedy.
      }
    }
  }

  /** A plan whose steps need no cluster. */
  static PreparedPlan prepared(Proposal proposal, RunOptions request) {
    return PreparedPlan.running(proposal, ServerSteps::runner).with(RequestJournal.write(request));
  }

  /**
   * Creates the missing servers. Its plan is made again under the lock, and after each question.
   */
  private record Creation(ServerRounds rounds, ServerChanges now) implements Round {
    private boolean isRunning() {
      return now.inventory().state() == State.RUNNING;
    }

    @Override
    public ManagedCluster cluster() {
      ManagedCluster written = rounds.provided.cluster();
      return isRunning() ? written.with(now.inventory().current(written.spec())) : written;
    }

    @Override
    public LockedPlan open(Hosts hosts, Consent.Level level) throws InterruptedException {
      return isRunning()
          ? LockedPlan.take(cluster(), hosts, () -> prepare(now.finder().find(level)))
          : LockedPlan.withoutLock(
              prepare(level == Consent.Level.REVIEWED ? now.finder().find(level) : now));
    }

    private PreparedPlan prepare(ServerChanges fresh) {
      Failure.throwIfPresent(fresh.inventory().unproven(rounds.provided.file()));
      refuseEmptyCreation(fresh);
      PreparedPlan plan = prepared(fresh.creation(), now.request());
      return new PreparedPlan(
          plan.proposal(),
          plan.facts(),
          (listeners, stop) -> {
            if (fresh.inventory().servers().isEmpty()) {
              rounds.provided.remember(
                  fresh.inventory().owning(fresh.steps().servers().clusterId()));
            }
            return plan.work().run(listeners, stop);
          });
    }

    @Override
    public Optional<Round> next(PlanResult result) throws InterruptedException {
      if (!result.isDone()) {
        boolean canRepair =
            isRunning()
                && now.request().only().isEmpty()
                && result.outcome() == PlanResult.Outcome.FAILED
                && result.lostLock().isEmpty()
                && result.firstFailure().isPresent();
        return canRepair
            ? Optional.of(rounds.choose(rounds.find(now.request(), result.firstFailure()), false))
            : Optional.empty();
      }
      if (now.finder().onlyCreates()) {
        Failure.throwIfPresent(now.creationObstacle().filter(_ -> now.plan().isShort()));
        return Optional.empty();
      }
      ServerChanges next = now.finder().find(rounds.runner.consent());
      // Installing Kubernetes on servers that were just approved cannot harm anything.
      if (now.inventory().servers().isEmpty()
          && next.inventory().state() == State.NEW
          && next.plan().isEmpty()
          && NodeGroups.listedNodes(rounds.provided.file()).isEmpty()) {
        rounds.runner.approveRemainingPlans();
      }
      return Optional.of(rounds.choose(next, false));
    }
  }

  /** Mutable: the outline that replaces nodes. It is made again after each question. */
  private static final class Replacement implements Round {
    private final ServerRounds rounds;
    private final ServerChanges now;
    private boolean wasOpened;

    Replacement(ServerRounds rounds, ServerChanges now) {
      this.rounds = rounds;
      this.now = now;
    }

    @Override
    public ManagedCluster cluster() {
      return rounds.provided.cluster();
    }

    @Override
    public LockedPlan open(Hosts hosts, Consent.Level level) throws InterruptedException {
      ServerChanges fresh = wasOpened ? now.finder().find(level) : now;
      if (wasOpened && !fresh.onlyReplacesNodes()) {
        throw ReplaceServer.changed("other work is needed first");
      }
      wasOpened = true;
      return LockedPlan.withoutLock(prepared(fresh.replacement(), now.request()));
    }

    @Override
    public Optional<Round> next(PlanResult result) throws InterruptedException {
      return rounds.after(
          now, now.request().withoutMaintenance(), result, !now.plan().departures().isEmpty());
    }
  }
}
