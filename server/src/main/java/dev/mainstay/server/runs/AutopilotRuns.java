package dev.mainstay.server.runs;

import dev.mainstay.model.Problem;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.autopilot.ClusterFileEdits;
import dev.mainstay.operations.UpdateClusterFile;
import dev.mainstay.operations.autopilot.Task;
import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.clusters.Clusters;
import dev.mainstay.server.clusters.FileSet;
import dev.mainstay.server.work.Job;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Creates the runs and the revisions of autopilot. No request reaches this class. */
public record AutopilotRuns(RunContext context) {
  /** Maintenance of many clusters in one window must leave threads for repairs and for people. */
  private static final int BUSY = 16;

  /** Queues {@code task}, unless another run is active or {@code revision} is no longer current. */
  public Optional<Run> submit(String cluster, long revision, Task task) {
    Runs runs = context.runs();
    if (Change.find(
                task.current(),
                Change.Kind.MOVE,
                Change.Kind.CATCH_UP,
                Change.Kind.REPLACE,
                Change.Kind.GROW)
            .isEmpty()
        && runs.unfinished().stream()
                .filter(run -> run.request().kind() == RunKind.AUTOPILOT)
                .count()
            >= BUSY) {
      return Optional.empty();
    }
    Optional<Run> queued =
        runs.clusters()
            .locked(
                cluster,
                stored -> {
                  if (stored.revision() != revision || runs.next(cluster).isPresent()) {
                    return Optional.empty();
                  }
                  Run run =
                      runs.insert(
                          stored,
                          RunRequest.AUTOPILOT,
                          Optional.empty(),
                          new Origin(
                              AuditLog.AUTOPILOT, List.of(), Change.describe(task.current())));
                  runs.setTask(run, task);
                  runs.approve(run, AuditLog.AUTOPILOT);
                  audit(cluster, "autopilot.run", run.number() + ": " + run.reason());
                  return Optional.of(run);
                });
    queued.ifPresent(run -> context.jobs().submit(Job.EXECUTE, run.id()));
    return queued;
  }

  /**
   * If {@code revision} is still current, replaces it with a copy that has {@code changes}.
   *
   * @return a warning for each change that a person must make
   */
  public List<Problem> updateFile(String cluster, long revision, List<Change> changes) {
    if (changes.isEmpty()) {
      return List.of();
    }
    Clusters clusters = context.runs().clusters();
    FileSet files = clusters.files(cluster, revision);
    ClusterFileEdits.Result result = ClusterFileEdits.apply(files.clusterFile(), changes);
    List<Problem> warnings = UpdateClusterFile.warnings(FileSet.CLUSTER_FILE, result);
    FileSet edited = files.withClusterFile(result.text());
    if (edited.equals(files)) {
      return warnings;
    }
    // For example, a node may have taken the address of one that is in a node file.
    if (context.workspaces().validate(edited).spec().isEmpty()) {
      Map<Change, String> manual = new LinkedHashMap<>();
      changes.forEach(change ->
          manual.put(change, result.manual().getOrDefault(change, "the result would have errors")));
      return UpdateClusterFile.warnings(
          FileSet.CLUSTER_FILE,
          new ClusterFileEdits.Result(files.clusterFile(), List.of(), manual));
    }
    return clusters.locked(
        cluster,
        stored -> {
          List<Run> others =
              context.runs().unfinished(cluster).stream()
                  .filter(run ->
                      run.request().kind() != RunKind.AUTOPILOT && !run.request().kind().isBackup())
                  .toList();
          if (stored.revision() == revision
              && others.stream()
                  .noneMatch(
                      run -> run.state() == RunState.RUNNING || run.startedAt().isPresent())) {
            clusters.setRevision(
                cluster,
                store(
                    cluster,
                    edited,
                    List.of(AuditLog.AUTOPILOT),
                    "Autopilot: " + Change.describe(result.done())));
            others.reversed().stream()
                .filter(run -> run.baseRevision() == revision)
                .forEach(run -> requestAgain(run, result.done()));
          }
          return warnings;
        });
  }

  /** The new run has the same authors, and needs its own approval. */
  private void requestAgain(Run run, List<Change> changes) {
    Runs runs = context.runs();
    if (runs.move(
        run,
        RunState.LAPSED,
        "Autopilot has changed the cluster file. A new run plans this request again.")) {
      runs.insert(
          runs.clusters().get(run.cluster()),
          run.request(),
          run.revision() == run.baseRevision()
              ? Optional.empty()
              : Optional.of(rebase(run, changes)),
          new Origin(run.requestedBy(), run.authors(), run.reason()));
    }
  }

  /**
   * The proposed revision of {@code run} with {@code changes}, except where it sets the same value.
   */
  private long rebase(Run run, List<Change> changes) {
    Clusters clusters = context.runs().clusters();
    FileSet files = clusters.files(run.cluster(), run.revision());
    String text = files.clusterFile();
    for (Change change : changes) {
      Change back = new Change(change.kind(), change.node(), change.to(), change.from());
      if (change.kind() == Change.Kind.REPLACE
          || ClusterFileEdits.apply(text, List.of(back)).text().equals(text)) {
        text = ClusterFileEdits.apply(text, List.of(change)).text();
      }
    }
    Clusters.Revision proposed = clusters.revision(run.cluster(), run.revision());
    return text.equals(files.clusterFile())
        ? proposed.number()
        : store(run.cluster(), files.withClusterFile(text), proposed.authors(), proposed.message());
  }

  private long store(String cluster, FileSet files, List<String> authors, String message) {
    long number = context.runs().clusters().addRevision(cluster, files, authors, message).number();
    audit(cluster, "revision.create", number + ": " + message);
    return number;
  }

  private void audit(String cluster, String action, String detail) {
    context.runs().audit().record(AuditLog.AUTOPILOT, "", cluster, action, detail);
  }
}
