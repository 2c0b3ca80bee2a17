package dev.mainstay.operations.servers;

import dev.mainstay.cluster.autopilot.AutopilotReason;
import dev.mainstay.cluster.changes.ApplyChanges;
import dev.mainstay.cluster.changes.PlanChanges;
import dev.mainstay.cluster.nodes.gate.Loss;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.servers.Departure;
import dev.mainstay.cluster.servers.FirstBoot;
import dev.mainstay.cluster.servers.Inventory;
import dev.mainstay.cluster.servers.Member;
import dev.mainstay.cluster.servers.ServerPlan.Replacement;
import dev.mainstay.cluster.servers.ServerReason;
import dev.mainstay.cluster.servers.ServerSteps;
import dev.mainstay.cluster.servers.removal.ServerRemovalFeature;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Reason;
import dev.mainstay.engine.RunListener;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StepResult;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.PlanRunner;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.RunError;
import dev.mainstay.operations.run.RunObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Replaces nodes one at a time. Each replacement is two ordinary applies, with their locks and
 * their checks.
 */
record ReplaceServers(FindServerChanges finder, ServerSteps steps) {
  /** The removal gate has allowed all {@code replacements}. */
  Plan<Action> plan(List<Replacement> replacements) {
    List<Step<Action>> all = new ArrayList<>();
    for (Replacement one : replacements) {
      all.add(
          new Step<>(
              ServerSteps.REPLACE + "/" + one.node(),
              one.node().value(),
              finder.request().replaced().contains(one.node())
                  ? StepReason.REPLACEMENT_ASKED
                  : ServerReason.SERVER_OUTDATED,
              "add %s on %s; then %sdrain and remove this node, %sand delete %s"
                  .formatted(
                      one.successor().name(),
                      steps.describe(one.successor()),
                      one.departure().removal().moves().isEmpty()
                          ? ""
                          : "move "
                              + String.join(", ", one.departure().removal().moves().keySet())
                              + " with a pause of its pods, ",
                      one.successor().group().template().isMaster()
                          ? "copy its etcd backups, "
                          : "",
                      steps.describe(one.old(), one.departure().removal().data())),
              one.successor().group().template().isMaster()
                  ? Disruption.CONTROL_PLANE
                  : Disruption.NODE,
              all.isEmpty() ? Set.of() : Set.of(all.getLast().id()),
              (ServerSteps.ServerAction) (progress, stop) -> replace(one, progress, stop)));
    }
    return new Plan<>(
        List.of(new Phase<>(ServerSteps.REPLACE, "replace the nodes, one at a time", all)));
  }

  private boolean replace(Replacement one, Progress progress, StopSignal stop)
      throws InterruptedException {
    ProvidedCluster provided = finder.provided();
    refuseChanges(one);
    Member successor =
        steps.create(
            one.successor(), provided.cluster()::connect, FirstBoot.TIMEOUT, progress, stop);
    // The cluster was not locked while the server booted.
    Inventory before = refuseChanges(one);
    apply(
        target(before, Stream.concat(before.members().stream(), Stream.of(successor)), List.of()),
        List.of(),
        progress,
        stop);
    Inventory joined = provided.confirmedInventory();
    apply(
        target(
            joined,
            joined.members().stream().filter(member -> !member.name().equals(one.node())),
            List.of(one.departure())),
        one.departure().removal().data(),
        progress,
        stop);
    provided.inventory(Set.of());
    return true;
  }

  private ManagedCluster target(
      Inventory inventory, Stream<Member> members, List<Departure> departures) {
    ServerRemovalFeature.Permit permit =
        new ServerRemovalFeature.Permit(
            steps,
            departures,
            Set.of(),
            node -> changed(node + " has joined"),
            Optional.empty(),
            finder.request().whole().arguments());
    return finder
        .provided()
        .cluster()
        .with(
            inventory
                .keeping(finder.request().file(), members.distinct().toList())
                .with(EffectiveSpec.AS_APPLIED, true)
                .with(ServerRemovalFeature.PERMIT, Optional.of(permit)));
  }

  /** {@code approved} is what the plan of the replacement has named, and the gate has allowed. */
  private ApplyChanges.Request request(List<Loss> approved) {
    return new ApplyChanges.Request(
        new PlanChanges.Wishes(Set.of(), finder.request().options().drainTimeout(), Set.of())
            .handlingVolumes(finder.request().options().volumes())
            .acceptingLosses(finder.request().options().acceptedLosses())
            .acceptingLosses(approved.stream().map(Loss::name).toList()),
        Set.of(),
        false,
        List.of());
  }

  /** Refuses unless the cluster is as it was when the replacement was approved. */
  private Inventory refuseChanges(Replacement one) throws InterruptedException {
    Inventory inventory = finder.provided().confirmedInventory();
    if (inventory.members().stream().map(Member::name).noneMatch(one.node()::equals)) {
      throw changed(one.node() + " has left");
    }
    ManagedCluster current = target(inventory, inventory.members().stream(), List.of());
    Optional<String> work =
        otherWork(finder.nodes().plan(current, request(List.of()), false).proposal());
    if (work.isPresent()) {
      throw changed(work.get());
    }
    return finder
        .provided()
        .data(
            inventory,
            data -> {
              data.refuseUnannounced(one.departure(), finder.request().movesVolumes());
              return inventory;
            });
  }

  static Failure changed(String how) {
    return new Failure.Refused(
        RunError.PLAN_CHANGED,
        "the cluster has changed since its servers were planned: " + how,
        "Run the same command again to review the current plan.");
  }

  /**
   * The first thing that {@code proposal} would do to the nodes, or a host that it cannot reach.
   */
  static Optional<String> otherWork(Proposal proposal) {
    Set<Reason> harmless =
        Set.of(
            StepReason.DESCRIPTION_DIFFERS,
            AutopilotReason.LOGBOOK_DIFFERS,
            ServerReason.SERVER_UNWANTED);
    return Stream.concat(
            proposal.unreachable().stream().map(failure -> String.valueOf(failure.getMessage())),
            proposal.plan().steps().stream()
                .filter(step -> !harmless.contains(step.reason()) && !step.action().isLook())
                .map(Step::id))
        .findFirst();
  }

  private void apply(
      ManagedCluster cluster, List<Loss> approved, Progress progress, StopSignal stop)
      throws InterruptedException {
    PlanRunner runner =
        new PlanRunner(
            cluster,
            Approval.UNATTENDED,
            new RunObserver() {
              // A plan leaves out an unreachable host, which may be the successor.
              @Override
              public void planned(Proposal proposal) {
                if (!proposal.unreachable().isEmpty()) {
                  throw proposal.unreachable().getFirst();
                }
              }

              @Override
              public List<RunListener<Action>> starting(Proposal proposal) {
                return List.of(
                    new RunListener<>() {
                      @Override
                      public void started(Step<Action> step) {
                        progress.at(step.id());
                      }

                      @Override
                      public void progressed(Step<Action> step, String text) {
                        progress.at(
                            text.startsWith(Progress.WARNING) ? text : step.id() + ": " + text);
                      }

                      @Override
                      public void ended(Step<Action> step, StepResult result) {}
                    });
              }
            },
            stop);
    runner.markAsNested();
    finder.nodes().run(cluster, request(approved), runner);
    PlanResult result = runner.result().plans().getLast();
    if (!result.isDone()) {
      throw result
          .firstFailure()
          .orElseGet(() ->
              new Failure.Failed(
                  GeneralError.INTERRUPTED,
                  "the replacement has not finished",
                  "Run the same command again to resume."));
    }
  }
}
