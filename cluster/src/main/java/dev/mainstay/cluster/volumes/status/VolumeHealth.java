package dev.mainstay.cluster.volumes.status;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.volumes.ClusterVolumes;
import dev.mainstay.cluster.volumes.LossPolicy;
import dev.mainstay.cluster.volumes.Volume;
import dev.mainstay.cluster.volumes.VolumeContext;
import dev.mainstay.cluster.volumes.VolumeError;
import dev.mainstay.cluster.volumes.backup.BackupFiles;
import dev.mainstay.cluster.volumes.backup.VolumeBackups;
import dev.mainstay.controller.volumes.ClaimOptions;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.VolumeBackupSpec;
import dev.mainstay.model.file.VolumeBackupKeys;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The warnings about volumes in the status. */
public record VolumeHealth(VolumeContext context) {
  public List<Problem> problems(ClusterVolumes volumes) {
    List<Problem> problems = new ArrayList<>();
    volumes.transfers().stream()
        .filter(transfer -> !transfer.hasFinished())
        .forEach(transfer -> problems.add(transfer.unfinished(context.spec())));
    for (Volume volume : volumes.bound()) {
      Stream.of(volume.policy().mistake(), volume.options().mistake())
          .flatMap(Optional::stream)
          .forEach(why ->
              problems.add(
                  Problem.warning(
                      VolumeError.VOLUME_ANNOTATION_INVALID,
                      volume.claim().toString(),
                      why,
                      "Correct the annotation on the claim or on its StorageClass.")));
      ofBackups(volume).or(() -> ofPolicy(volume)).ifPresent(problems::add);
    }
    return problems;
  }

  private Optional<Problem> ofBackups(Volume volume) {
    if (!isBackedUp(volume)) {
      return Optional.empty();
    }
    if (!volume.backups().error().isEmpty()) {
      return Optional.of(
          VolumeBackups.failure(context, volume, volume.backups().error()).asWarning());
    }
    return Optional.of(
            Problem.warning(
                VolumeError.VOLUME_BACKUP_OLD,
                volume.claim().toString(),
                volume
                    .lastBackup()
                    .map(last -> "its last backup is from " + last.started())
                    .orElse("it has no backup yet"),
                Message.of(
                    "Check that its node is running, and run %s.",
                    mainstay("volumes backup " + volume.claim()))))
        .filter(_ -> isOverdue(volume));
  }

  boolean isBackedUp(Volume volume) {
    return VolumeBackupKeys.of(context.spec()).isPresent() && volume.options().hasBackups();
  }

  /** Whether a whole interval has passed since a backup was due. */
  boolean isOverdue(Volume volume) {
    return VolumeBackupKeys.of(context.spec())
        .flatMap(VolumeBackupSpec::every)
        .filter(_ -> volume.options().hasBackups())
        .map(every ->
            volume
                .lastBackup()
                .map(last -> last.started().plus(every.multipliedBy(2)))
                .orElseGet(() ->
                    Instant.parse(
                            Fields.text(volume.local().object(), "/metadata/creationTimestamp"))
                        .plus(BackupFiles.tick(every).multipliedBy(4))))
        .filter(context.now()::isAfter)
        .isPresent();
  }

  /** A new volume gets time for its first backup. */
  private Optional<Problem> ofPolicy(Volume volume) {
    if (volume.policy().kind() != LossPolicy.Kind.RESTORE
        || (isBackedUp(volume) && volume.lastBackup().isEmpty())) {
      return Optional.empty();
    }
    return (isBackedUp(volume)
            ? volume.policy().objection(volume.lastBackup(), context.now())
            : Optional.of("it gets no backups"))
        .map(why ->
            Problem.warning(
                VolumeError.VOLUME_POLICY_BLOCKED,
                volume.claim().toString(),
                "would not be restored after the loss of its node, because " + why,
                "Back up its files more often than its maximum age. For files that change, set the"
                    + " annotation "
                    + ClaimOptions.BACKUP
                    + ": paused."));
  }
}
