package dev.mainstay.operations;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.engine.Runs;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.operations.apply.RequestJournal;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Operation;
import dev.mainstay.operations.run.Owner;
import dev.mainstay.operations.run.PlanRunner;
import dev.mainstay.operations.run.RunError;
import java.util.List;
import java.util.Optional;

/** The recorded runs of a cluster on this control machine, and resuming the last one. */
public final class RunHistory {
  private static final String RUNNING = "running";

  private final ManagedCluster cluster;

  public RunHistory(ManagedCluster cluster) {
    this.cluster = cluster;
  }

  /** All runs, oldest first. A run whose process is still alive has the result {@code running}. */
  public List<Runs.Run> list() {
    return cluster.runs().list().stream().map(RunHistory::withCurrentResult).toList();
  }

  /**
   * The run with this id, or the latest one for {@code last}.
   *
   * @throws Failure.Usage if there is none
   */
  public Runs.Run find(String id) {
    return cluster
        .runs()
        .find(id)
        .map(RunHistory::withCurrentResult)
        .orElseThrow(() ->
            id.equals("last")
                ? new Failure.Usage(
                    RunError.RUN_NOT_FOUND,
                    "no runs are recorded on this machine",
                    Message.of(
                        "Runs are recorded by commands that change the cluster, such as %s.",
                        mainstay("apply")))
                : new Failure.Usage(
                    RunError.RUN_NOT_FOUND,
                    "there is no run " + id,
                    Message.of("Run %s to see the recorded runs.", mainstay("runs list"))));
  }

  /** The last run, unless it has succeeded. The rounds within an outline are ignored. */
  public Optional<Runs.Run> unfinished() {
    return list().reversed().stream()
        .filter(run -> !run.facts().containsKey(PlanRunner.NESTED))
        .findFirst()
        .filter(Runs.Run::isUnfinished);
  }

  /**
   * An apply with the same request as the unfinished {@code run}.
   *
   * @throws Failure.Locked if that run is still in progress
   * @throws Failure.Refused if it was not an apply
   */
  public Operation resume(Runs.Run run) {
    if (run.result().equals(RUNNING)) {
      throw new Failure.Locked(
          RunError.RUN_STILL_ACTIVE,
          "run " + run.id() + " is still in progress: " + owner(run),
          "Wait until it has finished.");
    }
    return new ApplyOperation(
        cluster,
        RequestJournal.read(run.facts()).map(ApplyRequest::new).orElseThrow(() -> notAnApply(run)),
        "resume");
  }

  public static String command(Runs.Run run) {
    return run.facts().getOrDefault(PlanRunner.COMMAND, "");
  }

  public static String owner(Runs.Run run) {
    return run.facts().getOrDefault(PlanRunner.OWNER, "");
  }

  private static Failure notAnApply(Runs.Run run) {
    String resume = run.facts().get(PlanRunner.RESUME);
    return new Failure.Refused(
        RunError.RUN_NOT_RESUMABLE,
        "this command resumes only an apply, but the last run was \"" + command(run) + "\"",
        Message.of(
            "Nothing was changed. To continue, run %s.",
            resume == null
                ? "the original command again"
                : mainstay(resume.replaceFirst("^mainstay ", ""))));
  }

  private static Runs.Run withCurrentResult(Runs.Run run) {
    return run.result().equals("killed") && Owner.isRunning(owner(run))
        ? new Runs.Run(run.id(), run.startedAt(), run.facts(), RUNNING, run.steps())
        : run;
  }
}
