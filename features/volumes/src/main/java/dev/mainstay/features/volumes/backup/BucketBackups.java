package dev.mainstay.features.volumes.backup;

import dev.mainstay.bundle.addons.AddonSupply;
import dev.mainstay.cluster.etcd.bucket.Bucket;
import dev.mainstay.cluster.etcd.bucket.BucketAccess;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.controller.linux.Programs;
import dev.mainstay.controller.volumes.restic.RepositoryReader;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.VolumeBackupSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Reads the backups of volumes from the control machine. It needs no node, and changes nothing. */
public final class BucketBackups {
  /** Each restic needs memory for its index. */
  public static final int PARALLEL_READS = 4;

  private final VolumeBackupSpec spec;
  private final List<String> restic;
  private final Path directory;
  private final Map<String, String> variables;

  /** {@code directory} is a private temporary directory, which the caller deletes. */
  public BucketBackups(VolumeBackupSpec spec, AddonSupply tools, Path directory)
      throws InterruptedException {
    this.spec = spec;
    this.directory = directory;
    this.variables =
        BackupFiles.variables(
            spec, new BucketAccess(spec.bucket(), BackupFiles.BUCKET_KEY), System.getenv());
    spec.bucket()
        .ca()
        .ifPresent(ca -> variables.put("RESTIC_CACERT", ca.toAbsolutePath().toString()));
    try {
      this.restic = tools.restic(directory);
      var _ =
          Programs.output(
              Duration.ofMinutes(1),
              "",
              Stream.concat(restic.stream(), Stream.of("version")).toArray(String[]::new));
    } catch (IOException | IllegalStateException unusable) {
      throw new Failure.Failed(
          GeneralError.LOCAL_IO,
          "cannot run restic on this machine: " + unusable.getMessage(),
          "Nothing was changed. On Linux, programs must be allowed to run in the directory of the"
              + " cluster file. On other systems, install restic 0.18 or later.");
    }
  }

  /** The claims that have a repository. Throws {@link Failure.Refused} for a wrong password. */
  public List<ClaimName> claims() throws InterruptedException {
    try (Bucket bucket = BackupFiles.openBucket(spec.bucket())) {
      new CheckPassword(
              spec.bucket().url().toString(), variables.getOrDefault("RESTIC_PASSWORD", ""))
          .against(bucket);
    }
    return BackupFiles.claimsIn(spec.bucket());
  }

  public RepositoryReader of(ClaimName claim) {
    return new RepositoryReader(restic, directory, variables, claim.toString());
  }
}
