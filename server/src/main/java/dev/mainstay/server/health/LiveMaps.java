package dev.mainstay.server.health;

import dev.mainstay.cluster.status.WatchProxies;
import dev.mainstay.operations.StatusOperation;
import dev.mainstay.operations.json.StatusJson;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.server.clusters.Workspace;
import dev.mainstay.server.clusters.Workspaces;
import dev.mainstay.server.work.Job;
import dev.mainstay.server.work.Jobs;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Mutable: watches the local proxies of the clusters that someone is looking at. All viewers of a
 * cluster share one watch, which ends shortly after their last request.
 */
public final class LiveMaps implements AutoCloseable {
  private static final int MAX_WORKERS = 30;
  private static final Duration IDLE = Duration.ofSeconds(10);
  private static final Duration CHECK_AGE = Duration.ofSeconds(20);
  private static final Duration INSPECTION_AGE = Duration.ofMinutes(10);

  private final Workspaces workspaces;
  private final Observations observations;
  private final Jobs jobs;
  private final Clock clock;
  private final Map<String, Watch> watches = new ConcurrentHashMap<>();

  /** {@code omitted} is the number of workers that are not watched. */
  public record LiveMap(List<LiveNode> masters, List<LiveNode> workers, int omitted) {}

  /** A node, and the masters that its proxy forwards to. */
  public record LiveNode(
      String name, String address, WatchProxies.State state, List<StatusJson.Backend> backends) {}

  /** Mutable: the watch of one revision. */
  private static final class Watch {
    final long revision;
    final Workspace workspace;
    final StatusOperation.ProxyWatch proxies;
    final int omitted;
    final AtomicReference<List<WatchProxies.State>> states = new AtomicReference<>(List.of());
    volatile Instant usedAt = Instant.EPOCH;

    Watch(long revision, Workspace workspace) {
      ManagedCluster cluster = workspace.cluster();
      this.revision = revision;
      this.workspace = workspace;
      this.proxies = new StatusOperation(cluster).watchProxies(MAX_WORKERS);
      this.omitted = Math.max(0, cluster.spec().workers().size() - MAX_WORKERS);
    }

    void close() {
      proxies.close();
      workspace.close();
    }
  }

  public LiveMaps(Workspaces workspaces, Observations observations, Jobs jobs) {
    this.workspaces = workspaces;
    this.observations = observations;
    this.jobs = jobs;
    this.clock = workspaces.clock();
  }

  /** The current map. The first call starts the watch, and shows the nodes as connecting. */
  public LiveMap of(String cluster) {
    Watch watch = watch(cluster);
    List<WatchProxies.View> views = watch.proxies.proxies().views();
    List<WatchProxies.State> states = views.stream().map(WatchProxies.View::state).toList();
    List<WatchProxies.State> before = watch.states.getAndSet(states);
    boolean hasChanged =
        !before.isEmpty()
            && !before.contains(WatchProxies.State.CONNECTING)
            && !before.equals(states);
    if (hasChanged) {
      jobs.submit(Job.CHECK, cluster);
    }
    return new LiveMap(nodes(views, true), nodes(views, false), watch.omitted);
  }

  private static List<LiveNode> nodes(List<WatchProxies.View> views, boolean masters) {
    return views.stream()
        .filter(view -> view.node().isMaster() == masters)
        .map(view ->
            new LiveNode(
                view.node().name().value(),
                view.node().address().value(),
                view.state(),
                view.backends().stream()
                    .map(backend -> new StatusJson.Backend(backend.name(), backend.up()))
                    .sorted(Comparator.comparing(StatusJson.Backend::name))
                    .toList()))
        .toList();
  }

  private Watch watch(String cluster) {
    long revision = workspaces.clusters().get(cluster).revision();
    Watch present = watches.get(cluster);
    if (present != null && present.revision == revision) {
      present.usedAt = clock.instant();
      return present;
    }
    // Reading the file may wait for DNS, which must not block the maps of other clusters.
    Watch opened = open(cluster, revision);
    opened.usedAt = clock.instant();
    Watch replaced = watches.put(cluster, opened);
    if (replaced != null) {
      replaced.close();
    }
    return opened;
  }

  private Watch open(String cluster, long revision) {
    Workspace workspace = workspaces.open(cluster, revision);
    try {
      return new Watch(revision, workspace);
    } catch (RuntimeException invalid) {
      workspace.close();
      throw invalid;
    }
  }

  /**
   * Ends the watches that nobody uses, and refreshes the checks of the other clusters. A watch also
   * ends if host keys or secrets have changed, so that the next request uses the new ones.
   */
  public void sweep() {
    Instant now = clock.instant();
    watches.forEach((cluster, watch) -> {
      boolean isIdle = watch.usedAt.plus(IDLE).isBefore(now);
      if (isIdle
          || workspaces.clusters().find(cluster).isEmpty()
          || watch.workspace.hasOutdatedLogins()) {
        end(cluster, watch);
        return;
      }
      if (observations
          .summary(cluster)
          .checkedAt()
          .filter(at -> at.plus(CHECK_AGE).isBefore(now))
          .isPresent()) {
        jobs.submit(Job.CHECK, cluster);
      }
      if (observations
          .inspectedAt(cluster)
          .filter(at -> at.plus(INSPECTION_AGE).isBefore(now))
          .isPresent()) {
        jobs.submit(Job.INSPECT, cluster);
      }
    });
  }

  private void end(String cluster, Watch watch) {
    if (watches.remove(cluster, watch)) {
      watch.close();
    }
  }

  @Override
  public void close() {
    watches.forEach(this::end);
  }
}
