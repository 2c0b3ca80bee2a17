package dev.mainstay.operations;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.autopilot.AutopilotReason;
import dev.mainstay.cluster.changes.PlanChanges;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.servers.FirstBoot;
import dev.mainstay.cluster.servers.Inventory;
import dev.mainstay.cluster.servers.Member;
import dev.mainstay.cluster.servers.ServerError;
import dev.mainstay.cluster.servers.ServerPlan.Replacement;
import dev.mainstay.cluster.servers.ServerReason;
import dev.mainstay.cluster.servers.ServerSteps;
import dev.mainstay.cluster.servers.ServersFeature;
import dev.mainstay.cluster.servers.ServersFeature.Findings;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Reason;
import dev.mainstay.engine.RunListener;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StepResult;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.PlanRunner;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.RunError;
import dev.mainstay.operations.run.RunObserver;
import dev.mainstay.operations.servers.ProvidedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Replaces nodes one at a time. Each replacement is two ordinary applies, with their locks and
 * their checks.
 */
record ReplaceServers(ProvidedCluster provided, ServerSteps steps, ApplyRequest request) {
  Plan<Action> plan(Inventory inventory, List<Replacement> replacements) {
    List<Step<Action>> all = new ArrayList<>();
    for (Replacement one : replacements) {
      refuseLocalData(inventory, one.node());
      all.add(
          new Step<>(
              ServerSteps.REPLACE + "/" + one.node(),
              one.node().value(),
              request.options().replaced().contains(one.node())
                  ? StepReason.REPLACEMENT_ASKED
                  : ServerReason.SERVER_OUTDATED,
              "add %s on %s; then drain and remove this node, and delete %s"
                  .formatted(
                      one.successor().name(),
                      steps.describe(one.successor()),
                      steps.prices().describe(one.old())),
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
    refuseOtherWork();
    Member successor =
        steps.create(
            one.successor(), provided.cluster()::connect, FirstBoot.TIMEOUT, progress, stop);
    // The cluster was not locked while the server booted.
    Inventory before = refuseOtherWork();
    apply(
        before.with(
            provided.file(),
            Stream.concat(before.members().stream(), Stream.of(successor)).distinct().toList()),
        Set.of(),
        progress,
        stop);
    Inventory joined = provided.confirmedInventory();
    refuseLocalData(joined, one.node());
    apply(
        joined
            .with(
                provided.file(),
                joined.members().stream()
                    .filter(member -> !member.name().equals(one.node()))
                    .toList())
            .with(
                ServersFeature.FINDINGS,
                new Findings(List.of(), List.of(steps.deletion(one.old())), Optional.empty())),
        Set.of(one.node()),
        progress,
        stop);
    provided.inventory(Set.of());
    return true;
  }

  private Inventory refuseOtherWork() throws InterruptedException {
    Inventory inventory = provided.confirmedInventory();
    otherWork(
            new ApplyOperation(
                provided.cluster().with(inventory.current(provided.file())), ApplyRequest.PLAIN))
        .ifPresent(work -> {
          throw new Failure.Refused(
              RunError.PLAN_CHANGED,
              "the cluster has changed since the replacements were approved: " + work,
              "Run the same command again to review the current plan.");
        });
    return inventory;
  }

  private void refuseLocalData(Inventory inventory, NodeName node) {
    if (!request.options().replaced().contains(node)) {
      provided
          .localData(inventory, node)
          .ifPresent(data -> {
            throw new Failure.Refused(
                ServerError.SERVER_IN_USE,
                node.value(),
                "the node is outdated, but has local data: " + data,
                Message.of(
                    "Move the data first. To lose it instead, run %s.",
                    mainstay("apply --replace " + node)));
          });
    }
  }

  /** The first thing that {@code apply} would do to the nodes, or a host that it cannot reach. */
  static Optional<String> otherWork(ApplyOperation apply) throws InterruptedException {
    Proposal proposal = apply.planNodes(false).proposal();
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

  private void apply(ClusterSpec spec, Set<NodeName> removed, Progress progress, StopSignal stop)
      throws InterruptedException {
    ManagedCluster cluster = provided.cluster().with(spec);
    PlanRunner runner =
        new PlanRunner(
            cluster,
            Approval.AUTOMATIC,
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
    new ApplyOperation(
            cluster,
            new ApplyRequest(
                new PlanChanges.Wishes(Set.of(), request.options().drainTimeout(), Set.of()),
                removed,
                List.of()))
        .run(runner);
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
