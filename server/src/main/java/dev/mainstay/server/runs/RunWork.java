package dev.mainstay.server.runs;

import dev.mainstay.cluster.changes.ChangeError;
import dev.mainstay.cluster.etcd.BackupEtcd;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.gate.LossError;
import dev.mainstay.cluster.gate.VolumeHandling;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.engine.RunListener;
import dev.mainstay.engine.StepResult;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.features.drill.Drill;
import dev.mainstay.features.drill.DrillReport;
import dev.mainstay.features.drill.Fault;
import dev.mainstay.features.drill.RunDrill;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.features.volumes.backup.VolumeBackups;
import dev.mainstay.features.volumes.rebuild.RebuildError;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.operations.DrillOperation;
import dev.mainstay.operations.DrillRequest;
import dev.mainstay.operations.autopilot.Task;
import dev.mainstay.operations.json.PlanJson;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.Preview;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.RunObserver;
import dev.mainstay.operations.volumes.VolumeQueries;
import dev.mainstay.server.clusters.Workspace;
import dev.mainstay.server.notifications.Event;
import dev.mainstay.server.storage.RandomText;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Plans and performs one run by calling its operation. It starts no plan that the approval does not
 * cover.
 */
final class RunWork {
  private static final String FIRST_OF_SEVERAL =
      "Another plan follows this one. It becomes a new run, which needs its own approval.";

  private static final String REJOIN =
      "If this restore rebuilds the cluster on one master, the approval also covers the apply of"
          + " this revision that then joins the other nodes.";

  private static final String ABANDONS_VOLUMES =
      "The volumes of the nodes that are removed or replaced are neither moved nor restored.";

  private static final String CLAIMS_WAIT =
      "All steps have succeeded, and the cluster is running again, but some claims have no volume.";

  static final Outcome PLAN_CHANGED =
      new Outcome(
          RunState.LAPSED,
          "The plan or a secret has changed since the plan was made. Nothing was changed.");

  static final Outcome AUTOPILOT_INTERRUPTED =
      new Outcome(
          RunState.STOPPED,
          "The run was interrupted. Unless autopilot is paused, it continues in a new run.");

  private final Run run;
  private final RunRequest request;
  private final Workspace workspace;
  private final RunContext context;
  private final Recorder recorder;
  private final Map<String, String> unknownHostKeys = new ConcurrentHashMap<>();

  /** {@code nothingToDo} is present if the plan has no steps. */
  record Planned(
      Review review, ReviewedSteps steps, Optional<String> nothingToDo, boolean reachedAllHosts) {}

  /** How an attempt ended. {@code rest} is the run that must follow. */
  record Outcome(
      RunState state, String message, Optional<DrillResult> drill, Optional<RunRequest> rest) {
    Outcome(RunState state, String message) {
      this(state, message, Optional.empty(), Optional.empty());
    }
  }

  RunWork(Run run, Workspace workspace, RunContext context, Recorder recorder) {
    this.run = run;
    this.request = run.request();
    this.workspace = workspace;
    this.context = context;
    this.recorder = recorder;
  }

  /** The keys that hosts have presented so far and that are neither pinned nor trusted. */
  Map<String, String> unknownHostKeys() {
    return Map.copyOf(unknownHostKeys);
  }

  private ManagedCluster cluster() {
    return workspace.cluster(this::trusts, recorder::note);
  }

  private boolean trusts(NodeSpec node, String fingerprint) {
    if (fingerprint.equals(request.trust().get(node.name().value()))) {
      return true;
    }
    unknownHostKeys.put(node.name().value(), fingerprint);
    return false;
  }

  Planned plan() throws InterruptedException {
    ManagedCluster cluster = cluster();
    if (request.kind() == RunKind.DRILL) {
      Drill drill = drill(cluster);
      Review review =
          new Review(
              digest(drill),
              Review.NO_STEPS,
              List.of("The fault lasts " + drill.lasts().toSeconds() + " seconds on each target."),
              Optional.of(DrillRequest.danger(drill)),
              List.of(),
              cluster.spec().kubernetes().toString(),
              false,
              Map.of(),
              Optional.empty());
      return new Planned(review, ReviewedSteps.NONE, Optional.empty(), true);
    }
    Preview planned = context.operations().plan(request, workspace, cluster);
    Proposal proposal = planned.proposal();
    // A rebuild generates no values, and a second plan would read all its backups again.
    boolean mayGenerateValues =
        request.kind() != RunKind.REBUILD
            && proposal.plan().steps().stream().anyMatch(step -> !Proposal.details(step).isEmpty());
    ReviewedSteps steps =
        ReviewedSteps.of(
            proposal,
            mayGenerateValues
                ? context.operations().operation(request, workspace, cluster, List.of()).plan()
                : proposal,
            workspace.secretsDigest());
    boolean hasSequel =
        request.kind() == RunKind.APPLY
            && (planned.isPartial()
                || !proposal.spec().kubernetes().equals(cluster.spec().kubernetes()));
    Review review =
        new Review(
            steps.digest(),
            workspace.shown(PlanJson.of(proposal, Map.of()).with(planned.files()), PlanJson.class),
            Stream.of(
                    proposal.notes().stream().map(workspace::shown),
                    newSecrets().filter(_ -> request.kind().appliesFiles()),
                    Stream.of(REJOIN).filter(_ -> request.kind() == RunKind.RESTORE),
                    Stream.of(FIRST_OF_SEVERAL).filter(_ -> hasSequel))
                .flatMap(notes -> notes)
                .toList(),
            Stream.concat(
                    Stream.concat(
                        danger(planned)
                            .filter(
                                _ -> request.kind() == RunKind.APPLY || proposal.danger().isEmpty())
                            .stream(),
                        proposal.danger().stream()),
                    request
                        .volumes()
                        .filter(choice ->
                            choice == VolumeHandling.ABANDON && request.kind() == RunKind.APPLY)
                        .map(_ -> ABANDONS_VOLUMES)
                        .stream())
                .reduce((first, second) -> first + " " + second),
            planned.removed(),
            proposal.spec().kubernetes().toString(),
            planned.isPartial(),
            Map.of(),
            proposal
                .danger()
                .map(danger -> Loss.names(danger, proposal.warnings()))
                .filter(names -> !names.isEmpty()));
    return new Planned(
        review,
        steps,
        Optional.of(workspace.shown(proposal.wording().nothingToDo()))
            .filter(_ -> proposal.plan().isEmpty()),
        proposal.unreachable().isEmpty());
  }

  /** No diff shows a secret, so the approver is told which ones have changed. */
  private Stream<String> newSecrets() {
    return context
        .workspaces()
        .secrets()
        .installableSince(run.cluster(), context.runs().lastApplied(run.cluster()))
        .stream()
        .map(secret ->
            "The secret `%s` has a new value, which %s set at %s."
                .formatted(
                    secret.name(),
                    secret.updatedBy(),
                    secret.updatedAt().truncatedTo(ChronoUnit.SECONDS)));
  }

  private Optional<String> danger(Preview planned) {
    List<String> names =
        Stream.of(
                planned.removed().stream(),
                request.replace().stream(),
                planned.proposal().plan().steps().stream()
                    .filter(step -> step.reason() == StepReason.ROLE_CHANGED)
                    .map(step -> step.node()))
            .flatMap(all -> all)
            .distinct()
            .toList();
    return Optional.of(
            "This removes "
                + String.join(", ", names)
                + " from the cluster, with any data stored there.")
        .filter(_ -> !names.isEmpty());
  }

  /**
   * Performs the run. If an earlier attempt has started it, the remaining work is planned again,
   * and may consist only of approved steps.
   *
   * @param onStart called before the first change
   */
  Outcome perform(StopSignal stop, Runnable onStart) throws InterruptedException {
    ManagedCluster cluster = cluster();
    if (request.kind().isBackup()) {
      onStart.run();
      return request.kind() == RunKind.BACKUP ? backUp(cluster) : backUpVolumes(cluster);
    }
    if (request.kind() == RunKind.AUTOPILOT) {
      return runAutopilot(cluster, stop, onStart);
    }
    Review approved = context.runs().review(run).orElseThrow();
    if (request.kind() == RunKind.DRILL) {
      return runDrill(cluster, approved, stop, onStart);
    }
    ReviewedSteps steps = context.runs().reviewedSteps(run);
    Approval approval =
        run.startedAt().isPresent() ? Approval.AUTOMATIC : new Approval.Given(steps.planDigest());
    AtomicBoolean hasStarted = new AtomicBoolean();
    AtomicBoolean needsApproval = new AtomicBoolean();
    Consumer<Proposal> guard =
        proposal -> {
          // Workers lose their pods if they wait for an approval after a rebuild.
          boolean isRejoin = request.kind() == RunKind.RESTORE && hasStarted.get();
          if (!isRejoin && !steps.cover(proposal, workspace.secretsDigest())) {
            needsApproval.set(true);
            stop.request();
          }
        };
    Runnable start =
        () -> {
          hasStarted.set(true);
          onStart.run();
        };
    List<PlanResult> results;
    try {
      results =
          context
              .operations()
              .operation(request, workspace, cluster, approved.removes())
              .run(approval, observer(guard, start), stop)
              .plans();
    } catch (Failure.Refused refused) {
      // Only an apply has a rest. Any other request would repeat what the run has done.
      if (request.kind() == RunKind.APPLY
          && (refused.code() == ChangeError.REMOVAL_NOT_CONFIRMED
              || refused.code() == LossError.LOSS_NOT_ACCEPTED)) {
        return notCovered(approved, hasStarted.get());
      }
      if (refused.code() == RebuildError.REBUILD_CLAIM_WAITS && hasStarted.get()) {
        return new Outcome(RunState.FAILED, CLAIMS_WAIT + "\n" + workspace.describe(refused));
      }
      throw refused;
    } catch (Failure.Usage obsolete) {
      // Another run has used or deleted the copy, or has ended the transfer.
      if (obsolete.code() == VolumeError.VOLUME_NOT_FOUND && !hasStarted.get()) {
        recorder.note(obsolete.text());
        return notCovered(approved, false);
      }
      throw obsolete;
    }
    // An apply continues with its repairs after a failed order, but the approval does not cover
    // them.
    PlanResult last =
        results.stream()
            .filter(result -> result.outcome() == PlanResult.Outcome.FAILED)
            .findFirst()
            .orElse(results.getLast());
    if (needsApproval.get() && last.outcome() != PlanResult.Outcome.FAILED) {
      return notCovered(approved, hasStarted.get());
    }
    if (last.isDone()) {
      // An empty plan starts nothing, but its revision still becomes the current one.
      onStart.run();
    }
    return outcome(last);
  }

  /**
   * The outcome if the next plan is not approved. {@code isComplete} says whether this attempt has
   * completed the approved one.
   */
  private Outcome notCovered(Review approved, boolean isComplete) {
    if (isComplete) {
      return new Outcome(
          RunState.SUCCEEDED,
          "More work is left, which needs its own approval.",
          Optional.empty(),
          Optional.of(FollowUp.rest(request, approved)));
    }
    return run.startedAt().isEmpty()
        ? PLAN_CHANGED
        : new Outcome(
            RunState.LAPSED,
            "The run was interrupted, and the remaining work differs from the approved plan. The"
                + " completed steps are kept. A new run plans the rest, and needs its own"
                + " approval.",
            Optional.empty(),
            Optional.of(request));
  }

  private RunObserver observer(Consumer<Proposal> onPlanned, Runnable onStart) {
    return new RunObserver() {
      @Override
      public void planned(Proposal proposal) {
        onPlanned.accept(proposal);
      }

      @Override
      public List<RunListener<Action>> starting(Proposal proposal) {
        onStart.run();
        proposal.warnings().forEach(warning -> note(warning.report()));
        proposal.unreachable().forEach(failure -> note(failure.report()));
        recorder.planned(proposal.plan());
        return List.of(recorder);
      }

      @Override
      public void note(Message message) {
        recorder.note(message.toString());
      }
    };
  }

  private Outcome outcome(PlanResult result) {
    Proposal proposal = result.proposal();
    if (result.outcome() == PlanResult.Outcome.INTERRUPTED) {
      return new Outcome(RunState.STOPPED, "The run was stopped. The completed steps are kept.");
    }
    if (result.exitCode() == 0) {
      return new Outcome(
          RunState.SUCCEEDED,
          workspace.shown(
              proposal.plan().isEmpty()
                  ? proposal.wording().nothingToDo()
                  : proposal.wording().success()));
    }
    String why =
        Stream.of(
                result.steps().values().stream()
                    .filter(step -> step.outcome() == StepResult.Outcome.FAILED)
                    .map(StepResult::detail),
                result.lostLock().stream().map(Failure::text),
                proposal.unreachable().stream().map(Failure::text),
                result.certificates().stream()
                    .flatMap(proof -> proof.violations().stream())
                    .map(String::valueOf))
            .flatMap(texts -> texts)
            .findFirst()
            .orElse("Not all steps succeeded. See the log.");
    return new Outcome(RunState.FAILED, workspace.shown(why));
  }

  /**
   * The approval of the applied configuration covers the task, and autopilot's policy checks each
   * step.
   */
  private Outcome runAutopilot(ManagedCluster cluster, StopSignal stop, Runnable onStart)
      throws InterruptedException {
    Task task = context.runs().task(run).orElseThrow();
    PlanResult last;
    try {
      last =
          context
              .operations()
              .autopilot(cluster, task)
              .run(Approval.AUTOMATIC, observer(_ -> {}, onStart), stop)
              .plans()
              .getLast();
    } catch (Failure.Locked faster) {
      return new Outcome(
          RunState.LAPSED, "Another run was faster. Autopilot decides again in its next round.");
    }
    if (last.isDone()) {
      onStart.run();
      // The runs that wait for this one need the new revision.
      new AutopilotRuns(context)
          .updateFile(run.cluster(), run.revision(), task.current())
          .forEach(warning -> recorder.note(warning.toString()));
      context
          .notifier()
          .send(
              Event.AUTOPILOT,
              run.cluster(),
              run.label() + " succeeded: " + run.reason() + ".",
              run.path());
    }
    return last.outcome() == PlanResult.Outcome.INTERRUPTED ? AUTOPILOT_INTERRUPTED : outcome(last);
  }

  private Outcome backUp(ManagedCluster cluster) throws InterruptedException {
    BackupEtcd.Made made = context.backups().create(cluster, context.retention().periods());
    made.failed().forEach(message -> recorder.note(message.toString()));
    made.removed()
        .forEach(old -> recorder.note("Deleted the old backup " + old.getFileName() + "."));
    return new Outcome(
        RunState.SUCCEEDED,
        "Backed up revision %s of etcd as %s.%s"
            .formatted(
                made.record().revision(),
                made.file().getFileName(),
                made.record().encrypted().isPresent()
                    ? ""
                    : " The backup is not encrypted. To encrypt backups, set"
                        + " etcd.backup.recipient."));
  }

  private Outcome backUpVolumes(ManagedCluster cluster) throws InterruptedException {
    VolumeBackups.Result made =
        new VolumeQueries(cluster).backUp(request.claim().stream().map(ClaimName::parse).toList());
    made.backups()
        .forEach(
            backup -> recorder.note("Backed up %s as %s.".formatted(backup.claim(), backup.id())));
    made.problemsAndNotices().forEach(problem -> recorder.note(problem.toString()));
    int count = made.backups().size();
    return made.problems().isEmpty()
        ? new Outcome(
            RunState.SUCCEEDED, "Backed up " + count + (count == 1 ? " volume." : " volumes."))
        : new Outcome(RunState.FAILED, workspace.shown(made.problems().getFirst().toString()));
  }

  private Drill drill(ManagedCluster cluster) throws InterruptedException {
    DrillRequest drill = request.drill();
    return new DrillOperation(cluster).plan(drill.fault(), drill.target(), drill.duration());
  }

  /** The leader of etcd may change, which the confirmed sentence says. */
  private static String digest(Drill drill) {
    List<String> targets =
        drill.fault() == Fault.ETCD_LEADER
            ? List.of()
            : drill.targets().stream().map(NodeSpec::label).toList();
    return RandomText.digest(drill.word() + " " + targets + " " + drill.lasts());
  }

  private Outcome runDrill(
      ManagedCluster cluster, Review approved, StopSignal stop, Runnable onStart)
      throws InterruptedException {
    Drill drill = drill(cluster);
    if (!digest(drill).equals(approved.digest())) {
      return new Outcome(
          RunState.LAPSED,
          "The targets of the drill have changed since it was approved. Nothing was changed.");
    }
    onStart.run();
    RunDrill.Listener listener =
        new RunDrill.Listener() {
          @Override
          public void happened(Duration at, String what) {
            recorder.note(what);
          }

          @Override
          public void looks(Duration at, List<RunDrill.View> views) {}
        };
    DrillReport report = new DrillOperation(cluster).run(drill, listener, stop);
    DrillResult result = DrillResult.of(report);
    return report.broken().isEmpty()
        ? new Outcome(
            RunState.SUCCEEDED,
            "The fault was reverted, and the cluster is healthy.",
            Optional.of(result),
            Optional.empty())
        : new Outcome(
            stop.isRequested() ? RunState.STOPPED : RunState.FAILED,
            workspace.shown(result.summary().broken()),
            Optional.of(result),
            Optional.empty());
  }
}
