package dev.mainstay.server.pages;

import dev.mainstay.server.clusters.Clusters;
import dev.mainstay.server.clusters.FileSet;
import dev.mainstay.server.clusters.RevisionDiff;
import dev.mainstay.server.clusters.Revisions;
import dev.mainstay.server.health.Observations;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Routes;
import java.util.List;

/** The editor of a cluster's files, and their revisions. */
public record ChangePages(
    Templates templates, Clusters clusters, Revisions revisions, Observations observations) {
  /** The editor, which starts from the revision {@code base}. */
  public record Editor(
      long current,
      long base,
      FileSet files,
      NodeChoices choices,
      List<Clusters.Revision> revisions) {}

  /** One revision, compared with another one. */
  public record RevisionView(long current, Clusters.Revision revision, RevisionDiff diff) {}

  public void addTo(Routes routes) {
    routes.page(
        "/clusters/{cluster}/change",
        Access.PLANNER,
        call -> {
          long current = clusters.get(call.cluster()).revision();
          long base = call.input().number("revision").orElse(current);
          return templates.page(
              "change",
              call,
              new Editor(
                  current,
                  base,
                  clusters.files(call.cluster(), base),
                  NodeChoices.of(observations, call.cluster()),
                  revisions.list(call)));
        });
    routes.page(
        "/clusters/{cluster}/change/{number}",
        Access.PLANNER,
        templates.showing(
            "revision",
            call ->
                new RevisionView(
                    clusters.get(call.cluster()).revision(),
                    clusters.revision(call.cluster(), call.number("revision")),
                    revisions.diff(call))));
  }
}
