package dev.mainstay.features.volumes.backup;

import dev.mainstay.cluster.etcd.bucket.Bucket;
import dev.mainstay.cluster.etcd.bucket.BucketAccess;
import dev.mainstay.cluster.nodes.lifecycle.NodeRequests;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.model.BucketSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import dev.mainstay.model.VolumeBackupSpec;
import java.util.List;
import java.util.Optional;

/**
 * Finds an access key for volumes that can delete the etcd backups, because every worker has it.
 * Two different keys are not enough: at some providers, a key opens every bucket of its project.
 */
record CheckKeyScope(PlanInput input) {
  /**
   * Returns warnings.
   *
   * @throws Failure.Refused if the plan would introduce such a key
   */
  List<Problem> check(VolumeBackupSpec volumes) throws InterruptedException {
    Optional<BucketSpec> etcd = input.spec().etcdBackup().uploadsTo();
    if (etcd.isEmpty()) {
      return List.of();
    }
    BucketSpec asWorker =
        new BucketSpec(
            etcd.get().url(),
            volumes.bucket().accessKey(),
            volumes.bucket().secretKey(),
            etcd.get().region(),
            etcd.get().ca());
    try (Bucket bucket = BackupFiles.openBucket(asWorker)) {
      if (!bucket.allowsDeletion()) {
        return List.of();
      }
    } catch (Failure.Failed unavailable) {
      return List.of(
          Queries.unchecked(
              BackupFiles.BUCKET_KEY, "whether its access key can delete the etcd backups"));
    }
    Problem problem =
        Problem.warning(
            VolumeError.VOLUME_BACKUP_SETTINGS_INVALID,
            BackupFiles.BUCKET_KEY,
            "its access key can delete the etcd backups, and every worker has that key",
            "Use an access key that can reach only the backups of volumes. At Hetzner, keep the two"
                + " buckets in different projects.");
    if (introduces(volumes, etcd.get())) {
      throw new Failure.Refused(problem.code(), problem.where(), problem.what(), problem.remedy());
    }
    return List.of(problem);
  }

  /** Settings that the cluster already has must not block a repair. */
  private boolean introduces(VolumeBackupSpec volumes, BucketSpec etcd) {
    HostFile secrets = BackupFiles.secrets(input.spec(), volumes, System.getenv()).getFirst();
    return input.get(NodeRequests.class).rebuild().isEmpty()
        && !input.spec().get(EffectiveSpec.AS_APPLIED)
        && !(isInstalled(secrets.path(), secrets.sha256())
            && isInstalled(BucketAccess.PATH, new BucketAccess(etcd).sha256()));
  }

  private boolean isInstalled(String path, String sha256) {
    return input.facts().anyHost(host -> sha256.equals(host.installed().files().get(path)));
  }
}
