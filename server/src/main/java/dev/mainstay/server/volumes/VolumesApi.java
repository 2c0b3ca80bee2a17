package dev.mainstay.server.volumes;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.features.volumes.backup.VolumeBackups;
import dev.mainstay.model.Failure;
import dev.mainstay.operations.json.VolumesJson;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.volumes.VolumeQueries;
import dev.mainstay.server.clusters.Workspace;
import dev.mainstay.server.clusters.Workspaces;
import dev.mainstay.server.health.Observations;
import dev.mainstay.server.health.VolumeCheck;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Field;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.Routes;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Mutable: shows volumes from the stored check. It reads their sizes and backups over SSH, while
 * the caller waits.
 */
public final class VolumesApi {
  /** sshd drops connections if ten are logging in, and node queries and runs need some of those. */
  private static final int PARALLEL = 2;

  private final Workspaces workspaces;
  private final Observations observations;
  private final Map<String, Semaphore> permits = new ConcurrentHashMap<>();

  private interface Query<T> {
    T ask(ManagedCluster cluster) throws InterruptedException;
  }

  public VolumesApi(Workspaces workspaces, Observations observations) {
    this.workspaces = workspaces;
    this.observations = observations;
  }

  public void addTo(Routes routes) {
    routes
        .api(
            "GET",
            "/clusters/{cluster}/volumes",
            Access.VIEWER,
            "List the volumes of the add-on local-storage, as last checked.")
        .optional(
            "measure",
            Field.Type.FLAG,
            "Query the cluster now, and measure the disk usage of each volume. This can be slow.")
        .returns(VolumeCheck.class, this::list);
    routes
        .api(
            "GET",
            "/clusters/{cluster}/volumes/backups",
            Access.VIEWER,
            "List the backups of a claim in the bucket, newest first. If they cannot be read,"
                + " problems has the cause.")
        .required("claim", Field.Type.TEXT, "NAMESPACE/NAME. The claim does not have to exist.")
        .returns(VolumesJson.Backups.class, this::backups);
  }

  public VolumeCheck list(Call call) throws InterruptedException {
    return call.input().flag("measure")
        ? query(call, VolumeCheck.class, cluster -> measure(cluster, _ -> true))
        : stored(call);
  }

  public VolumeCheck stored(Call call) {
    return observations.volumes(call.cluster()).orElse(VolumeCheck.NONE);
  }

  /**
   * The current volumes with the sizes of one claim, or the stored ones with the cause of a
   * failure.
   */
  public VolumeCheck measure(Call call, ClaimName claim) throws InterruptedException {
    VolumeCheck last = stored(call);
    try {
      return query(
          call,
          VolumeCheck.class,
          cluster -> {
            try {
              return measure(cluster, claim::equals);
            } catch (Failure failure) {
              return last.failed(last.hasBackups(), failure.text());
            }
          });
    } catch (Rejected busy) {
      // An error would take the place of the copies and their buttons.
      return last;
    }
  }

  private static VolumeCheck measure(ManagedCluster cluster, Predicate<ClaimName> claims)
      throws InterruptedException {
    Instant start = cluster.clock().instant();
    return VolumeCheck.of(cluster.spec(), new VolumeQueries(cluster).list(claims), start);
  }

  public VolumesJson.Backups backups(Call call) throws InterruptedException {
    List<ClaimName> claims = List.of(ClaimName.parse(call.input().text("claim")));
    return query(
        call,
        VolumesJson.Backups.class,
        cluster -> {
          try {
            return VolumesJson.of(new VolumeQueries(cluster).backups(claims));
          } catch (Failure failure) {
            return VolumesJson.of(
                new VolumeBackups.Result(List.of(), List.of(failure.asProblem())));
          }
        });
  }

  private <T> T query(Call call, Class<T> type, Query<T> query) throws InterruptedException {
    // A bucket that hangs must not hold up the sizes.
    Semaphore turn =
        permits.computeIfAbsent(
            call.cluster() + " " + type.getName(), _ -> new Semaphore(PARALLEL, true));
    if (!turn.tryAcquire(30, TimeUnit.SECONDS)) {
      throw Rejected.conflict(
          "too many requests are waiting for the volumes of this cluster",
          "Try again in a minute.");
    }
    try (Workspace workspace = workspaces.open(call.cluster())) {
      return workspace.shown(query.ask(workspace.cluster()), type);
    } finally {
      turn.release();
    }
  }
}
