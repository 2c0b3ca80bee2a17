package dev.mainstay.features.volumes.status;

import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.controller.volumes.ClaimOptions;
import dev.mainstay.features.volumes.Volume;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.EtcdBackupSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.VolumeBackupSpec;
import dev.mainstay.model.file.VolumeBackupKeys;
import dev.mainstay.model.provider.ProviderAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the settings that a rebuild from the buckets would be missing. A pure function. Other
 * checks report backups that are configured and fail.
 *
 * @param volumes the bound volumes of the add-on local-storage
 */
public record RebuildReadiness(ClusterSpec spec, List<Volume> volumes) {
  private static final int NAMED_CLAIMS = 5;

  /** Empty if nothing is missing, or if the cluster has neither volumes nor a provider. */
  public Optional<Problem> warning() {
    List<String> missing = new ArrayList<>(ofEtcd());
    missing.addAll(ofVolumes());
    if (missing.isEmpty() || (volumes.isEmpty() && spec.get(ProviderAccess.KEY).isEmpty())) {
      return Optional.empty();
    }
    return Optional.of(
        Problem.warning(
            StatusError.REBUILD_NOT_PREPARED,
            "cluster",
            "could not be fully rebuilt after the loss of all servers: "
                + String.join("; ", missing),
            "Send scheduled backups of etcd and of the files of each volume to a bucket. See"
                + " docs/tasks/rebuild.md."));
  }

  private List<String> ofEtcd() {
    EtcdBackupSpec backup = spec.etcdBackup();
    List<String> missing = new ArrayList<>();
    if (backup.recipients().isEmpty()) {
      missing.add("etcd.backup.recipient is not set");
    }
    if (backup.bucket().isEmpty()) {
      missing.add("etcd.backup.s3 is not set");
    }
    if (backup.every().isEmpty()) {
      missing.add("etcd.backup.every is never");
    }
    return missing;
  }

  private List<String> ofVolumes() {
    Optional<VolumeBackupSpec> backup = VolumeBackupKeys.of(spec);
    List<String> missing = new ArrayList<>();
    if (!volumes.isEmpty() && backup.flatMap(VolumeBackupSpec::every).isEmpty()) {
      missing.add(backup.isEmpty() ? "volumes.backup is not set" : "volumes.backup.every is never");
    }
    claims(options -> !options.hasBackups())
        .ifPresent(names -> missing.add("backups are off for " + names));
    claims(options -> options.hasBackups() && !options.get(ClaimOptions.COMMAND).isEmpty())
        .ifPresent(names -> missing.add("only dumps are backed up for " + names));
    return missing;
  }

  private Optional<String> claims(Predicate<ClaimOptions> matches) {
    List<String> names =
        volumes.stream()
            .filter(volume -> matches.test(volume.options()))
            .map(volume -> volume.claim().toString())
            .toList();
    int more = names.size() - NAMED_CLAIMS;
    return names.stream()
        .limit(NAMED_CLAIMS)
        .reduce((first, next) -> first + ", " + next)
        .map(named -> more > 0 ? named + " and " + more + " more" : named);
  }
}
