package dev.mainstay.operations.autopilot;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.BundleException;
import dev.mainstay.cluster.changes.ApplyChanges;
import dev.mainstay.cluster.changes.ApplyContext;
import dev.mainstay.cluster.changes.Changes;
import dev.mainstay.cluster.changes.RequireConsent;
import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.cluster.lock.ClusterLock;
import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.cluster.logbook.LogbookStore;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.Scope;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.verify.VerifyFeature;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Wait;
import dev.mainstay.features.autopilot.policy.StepPolicy;
import dev.mainstay.features.autopilot.replacement.AppliedSpec;
import dev.mainstay.features.autopilot.replacement.KnownAbsent;
import dev.mainstay.features.autopilot.run.LocatedCluster;
import dev.mainstay.features.autopilot.run.MaintenanceGates;
import dev.mainstay.features.autopilot.run.RetireDeadNode;
import dev.mainstay.features.servers.Departure;
import dev.mainstay.features.servers.removal.ServerRemovalFeature;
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
import dev.mainstay.operations.run.LockedPlan;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PlanRunner;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Proposal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Makes the plans of one task.
 *
 * @param target the cluster with the applied configuration after the task
 * @param permit for the server that the task deletes
 */
record TaskPlans(
    ManagedCluster target,
    KnownAbsent hosts,
    AppliedSpec applied,
    Task task,
    Optional<ServerRemovalFeature.Permit> permit) {
  /**
   * The plans that take {@code cluster} to its {@code applied} configuration after {@code changes}.
   */
  static TaskPlans of(
      ManagedCluster cluster,
      KnownAbsent hosts,
      AppliedSpec applied,
      List<Change> changes,
      Task task) {
    return new TaskPlans(
        new ManagedCluster(
            cluster.file(),
            applied.toPlan(changes),
            _ -> hosts,
            cluster.bundles(),
            cluster.clock()),
        hosts,
        applied,
        task,
        Optional.empty());
  }

  TaskPlans with(ServerRemovalFeature.Permit allowed) {
    return new TaskPlans(target, hosts, applied, task, Optional.of(allowed));
  }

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
        options,
        Consent.Level.NONE,
        options.arguments(),
        permit.stream().flatMap(one -> one.departures().stream()).map(Departure::allowed).toList(),
        permit.<Feature>map(ServerRemovalFeature::new).stream().toList(),
        false);
  }

  private Optional<AutopilotSpec.Maintenance> maintenance() {
    return target.spec().get(AutopilotKeys.AUTOPILOT).maintenance();
  }

  private Optional<Window> window() {
    return maintenance().map(AutopilotSpec.Maintenance::window);
  }

  /** The next plan, which the policy allows. Its checks call {@code suspend} to stop the run. */
  Changes next(Consumer<String> suspend, Wait.Condition mustGrow) throws InterruptedException {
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
      plan = new MaintenanceGates(window().orElseThrow(), suspend, mustGrow).addTo(plan);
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

  /**
   * The plan of {@code changes}, which runs under the caller's {@code lock} after {@code start}.
   */
  LockedPlan locked(ClusterLock lock, Changes changes, Start start) {
    ApplyChanges.Run run = target.changes(hosts).under(lock, changes, context());
    return new LockedPlan(
        described(
            new PreparedPlan(
                proposal(changes),
                Map.of(),
                (listeners, _) -> {
                  start.run();
                  return run.carryOut(listeners);
                })),
        run.stop(),
        () -> {});
  }

  /** Runs before the first step of a plan. */
  interface Start {
    void run() throws InterruptedException;
  }

  PreparedPlan described(PreparedPlan plan) {
    return plan.with(Map.of(PlanRunner.CHANGES, Change.describe(task.changes())));
  }

  /**
   * Throws {@link Failure.Locked} if the logbook has changed since the decision, or autopilot was
   * paused.
   */
  void requireCurrent() throws InterruptedException {
    ClusterSpec spec = target.spec();
    LogbookStore.Reading reading =
        new LogbookStore(hosts).read(spec.masters()).requireMajorityOf(spec);
    if (reading.logbook().sequence() != task.sequence() || reading.pause().paused()) {
      throw LocatedCluster.outdated();
    }
  }

  Logbook update(ClusterLock lock, UnaryOperator<Logbook> change) throws InterruptedException {
    lock.ensureHeld();
    return new LogbookStore(hosts).update(target.spec(), change, target.clock().instant());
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
