package dev.mainstay.features.volumes.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.controller.volumes.Retention;
import dev.mainstay.controller.volumes.Snapshot;
import dev.mainstay.features.volumes.PersistentVolumes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.json.JsonMapper;

/** Mutable: the backups of two clusters, which the real rules prune. */
final class SimulatedBucket {
  static final String OURS = "ours";
  private static final Retention RETENTION = new Retention(2, 0, 0);

  private final Map<String, List<Snapshot>> snapshots = new HashMap<>();
  private final Map<String, List<Integer>> contents = new HashMap<>();

  /** The IDs of the backups that no longer restore. */
  private final Set<String> damaged = new HashSet<>();

  List<Snapshot> of(String claim) {
    return snapshots.computeIfAbsent(claim, _ -> new ArrayList<>());
  }

  List<Snapshot> ofCluster(String claim, String cluster) {
    return of(claim).stream()
        .filter(one -> one.tag(Snapshot.CLUSTER).equals(cluster) && one.backup().isPresent())
        .toList();
  }

  /** A copy of the cluster has the same claims, with the same UIDs. */
  Snapshot add(LocalVolume volume, String cluster, List<Integer> writes, long now) {
    String id = HostFile.sha256(cluster + contents.size());
    Snapshot snapshot =
        new Snapshot(
            id,
            "",
            Instant.ofEpochSecond(now),
            1000,
            volume.path(),
            Map.of(
                Snapshot.KIND,
                "consistent",
                Snapshot.CLUSTER,
                cluster,
                Snapshot.SERIES,
                "1",
                Snapshot.CLAIM_UID,
                volume.claimUid(),
                Snapshot.NODE,
                volume.node(),
                Snapshot.CAPACITY,
                "1Gi",
                Snapshot.STORAGE_CLASS,
                "local-path",
                Snapshot.ACCESS_MODES,
                "ReadWriteOnce",
                Snapshot.RECLAIM_POLICY,
                PersistentVolumes.reclaimPolicy(volume)));
    contents.put(id, List.copyOf(writes));
    List<Snapshot> all = of(volume.claim());
    all.add(snapshot);
    List<Snapshot> obsolete = RETENTION.judge(snapshot, all, "").obsolete();
    assertThat(obsolete)
        .as("the backups that a cluster prunes")
        .doesNotContain(snapshot)
        .allMatch(one -> one.tag(Snapshot.CLUSTER).equals(cluster));
    all.removeAll(obsolete);
    return snapshot;
  }

  /** A node may already have found the damage, and tagged the snapshot. */
  void damage(String claim, Snapshot one, boolean isFound) {
    damaged.add(one.id());
    if (isFound) {
      Map<String, String> tags = new HashMap<>(one.tags());
      tags.put(Snapshot.DAMAGED, "");
      of(claim)
          .set(
              of(claim).indexOf(one),
              new Snapshot(one.id(), "", one.time(), one.bytes(), one.path(), tags));
    }
  }

  /** What {@code volumes/backup/snapshots} prints. */
  String list(String claim) {
    return OURS
        + "\n"
        + JsonMapper.shared()
            .writeValueAsString(
                of(claim).stream()
                    .map(one ->
                        Map.of(
                            "id",
                            one.id(),
                            "time",
                            one.time().toString(),
                            "paths",
                            List.of(one.path()),
                            "summary",
                            Map.of("total_bytes_processed", one.bytes()),
                            "tags",
                            one.tags().entrySet().stream()
                                .map(tag -> tag.getKey() + "=" + tag.getValue())
                                .toList()))
                    .toList());
  }

  /** Empty if it is damaged or pruned. */
  Optional<List<Integer>> read(String claim, String id) {
    return of(claim).stream()
        .filter(one -> one.id().equals(id) && !damaged.contains(id))
        .findFirst()
        .map(_ -> contents.getOrDefault(id, List.of()));
  }
}
