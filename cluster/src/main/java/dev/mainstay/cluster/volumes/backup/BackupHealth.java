package dev.mainstay.cluster.volumes.backup;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.volumes.LossPolicy;
import dev.mainstay.cluster.volumes.Volume;
import dev.mainstay.cluster.volumes.VolumeContext;
import dev.mainstay.cluster.volumes.VolumeError;
import dev.mainstay.controller.volumes.Backup;
import dev.mainstay.controller.volumes.BackupState;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.VolumeBackupSpec;
import dev.mainstay.model.file.VolumeBackupKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Judges the backups of volumes. It queries nothing. */
public record BackupHealth(VolumeContext context) {
  /** The problems of the backups of {@code volume}, and of a policy that depends on them. */
  public List<Problem> problems(Volume volume) {
    return ofBackups(volume).or(() -> ofPolicy(volume)).stream().toList();
  }

  /** {@code off}, {@code failing}, {@code old}, {@code none} or {@code ok}. */
  public String word(Volume volume) {
    if (!isBackedUp(volume)) {
      return "off";
    }
    if (!volume.backups().error().isEmpty()) {
      return "failing";
    }
    return isOverdue(volume) ? "old" : volume.lastBackup().isEmpty() ? "none" : "ok";
  }

  /** Whether it has had no good backup for two intervals. */
  public boolean isOverdue(Volume volume) {
    Instant good = volume.lastBackup().map(Backup::started).orElseGet(() -> created(volume));
    return schedule(volume)
        .filter(every ->
            Duration.between(good, context.now()).abs().compareTo(every.multipliedBy(2)) > 0)
        .filter(_ -> hasHadTime(volume))
        .isPresent();
  }

  private boolean isBackedUp(Volume volume) {
    return VolumeBackupKeys.of(context.spec()).isPresent() && volume.options().hasBackups();
  }

  private Optional<Duration> schedule(Volume volume) {
    return VolumeBackupKeys.of(context.spec())
        .flatMap(VolumeBackupSpec::every)
        .filter(_ -> volume.options().hasBackups());
  }

  /** A new, moved or restored volume gets time for its first backup. */
  private boolean hasHadTime(Volume volume) {
    return schedule(volume)
        .map(every -> created(volume).plus(BackupFiles.tick(every).multipliedBy(4)))
        .filter(context.now()::isAfter)
        .isPresent();
  }

  private static Instant created(Volume volume) {
    return Instant.parse(Fields.text(volume.local().object(), "/metadata/creationTimestamp"));
  }

  private Optional<Problem> ofBackups(Volume volume) {
    if (!isBackedUp(volume)) {
      return Optional.empty();
    }
    boolean isOverdue = isOverdue(volume);
    Optional<Problem> error = Optional.empty();
    if (!volume.backups().error().isEmpty()) {
      error = Optional.of(failure(volume, volume.backups()));
    } else if (isOverdue || (volume.lastBackup().isEmpty() && hasHadTime(volume))) {
      error =
          Optional.of(
              Problem.error(
                  VolumeError.VOLUME_BACKUP_OLD,
                  volume.claim().toString(),
                  volume
                      .lastBackup()
                      .map(last -> "its last backup is from " + last.started())
                      .orElse("it has no backup yet"),
                  Message.of(
                      "Check that its node is running, and run %s.",
                      mainstay("volumes backup " + volume.claim()))));
    }
    return error.map(problem -> isOverdue ? problem : problem.asWarning());
  }

  /** The error of a backup that has failed. */
  Problem failure(Volume volume, BackupState state) {
    return Problem.error(
        VolumeError.VOLUME_BACKUP_FAILED,
        volume.claim().toString(),
        "its last backup failed: " + state.error(),
        Message.of(
            "Fix the cause, then run %s. For the details of a scheduled backup, run %s.",
            mainstay("volumes backup " + volume.claim()),
            mainstay("logs " + context.shortName(volume.node()) + " mainstay")));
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
                "Back up its files more often than its maximum age. Remove the annotations"
                    + " mainstay.dev/backup and mainstay.dev/backup-command, so that the backups"
                    + " are consistent."));
  }
}
