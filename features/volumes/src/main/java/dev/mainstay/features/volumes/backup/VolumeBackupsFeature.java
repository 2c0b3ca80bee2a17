package dev.mainstay.features.volumes.backup;

import dev.mainstay.cluster.etcd.bucket.Bucket;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.pipeline.Observation;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.upkeep.UpkeepFeature;
import dev.mainstay.controller.volumes.AgentSettings;
import dev.mainstay.engine.Plan;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import dev.mainstay.model.VolumeBackupSpec;
import dev.mainstay.model.file.VolumeBackupKeys;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The {@code volumes.backup} key. */
public final class VolumeBackupsFeature implements Feature {
  @Override
  public Optional<Class<? extends Feature>> precedes() {
    return Optional.of(UpkeepFeature.class);
  }

  @Override
  public List<String> paths() {
    return List.of(BackupFiles.SECRETS, BackupFiles.CA, AgentSettings.IDENTITY);
  }

  @Override
  public NodeFiles files(ClusterSpec spec) {
    return BackupFiles.of(spec, System.getenv());
  }

  /** A plan needs the secrets. */
  @Override
  public List<Problem> preflight(Hosts hosts, ClusterState cluster, Purpose purpose) {
    ClusterSpec spec = cluster.spec();
    try {
      VolumeBackupKeys.of(spec)
          .ifPresent(backup -> BackupFiles.secrets(spec, backup, System.getenv()));
    } catch (Failure.InvalidFile unusable) {
      if (purpose == Purpose.PLAN) {
        throw unusable;
      }
      return List.of(unusable.asProblem().asWarning());
    }
    return spec.get(VolumeBackupKeys.VOLUMES).backup().isPresent()
            && !spec.has(BuiltInAddon.LOCAL_STORAGE)
        ? List.of(
            Problem.warning(
                VolumeError.VOLUME_BACKUP_SETTINGS_INVALID,
                "volumes.backup",
                "has no effect without the add-on local-storage",
                "Add `local-storage: {}` under `addons`, or remove the key."))
        : List.of();
  }

  @Override
  public void observe(Observation observation) {
    PlanInput input = observation.input();
    if (VolumeBackupKeys.of(input.spec()).isPresent()) {
      HostFile file =
          ClusterIdentity.find(input.spec(), input.facts(), new Queries(observation.hosts()));
      observation.addFiles((_, _) -> List.of(file));
    }
  }

  @Override
  public List<Problem> assess(ClusterState cluster) {
    return VolumeBackupKeys.of(cluster.spec()).isPresent()
        ? ClusterIdentity.drift(cluster)
        : List.of();
  }

  @Override
  public List<Problem> review(Hosts hosts, PlanInput input, Plan<Action> plan)
      throws InterruptedException {
    Optional<VolumeBackupSpec> backup = VolumeBackupKeys.of(input.spec());
    if (backup.isEmpty()) {
      return List.of();
    }
    List<Problem> warnings = new ArrayList<>(new CheckKeyScope(input).check(backup.get()));
    warnings.addAll(checkPassword(hosts, input, plan, backup.get()));
    return warnings;
  }

  /**
   * Refuses a wrong password. A bucket that this machine cannot read is only a warning, because the
   * nodes may reach it.
   */
  private static List<Problem> checkPassword(
      Hosts hosts, PlanInput input, Plan<Action> plan, VolumeBackupSpec backup)
      throws InterruptedException {
    if (plan.steps().stream()
        .flatMap(step -> step.action().writtenFiles().stream())
        .noneMatch(file -> file.path().equals(BackupFiles.SECRETS))) {
      return List.of();
    }
    CheckPassword password =
        new CheckPassword(
            backup.bucket().url().toString(),
            backup.password().reveal("volumes.backup.password", System.getenv()));
    try (Bucket bucket = BackupFiles.openBucket(backup.bucket())) {
      password.against(bucket);
      return List.of();
    } catch (Failure.Failed unusable) {
      password.against(
          new Queries(hosts),
          input.spec().masters().stream()
              .filter(master ->
                  input
                      .facts()
                      .hostMatches(master, host -> host.installed().hasFile(BackupFiles.SECRETS)))
              .toList());
      return List.of(unusable.asProblem().asWarning());
    }
  }

  @Override
  public List<Loss> losses(Hosts hosts, ClusterState cluster, Plan<Action> plan) {
    return LostBackups.find(hosts, cluster, plan);
  }
}
