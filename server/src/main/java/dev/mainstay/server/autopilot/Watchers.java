package dev.mainstay.server.autopilot;

import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.model.yaml.YamlEdits;
import dev.mainstay.server.clusters.Clusters;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.runs.RunContext;
import dev.mainstay.server.work.Job;
import dev.mainstay.server.work.Jobs;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Mutable (a cache): keeps one {@link Job#WATCH} for each cluster whose current revision has
 * autopilot.
 */
public final class Watchers implements Jobs.Worker {
  private final RunContext context;
  private final AutopilotStore store;
  private final Clusters clusters;
  private final Map<String, Boolean> enabledByDigest = new ConcurrentHashMap<>();

  public Watchers(RunContext context, AutopilotStore store) {
    this.context = context;
    this.store = store;
    this.clusters = context.workspaces().clusters();
  }

  /** Creates the jobs that are missing. */
  public void sweep() {
    Map<String, String> digests = clusters.currentDigests();
    enabledByDigest.keySet().retainAll(Set.copyOf(digests.values()));
    context
        .jobs()
        .ensure(
            Job.WATCH,
            digests.entrySet().stream()
                .filter(cluster ->
                    enabledByDigest.computeIfAbsent(
                        cluster.getValue(), _ -> enabledRevision(cluster.getKey()).isPresent()))
                .map(Map.Entry::getKey)
                .toList());
  }

  private Optional<Long> enabledRevision(String name) {
    try {
      return Optional.of(clusters.get(name).revision())
          .filter(revision ->
              YamlEdits.flow(
                      clusters.files(name, revision).clusterFile(),
                      List.of(AutopilotKeys.AUTOPILOT.name()))
                  .isPresent());
    } catch (Rejected removed) {
      return Optional.empty();
    }
  }

  /** The job stays on one instance, which keeps the connections and the back-off timers. */
  @Override
  public Optional<Instant> run(String name) throws InterruptedException {
    Watcher watcher = new Watcher(context, store, name);
    while (watcher.isInCharge()) {
      Optional<Long> revision = enabledRevision(name);
      if (revision.isEmpty()) {
        store.setReport(name, AutopilotReport.OFF);
        return Optional.empty();
      }
      watcher.watch(revision.get());
    }
    return clusters.find(name).map(_ -> context.workspaces().clock().instant());
  }
}
