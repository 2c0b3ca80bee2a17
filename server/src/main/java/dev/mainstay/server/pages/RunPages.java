package dev.mainstay.server.pages;

import dev.mainstay.server.clusters.Clusters;
import dev.mainstay.server.clusters.RevisionDiff;
import dev.mainstay.server.health.Inspection;
import dev.mainstay.server.health.Observations;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Reply;
import dev.mainstay.server.http.Role;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.runs.Run;
import dev.mainstay.server.runs.RunKind;
import dev.mainstay.server.runs.RunState;
import dev.mainstay.server.runs.RunsApi;
import dev.mainstay.server.storage.Words;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The history of runs, one run, and the pages that start drills, backups and restores. */
public record RunPages(
    Templates templates, RunsApi runs, Clusters clusters, Observations observations, Clock clock) {
  /** Runs, and what the forms beside them offer. */
  public record History(List<Run> runs, NodeChoices choices) {}

  /** {@code diff} is present if the run changes files and the user may read them. */
  public record RunView(
      RunsApi.RunDetails details, boolean mayApprove, Optional<RevisionDiff> diff, Live progress) {}

  /** The part of a run's page that changes while it runs. */
  public record ProgressView(RunsApi.RunDetails details, Timeline timeline) {}

  /** {@code inspection} is empty before the first one. */
  public record BackupsView(Optional<Inspection> inspection, NodeChoices choices) {}

  public void addTo(Routes routes) {
    routes.page(
        "/clusters/{cluster}/runs",
        Access.VIEWER,
        templates.showing("runs", call -> new History(runs.history(call), choices(call))));
    routes.page(
        "/clusters/{cluster}/drills",
        Access.VIEWER,
        templates.showing(
            "drills",
            call -> new History(runs.list(call, Optional.of(RunKind.DRILL)), choices(call))));
    routes.page(
        "/clusters/{cluster}/backups",
        Access.VIEWER,
        templates.showing(
            "backups",
            call -> new BackupsView(observations.inspection(call.cluster()), choices(call))));
    routes.page("/clusters/{cluster}/runs/{number}", Access.VIEWER, this::run);
    routes.page(
        "/clusters/{cluster}/runs/{number}/live",
        Access.VIEWER,
        call -> {
          Run run = runs.run(call);
          // The plan and the buttons depend on the stage, so a new stage needs the whole page.
          return stage(run).equals(call.input().verbatim("stage"))
              ? templates.refreshed(call, progress(call, runs.details(run)))
              : Reply.NO_CONTENT.withHeader("HX-Refresh", "true");
        });
  }

  private NodeChoices choices(Call call) {
    return NodeChoices.of(observations, call.cluster());
  }

  private Reply run(Call call) {
    Run run = runs.run(call);
    RunsApi.RunDetails details = runs.details(run);
    boolean showsDiff =
        run.revision() != run.baseRevision()
            && call.caller().has(Role.PLANNER, call.cluster())
            && clusters.hasRevision(run.cluster(), run.revision())
            && clusters.hasRevision(run.cluster(), run.baseRevision());
    Optional<RevisionDiff> diff =
        showsDiff
            ? Optional.of(clusters.diff(run.cluster(), run.baseRevision(), run.revision()))
            : Optional.empty();
    return templates.page(
        "run",
        call,
        new RunView(
            details, runs.mayApprove(call.caller().name(), run), diff, progress(call, details)));
  }

  /** A run that waits for the cluster lock alternates between queued and running. */
  private static String stage(Run run) {
    return Words.of(run.state() == RunState.QUEUED ? RunState.RUNNING : run.state());
  }

  private Live progress(Call call, RunsApi.RunDetails details) {
    Run run = details.run();
    ProgressView view =
        new ProgressView(
            details,
            Timeline.of(details.steps(), run.state(), run.finishedAt().orElse(clock.instant())));
    return templates.live(
        "parts/progress",
        call,
        view,
        run.path() + "/live?stage=" + stage(run),
        run.state().isFinal() ? Duration.ZERO : Duration.ofSeconds(1));
  }
}
