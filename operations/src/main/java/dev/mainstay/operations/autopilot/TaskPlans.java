package dev.mainstay.operations.autopilot;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.BundleException;
import dev.mainstay.cluster.changes.ApplyContext;
import dev.mainstay.cluster.changes.Changes;
import dev.mainstay.cluster.changes.RequireConsent;
import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.cluster.logbook.LogbookStore;
import dev.mainstay.cluster.pipeline.Scope;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.verify.VerifyFeature;
import dev.mainstay.engine.Plan;
import dev.mainstay.features.autopilot.policy.StepPolicy;
import dev.mainstay.features.autopilot.replacement.AppliedSpec;
import dev.mainstay.features.autopilot.replacement.KnownAbsent;
import dev.mainstay.features.autopilot.run.MaintenanceGates;
import dev.mainstay.features.autopilot.run.RetireDeadNode;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.autopilot.AutopilotSpec;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.autopilot.Change.Kind;
import dev.mainstay.model.autopilot.Window;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Proposal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Makes the plans of one task.
 *
 * @param target the cluster with the applied configuration after the task
 */
record TaskPlans(ManagedCluster target, KnownAbsent hosts, AppliedSpec applied, Task task) {

  /**
   * After its window, or together with a move, an interrupted update only returns its node to
   * service.
   */
  ApplyContext context() {
    boolean mayUpdate =
        applied.logbook().pending().isEmpty()
            || (task.changes().size() == 1
                && window().flatMap(window -> window.openSince(task.at())).isPresent());
    Set<NodeName> updated =
        Change.find(task.changes(), Kind.UPDATE_OS)
            .filter(_ -> mayUpdate)
            .map(change -> Set.of(change.nodeName()))
            .orElse(Set.of());
    Duration drainTimeout =
        maintenance()
            .map(AutopilotSpec.Maintenance::drainTimeout)
            .orElse(AutopilotSpec.Maintenance.DEFAULT_DRAIN_TIMEOUT);
    RunOptions options =
        RunOptions.NONE
            .within(Scope.only(task.changes()))
            .drainingFor(drainTimeout)
            .updatingOs(updated);
    // The logbook judges the result, so no plan ends with the final check.
    return new ApplyContext(
        options, Consent.Level.NONE, options.arguments(), List.of(), List.of(), false);
  }

  private Optional<AutopilotSpec.Maintenance> maintenance() {
    return target.spec().get(AutopilotKeys.AUTOPILOT).maintenance();
  }

  private Optional<Window> window() {
    return maintenance().map(AutopilotSpec.Maintenance::window);
  }

  /** The next plan, which the policy allows. Its checks call {@code suspend} to stop the run. */
  Changes next(Consumer<String> suspend) throws InterruptedException {
    Changes changes = ordinaryPlan();

    StepPolicy policy = new StepPolicy(target.spec(), task.changes());
    Plan<Action> plan =
        policy.check(task.onlyMoves() ? policy.withoutUpgrade(changes.plan()) : changes.plan());
    if (changes.danger().isPresent()) {
      // The steps that were left out lose nothing.
      changes = changes.with(plan).withLosses(hosts, context());
    }
    new RequireConsent(changes, context()).forLosses();
    // A joined spare stays in any case, and another attempt would not repeat the test.
    plan = VerifyFeature.onlyWarning(plan);
    Optional<NodeSpec> rebooted =
        Change.find(applied.logbook().pending(), Kind.UPDATE_OS)
            .map(Change::nodeName)
            .flatMap(target.spec()::node);
    if (rebooted.isPresent() && !changes.isPartial()) {
      plan = MaintenanceGates.resumingFencing(plan, target.spec(), rebooted.get());
    }
    if (window().isPresent()) {
      plan = new MaintenanceGates(window().orElseThrow(), suspend).addTo(plan);
    }
    return changes.with(withRetirement(plan, changes, suspend));
  }

  private Plan<Action> withRetirement(Plan<Action> plan, Changes changes, Consumer<String> suspend)
      throws InterruptedException {
    List<Change> replacements =
        task.changes().stream().filter(change -> change.kind() == Kind.REPLACE).toList();
    if (replacements.isEmpty()) {
      return plan;
    }
    Set<String> retired =
        new LogbookStore(hosts)
            .read(target.spec().masters())
            .requireMajorityOf(target.spec())
            .logbook()
            .retired();
    List<Change> open =
        replacements.stream().filter(change -> !retired.contains(change.node())).toList();
    // A plan leaves out an unreachable host, and would only remove the dead node.
    for (Change change : open) {
      Failure unreachable = changes.unreachable().get(new NodeName(change.to()));
      if (unreachable != null) {
        throw unreachable;
      }
    }
    ClusterSpec before = applied.toObserve(applied.logbook().pending());
    return open.isEmpty()
        ? plan
        : new RetireDeadNode(
                before,
                open.stream().map(change -> before.node(change.nodeName()).orElseThrow()).toList(),
                hosts.hosts(),
                suspend)
            .addTo(plan, open.stream().map(Change::to).collect(Collectors.toSet()));
  }

  private Changes ordinaryPlan() throws InterruptedException {
    try {
      return target.changes(hosts).plan(target.spec(), target.bundles(), context());
    } catch (BundleException unavailable) {
      throw new Failure.Failed(
          unavailable.code(), unavailable.where(), unavailable.what(), unavailable.remedy());
    }
  }

  Proposal proposal(Changes changes) {
    return new Proposal(
        changes.spec(),
        changes.plan(),
        changes.warnings(),
        List.of(),
        List.of(),
        Optional.empty(),
        new Proposal.Wording(
            Message.from(
                changes.isPartial()
                    ? "Planning the remaining changes."
                    : "Autopilot has finished this action."),
            mainstay("autopilot resume")));
  }
}
