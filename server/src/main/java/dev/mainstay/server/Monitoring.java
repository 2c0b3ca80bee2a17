package dev.mainstay.server;

import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.autopilot.AutopilotApi;
import dev.mainstay.server.autopilot.AutopilotStore;
import dev.mainstay.server.autopilot.Watchers;
import dev.mainstay.server.clusters.Workspaces;
import dev.mainstay.server.health.CheckCluster;
import dev.mainstay.server.health.HealthApi;
import dev.mainstay.server.health.InspectCluster;
import dev.mainstay.server.health.LiveMaps;
import dev.mainstay.server.health.Observations;
import dev.mainstay.server.health.SizeHistory;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.nodes.NodeQueries;
import dev.mainstay.server.nodes.NodesApi;
import dev.mainstay.server.pages.FleetPages;
import dev.mainstay.server.pages.NodePages;
import dev.mainstay.server.pages.Templates;
import dev.mainstay.server.pages.TimelinePage;
import dev.mainstay.server.pages.VolumePages;
import dev.mainstay.server.runs.RunContext;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.timeline.TimelineApi;
import dev.mainstay.server.volumes.VolumesApi;
import dev.mainstay.server.work.Job;
import dev.mainstay.server.work.Jobs;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** Creates and connects the features that watch clusters. */
final class Monitoring implements AutoCloseable {
  private final Database database;
  private final RunContext context;
  private final AuditLog audit;
  private final Workspaces workspaces;
  private final Observations observations;
  private final LiveMaps maps;
  private final Watchers watchers;

  Monitoring(Database database, RunContext context, AuditLog audit) {
    this.database = database;
    this.context = context;
    this.audit = audit;
    this.workspaces = context.workspaces();
    this.observations = new Observations(database, Optional.of(context.backups()));
    this.maps = new LiveMaps(workspaces, observations, context.jobs());
    this.watchers = new Watchers(context, new AutopilotStore(database));
  }

  Observations observations() {
    return observations;
  }

  void addTo(Routes routes, Templates templates) {
    HealthApi health = new HealthApi(observations, maps, context.runs(), context.jobs());
    health.addTo(routes);
    AutopilotApi autopilot = new AutopilotApi(new AutopilotStore(database), workspaces, audit);
    autopilot.addTo(routes);
    new FleetPages(templates, health, autopilot, workspaces.clock()).addTo(routes);
    NodesApi nodes = new NodesApi(health, workspaces);
    nodes.addTo(routes);
    NodeQueries queries = new NodeQueries(workspaces, audit);
    queries.addTo(routes);
    new NodePages(
            templates, nodes, queries, new SizeHistory(observations.database()), workspaces.clock())
        .addTo(routes);
    VolumesApi volumes = new VolumesApi(workspaces, observations);
    volumes.addTo(routes);
    new VolumePages(templates, volumes, observations, context.runs()).addTo(routes);
    TimelineApi timeline = new TimelineApi(database, context.runs());
    timeline.addTo(routes);
    new TimelinePage(templates, timeline).addTo(routes);
  }

  Map<Job, Jobs.Worker> workers() {
    return Map.of(
        Job.WATCH,
        untilRemoved(watchers),
        Job.CHECK,
        untilRemoved(
            new CheckCluster(workspaces, observations, context.runs(), context.notifier())),
        Job.INSPECT,
        untilRemoved(
            new InspectCluster(
                workspaces, observations, context.runs(), context.backups(), context.notifier())));
  }

  /** A check fails if its cluster is removed while it runs. That is not an error. */
  private Jobs.Worker untilRemoved(Jobs.Worker check) {
    return cluster -> {
      Optional<Instant> added = workspaces.clusters().addedAt(cluster);
      try {
        return check.run(cluster);
      } catch (RuntimeException failed) {
        Optional<Instant> addedNow = workspaces.clusters().addedAt(cluster);
        if (addedNow.isPresent() && addedNow.equals(added)) {
          throw failed;
        }
        // A new cluster of the same name is checked immediately.
        return addedNow.map(_ -> workspaces.clock().instant());
      }
    };
  }

  void sweepMaps() {
    maps.sweep();
  }

  void sweepWatchers() {
    watchers.sweep();
  }

  @Override
  public void close() {
    maps.close();
  }
}
