package dev.mainstay.server.runs;

import static dev.mainstay.server.http.Field.Type.LIST;
import static dev.mainstay.server.http.Field.Type.NUMBER;
import static dev.mainstay.server.http.Field.Type.TEXT;

import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.clusters.Authors;
import dev.mainstay.server.clusters.Clusters;
import dev.mainstay.server.clusters.Revisions;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Input;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.Reply;
import dev.mainstay.server.http.RequestError;
import dev.mainstay.server.http.Role;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.storage.Words;
import dev.mainstay.server.work.Job;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The operations that request, approve, stop and resume runs. */
public record RunsApi(RunContext context, Revisions revisions, Authors authors, AuditLog audit) {
  private static final String RUNS = "/clusters/{cluster}/runs";

  /** Runs, newest first. */
  public record RunList(List<Run> runs) {}

  /** A run with its plan, its progress and its log. */
  public record RunDetails(
      Run run,
      Optional<Review> review,
      List<Progress.RunStep> steps,
      List<Progress.LogLine> log,
      Optional<DrillResult> drill) {}

  private enum Group {
    MASTERS,
    WORKERS
  }

  public void addTo(Routes routes) {
    routes
        .api("GET", RUNS, Access.VIEWER, "List up to 50 runs, newest first.")
        .optional("before", NUMBER, "Only runs with a lower number.")
        .returns(RunList.class, call -> new RunList(list(call, Optional.empty())));
    routes
        .api(
            "GET",
            RUNS + "/{number}",
            Access.VIEWER,
            "Show a run with its plan, its steps and its log.")
        .returns(RunDetails.class, call -> details(run(call)));
    routes
        .api(
            "POST",
            RUNS,
            Access.PLANNER,
            "Plan a run. A backup needs the role operator. Restore, recover, undo, rebuild, reset,"
                + " volume-restore, volume-undo and volume-discard need the role admin.")
        .fields(RunRequest.FIELDS)
        .fields(Revisions.ORIGIN)
        .optional(
            "revision",
            NUMBER,
            "For apply, restore, recover and rebuild: the revision. The default is the current"
                + " one.")
        .returns(Run.class, this::create, (_, run) -> open(run));
    routes
        .api(
            "POST",
            RUNS + "/{number}/approve",
            Access.OPERATOR,
            "Approve the plan of a run, and queue the run.")
        .required("digest", TEXT, "The digest of the plan that you have reviewed.")
        .optional("confirm", TEXT, "The name of the cluster, if the review has a danger.")
        .optional(
            "acceptLoss", LIST, "Each name in the losses of the review, such as NAMESPACE/CLAIM.")
        .optional(
            "onBehalfOf",
            TEXT,
            "The user for whom a CI job approves. The rule about a second person also applies to"
                + " that user.")
        .returns(Run.class, this::approve, (_, run) -> open(run));
    routes
        .api(
            "POST",
            RUNS + "/{number}/stop",
            Access.PLANNER,
            "Cancel a run, or stop it after its current steps.")
        .returns(Run.class, this::stop, (_, run) -> open(run));
    routes
        .api(
            "POST",
            RUNS + "/{number}/resume",
            Access.PLANNER,
            "Plan what is left of a finished run, as a new run.")
        .fields(List.of(RunRequest.TRUST, RunRequest.VOLUMES))
        .fields(Revisions.ORIGIN)
        .returns(Run.class, this::resume, (_, run) -> open(run));
    addChanges(routes);
  }

  private void addChanges(Routes routes) {
    routes
        .api(
            "POST",
            "/clusters/{cluster}/changes",
            Access.PLANNER,
            "Store edited files as a revision, and plan its apply.")
        .fields(Revisions.EDIT)
        .fields(List.of(RunRequest.TRUST, RunRequest.VOLUMES))
        .acceptsBytes(Revisions.MAX_REQUEST)
        .returns(
            Run.class,
            call -> request(call, apply(call), Optional.of(revisions.fromEdit(call))),
            (_, run) -> open(run));
    routes
        .api(
            "POST",
            "/clusters/{cluster}/changes/add-node",
            Access.PLANNER,
            "Add a node to the cluster file, and plan the apply.")
        .required("group", TEXT, "masters or workers.")
        .required("name", TEXT, "The name of the node.")
        .required("address", TEXT, "Its IP address or DNS name.")
        .fields(Revisions.ORIGIN)
        .returns(Run.class, this::addNode, (_, run) -> open(run));
    routes
        .api(
            "POST",
            "/clusters/{cluster}/changes/replace-node",
            Access.PLANNER,
            "Plan to reinstall a node on a machine.")
        .required("name", TEXT, "The name of the node.")
        .optional(
            "address", TEXT, "The address of the new machine. The default is the node's address.")
        .fields(List.of(RunRequest.VOLUMES))
        .fields(Revisions.ORIGIN)
        .returns(Run.class, this::replaceNode, (_, run) -> open(run));
    routes
        .api(
            "POST",
            "/clusters/{cluster}/changes/upgrade",
            Access.PLANNER,
            "Set the Kubernetes version, and plan the apply.")
        .required("version", TEXT, "The new version, such as " + KubernetesVersion.DEFAULT + ".")
        .fields(Revisions.ORIGIN)
        .returns(
            Run.class,
            call ->
                request(
                    call,
                    apply(call),
                    Optional.of(revisions.setVersion(call, call.input().text("version")))),
            (_, run) -> open(run));
  }

  private static Reply open(Run run) {
    return Reply.redirect(run.path());
  }

  public List<Run> list(Call call, Optional<RunKind> kind) {
    return runs().list(call.cluster(), kind, call.input().number("before").orElse(Long.MAX_VALUE));
  }

  /** As {@link #list}, preceded by the running and queued runs that are not on that page. */
  public List<Run> history(Call call) {
    List<Run> page = list(call, Optional.empty());
    return Stream.concat(
            runs().unfinished(call.cluster()).stream()
                .filter(run ->
                    run.approvedBy().isPresent()
                        && page.stream().noneMatch(listed -> listed.number() == run.number())),
            page.stream())
        .toList();
  }

  /** The run in the path. */
  public Run run(Call call) {
    return runs().get(call.cluster(), call.number("run"));
  }

  public RunDetails details(Run run) {
    return new RunDetails(
        run,
        runs().review(run),
        context.progress().steps(run),
        context.progress().log(run),
        runs().drillResult(run));
  }

  private static RunRequest apply(Call call) {
    return RunRequest.of(RunKind.APPLY, call.input());
  }

  /** Starts to plan the apply of a revision for the caller. */
  public Run requestApply(Call call, long revision) {
    return request(call, apply(call), Optional.of(revision));
  }

  private Run create(Call call) {
    RunRequest request = RunRequest.of(call.input().choice("kind", RunKind.class), call.input());
    Optional<Long> revision =
        call.input()
            .number("revision")
            .map(number -> clusters().revision(call.cluster(), number).number());
    if (revision.isPresent()
        && !List.of(RunKind.APPLY, RunKind.RESTORE, RunKind.RECOVER, RunKind.REBUILD)
            .contains(request.kind())) {
      throw Rejected.invalid(
          "only an apply, a restore, a recovery or a rebuild can use another revision",
          "Remove the field revision.");
    }
    return request(call, request, revision);
  }

  private Run addNode(Call call) {
    Input input = call.input();
    return request(
        call,
        apply(call),
        Optional.of(
            revisions.addNode(
                call,
                Words.of(input.choice("group", Group.class)),
                input.text("name"),
                input.text("address"))));
  }

  private Run replaceNode(Call call) {
    String name = call.input().text("name");
    return request(
        call,
        apply(call).replacing(name),
        call.input().optional("address").map(address -> revisions.setAddress(call, name, address)));
  }

  private Run resume(Call call) {
    Run earlier = run(call);
    if (!earlier.state().isFinal()) {
      throw Rejected.conflict(
          "run " + earlier.number() + " is not finished",
          "Wait until it finishes, or stop it first.");
    }
    // A run that only applied the current revision must not revert later changes.
    Optional<Long> revision =
        Optional.of(earlier.revision())
            .filter(number -> number != earlier.baseRevision() && earlier.startedAt().isEmpty());
    if (revision.isPresent()
        && clusters().get(call.cluster()).revision() != earlier.baseRevision()) {
      throw Rejected.conflict(
          "the cluster file has changed since run "
              + earlier.number()
              + " was requested, and its revision would revert that change",
          "Make the change again on the Change page.");
    }
    return request(
        call,
        earlier.request().trusting(call.input()).handlingVolumes(call.input()),
        revision,
        origin(call).including(earlier.authors(), earlier.reason()));
  }

  private Origin origin(Call call) {
    return new Origin(
        call.caller().name(), authors.of(call), call.input().optional("message").orElse(""));
  }

  private Run request(Call call, RunRequest request, Optional<Long> revision) {
    return request(call, request, revision, origin(call));
  }

  private Run request(Call call, RunRequest request, Optional<Long> revision, Origin origin) {
    call.caller().require(request.kind().requesterRole(), call.cluster());
    Run run = submit(call.cluster(), request, revision, origin);
    audit.record(
        call,
        "run.request",
        "%s: %s of revision %s %s"
                .formatted(
                    run.number(), Words.of(request.kind()), run.revision(), request.options())
                .strip()
            + (run.authors().size() > 1 ? ", by " + String.join(", ", run.authors()) : ""));
    return run;
  }

  /** Creates a run and starts to plan it. The caller has checked the user's role. */
  public Run submit(String cluster, RunRequest request, Optional<Long> revision, Origin origin) {
    if (!request.kind().isRequestable()) {
      throw Rejected.invalid(
          "only autopilot can start this kind of run",
          "To continue after a failure, resume autopilot on the page of the cluster.");
    }
    Run run = runs().create(cluster, request, revision, origin);
    context.jobs().submit(Job.PLAN, run.id());
    return run;
  }

  /**
   * Whether the cluster's rule about a second person allows {@code user} to approve {@code run}.
   */
  public boolean mayApprove(String user, Run run) {
    return !run.authors().contains(user) || !clusters().get(run.cluster()).needsSecondPerson();
  }

  private Run approve(Call call) {
    context.retention().lapseIfExpired(run(call));
    Run run = run(call);
    call.caller().require(run.request().kind().role(), call.cluster());
    if (run.state() != RunState.AWAITING_APPROVAL) {
      throw notAwaiting(run);
    }
    Review review = runs().review(run).orElseThrow();
    if (!review.digest().equals(call.input().text("digest"))) {
      throw Rejected.conflict(
          "the digest is not that of this run's plan",
          "Review the plan of this run, and send its digest.");
    }
    if (!mayApprove(call.caller().name(), run)) {
      throw new Rejected(
          RequestError.SECOND_PERSON_REQUIRED,
          "you requested this run or wrote its revision, so you cannot approve it",
          "Ask another operator to review the plan.");
    }
    Optional<String> person = call.input().optional("onBehalfOf");
    person.ifPresent(name -> requireSecondPerson(name, run));
    review.danger().ifPresent(call::requireConfirmation);
    List<String> losses = review.losses().orElse(List.of());
    requireAccepted(losses, call.input().list("acceptLoss"));
    if (!runs().approve(run, call.caller().name())) {
      throw notAwaiting(run);
    }
    audit.record(
        call,
        "run.approve",
        run.number()
            + ": plan "
            + review.digest()
            + (losses.isEmpty() ? "" : ", with the loss of " + String.join(", ", losses))
            + person.map(", on behalf of "::concat).orElse(""));
    context.jobs().submit(Job.EXECUTE, run.id());
    return run(call);
  }

  private static void requireAccepted(List<String> losses, List<String> accepted) {
    List<String> missing = losses.stream().filter(name -> !accepted.contains(name)).toList();
    if (!missing.isEmpty()) {
      throw new Rejected(
          RequestError.CONFIRMATION_REQUIRED,
          "the approval does not accept the loss of " + String.join(", ", missing),
          "Save that data first if you need it. To lose it, approve the plan on the page of the"
              + " run, or send each name in acceptLoss.");
    }
  }

  private void requireSecondPerson(String name, Run run) {
    List<String> users = authors.resolve(run.cluster(), name);
    boolean isSecondPerson =
        users.stream().noneMatch(run.authors()::contains)
            && users.stream()
                .anyMatch(user ->
                    context.accounts().has(user, run.request().kind().role(), run.cluster()));
    if (!isSecondPerson && clusters().get(run.cluster()).needsSecondPerson()) {
      throw new Rejected(
          RequestError.SECOND_PERSON_REQUIRED,
          name + " is an author of this change, or does not have the role to approve it",
          "Ask another operator to review the plan.");
    }
  }

  private static Rejected notAwaiting(Run run) {
    return Rejected.conflict(
        "run " + run.number() + " is not awaiting approval", "Reload the run to see its state.");
  }

  /**
   * The role that {@code user} needs to stop {@code run}. A planner can withdraw a request until it
   * is approved.
   */
  public static Role roleToStop(String user, Run run) {
    RunKind kind = run.request().kind();
    return run.requestedBy().equals(user) && run.approvedBy().isEmpty()
        ? kind.requesterRole()
        : kind.role();
  }

  /**
   * Cancels the runs that a deleted user has requested, scheduled or approved, except backups and
   * runs that have started.
   */
  public void cancelRunsOf(String user) {
    Set<String> names = Set.of(user, PlanRun.SCHEDULE + user);
    runs().unfinished().stream()
        .filter(run -> run.startedAt().isEmpty() && !run.request().kind().isBackup())
        .filter(
            run -> names.contains(run.requestedBy()) || names.contains(run.approvedBy().orElse("")))
        .forEach(run -> stop(run, "The user " + user + " was deleted."));
  }

  private Run stop(Call call) {
    String user = call.caller().name();
    Run run;
    // The state may change between reading and writing it.
    do {
      run = run(call);
      call.caller().require(roleToStop(user, run), call.cluster());
    } while (!run.state().isFinal() && !stop(run, user + " canceled the run."));
    if (run.state().isFinal()) {
      throw Rejected.conflict(
          "run " + run.number() + " has already finished", "Reload the run to see its state.");
    }
    audit.record(call, "run.stop", String.valueOf(run.number()));
    return run(call);
  }

  private boolean stop(Run run, String message) {
    return run.state() == RunState.RUNNING
        ? runs().requestStop(run)
        : runs()
            .move(run, run.startedAt().isPresent() ? RunState.STOPPED : RunState.CANCELED, message);
  }

  private Clusters clusters() {
    return context.workspaces().clusters();
  }

  private Runs runs() {
    return context.runs();
  }
}
