package dev.mainstay.features.volumes.backup;

import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Plan;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.Volume;
import dev.mainstay.model.VolumeBackupSpec;
import dev.mainstay.model.file.VolumeBackupKeys;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The backups that are lost if a cluster file replaces the stored one. */
final class LostBackups {
  private static final String NAME = "volumes.backup";

  private LostBackups() {}

  static List<Loss> find(Hosts hosts, ClusterState cluster, Plan<Action> plan) {

    Optional<String> what =
        cluster
            .facts()
            .recorded()
            .flatMap(VolumeBackupKeys::of)
            .filter(_ -> StepReason.appliesFile(plan))
            .flatMap(before -> describe(before, VolumeBackupKeys.of(cluster.spec())));
    if (what.isEmpty()) {
      return List.of();
    }
    List<ClaimName> claims =
        ClusterVolumes.query(
                new ApiLists(
                    "the volumes",
                    new RemoteScripts(hosts),
                    Observe.ready(cluster.spec(), cluster.facts().hosts())))
            .bound()
            .stream()
            .filter(volume -> volume.options().hasBackups())
            .map(Volume::claim)
            .toList();
    return claims.isEmpty()
        ? List.of()
        : List.of(Loss.of(NAME, what.get() + " of " + ClaimName.join(claims)));
  }

  private static Optional<String> describe(
      VolumeBackupSpec before, Optional<VolumeBackupSpec> after) {
    if (after.isEmpty()) {
      return Optional.of("all future backups");
    }
    List<String> parts = new ArrayList<>();
    if (after.get().keepsLessThan(before)) {
      parts.add("the older backups");
    }
    if (before.every().isPresent() && after.get().every().isEmpty()) {
      parts.add("all future scheduled backups");
    }
    return Optional.of(String.join(" and ", parts)).filter(text -> !text.isEmpty());
  }
}
