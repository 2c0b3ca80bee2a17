package dev.mainstay.features.volumes.backup;

import dev.mainstay.cluster.etcd.bucket.Bucket;
import dev.mainstay.cluster.etcd.bucket.BucketAccess;
import dev.mainstay.cluster.facts.HostService;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.controller.api.Json;
import dev.mainstay.controller.volumes.AgentSettings;
import dev.mainstay.controller.volumes.Retention;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.model.BucketSpec;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.VolumeBackupSpec;
import dev.mainstay.model.file.VolumeBackupKeys;
import dev.mainstay.ssh.Shell;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The backup service of a node, and its secrets. */
public final class BackupFiles {
  static final String BUCKET_KEY = "volumes.backup.s3";
  static final String SECRETS = AgentSettings.SECRETS;
  static final String CA = "/etc/mainstay/volume-backup.pem";

  private static final Duration LONGEST_TICK = Duration.ofMinutes(15);

  private BackupFiles() {}

  /** How often the agent looks for volumes that are due. A new or failed backup waits this long. */
  public static Duration tick(Duration every) {
    return Collections.min(List.of(every.dividedBy(5), LONGEST_TICK));
  }

  /** The secrets are left out if they are unavailable, so that {@code status} needs none. */
  static NodeFiles of(ClusterSpec spec, Map<String, String> environment) {
    Optional<VolumeBackupSpec> backup = VolumeBackupKeys.of(spec);
    List<HostFile> secrets =
        backup
            .map(found -> secretsIfAvailable(spec, found, environment))
            .orElse(List.of(HostFile.absent(SECRETS), HostFile.absent(CA)));
    return (node, host) ->
        Stream.concat(
                secrets.stream(),
                backup
                    .map(found -> service(spec, found, node))
                    .orElseGet(HostService.VOLUME_BACKUP::absent)
                    .stream())
            .filter(file -> !file.isAbsent() || host.installed().hasFile(file.path()))
            .toList();
  }

  /** Without a schedule, the timer only cleans up, but the script still serves commands. */
  private static List<HostFile> service(ClusterSpec spec, VolumeBackupSpec backup, NodeSpec node) {
    long tick = backup.every().map(BackupFiles::tick).orElse(Duration.ofDays(1)).toSeconds();
    AgentSettings settings =
        new AgentSettings(
            spec.kubernetesName(node).value(),
            spec.endpoint(),
            backup.every().map(Duration::toSeconds).orElse(0L),
            tick,
            new Retention(backup.keep(), backup.keepDaily(), backup.keepWeekly()));
    return HostService.VOLUME_BACKUP.files(
        "volume backups",
        Scripts.onHost("volumes/backup/volume-backup")
            .replace("@SETTINGS@", Json.write(settings))
            .replace("@SCHEDULED@", String.valueOf(backup.every().isPresent())),
        "OnActiveSec=1min\nOnUnitActiveSec=%ds\nRandomizedDelaySec=%ds\nAccuracySec=1s\n"
            .formatted(tick, tick / 10));
  }

  private static List<HostFile> secretsIfAvailable(
      ClusterSpec spec, VolumeBackupSpec backup, Map<String, String> environment) {
    try {
      return secrets(spec, backup, environment);
    } catch (Failure.InvalidFile unavailable) {
      return List.of();
    }
  }

  /** Throws {@link Failure.InvalidFile} if a secret is unavailable, or must not go to workers. */
  static List<HostFile> secrets(
      ClusterSpec spec, VolumeBackupSpec backup, Map<String, String> environment) {
    BucketAccess access = new BucketAccess(backup.bucket(), BUCKET_KEY);
    if (spec.etcdBackup()
        .uploadsTo()
        .map(BucketAccess::new)
        .filter(etcd -> etcd.accessKey().equals(access.accessKey()))
        .isPresent()) {
      throw new Failure.InvalidFile(
          VolumeError.VOLUME_BACKUP_SETTINGS_INVALID,
          "volumes.backup.s3 has the access key of etcd.backup.s3, but workers must not be able to"
              + " delete the etcd backups",
          "Create another access key that can reach only the backups of volumes.");
    }
    Map<String, String> variables = variables(backup, access, environment);
    access.ca().ifPresent(_ -> variables.put("RESTIC_CACERT", CA));
    return List.of(
        new HostFile(
            SECRETS,
            "600",
            variables.entrySet().stream()
                .map(one -> "export " + one.getKey() + "=" + Shell.quote(one.getValue()) + "\n")
                .collect(Collectors.joining())),
        access
            .ca()
            .map(pem -> new HostFile(CA, "600", pem, HostFile.BYTES))
            .orElse(HostFile.absent(CA)));
  }

  /** What restic needs to open the repositories, in a new map. */
  static Map<String, String> variables(
      VolumeBackupSpec backup, BucketAccess access, Map<String, String> environment) {
    Map<String, String> variables = new TreeMap<>();
    variables.put("AWS_ACCESS_KEY_ID", access.accessKey());
    variables.put("AWS_SECRET_ACCESS_KEY", access.secretKey());
    variables.put("AWS_DEFAULT_REGION", backup.bucket().signingRegion());
    variables.put("BUCKET_URL", backup.bucket().url().toString());
    variables.put(
        "RESTIC_PASSWORD", backup.password().reveal("volumes.backup.password", environment));
    return variables;
  }

  /** The claims that have a directory in the bucket, sorted by name. */
  static List<ClaimName> claimsIn(BucketSpec spec) throws InterruptedException {
    try (Bucket bucket = openBucket(spec)) {
      List<String> names = new ArrayList<>();
      for (String namespace : bucket.directories("")) {
        bucket
            .directories(namespace)
            .forEach(directory -> names.add(directory.replaceFirst("/$", "")));
      }
      return names.stream().filter(ClaimName::isValid).sorted().map(ClaimName::parse).toList();
    }
  }

  static Bucket openBucket(BucketSpec spec) {
    return new Bucket(new BucketAccess(spec, BUCKET_KEY), Clock.systemUTC());
  }
}
