package dev.mainstay.features.volumes.backup;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.controller.volumes.Backup;
import dev.mainstay.controller.volumes.BackupState;
import dev.mainstay.controller.volumes.ClaimOptions;
import dev.mainstay.controller.volumes.Retention;
import dev.mainstay.features.volumes.LossPolicy;
import dev.mainstay.features.volumes.Sizes;
import dev.mainstay.features.volumes.Volume;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.VolumeBackupSpec;
import dev.mainstay.model.file.VolumeBackupKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Mutable: judges the backups of volumes. It queries only for one that its node has not reported.
 */
public final class BackupHealth {
  /** How long the status mentions a repair. */
  private static final Duration REPAIR_NOTICE = Duration.ofDays(3);

  /** The add-on has this object only while the cluster file has backups. */
  private static final ApiRequest PERMISSION =
      ApiRequest.listMetadata("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings")
          .with("fieldSelector", "metadata.name=mainstay:volume-backups");

  private final VolumeContext context;
  private @Nullable Instant turnedOn;

  public BackupHealth(VolumeContext context) {
    this.context = context;
  }

  /** The problems of the backups of {@code volume}, and of a policy that depends on them. */
  public List<Problem> problems(Volume volume) {
    return Stream.concat(
            ofBackups(volume).or(() -> ofPolicy(volume)).stream(),
            notices(volume, volume.backups()).stream().filter(_ -> isBackedUp(volume)))
        .toList();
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
    Optional<Instant> good =
        volume.backups().lastGood().or(() -> volume.lastBackup().map(Backup::started));
    return schedule(volume)
        .map(every -> every.multipliedBy(2))
        .filter(limit ->
            good.map(time -> Duration.between(time, context.now()).abs().compareTo(limit) > 0)
                .orElseGet(() -> hasWaited(volume, limit)))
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
        .filter(every -> hasWaited(volume, BackupFiles.tick(every).multipliedBy(4)))
        .isPresent();
  }

  /** Whether its node could have backed up this directory more than {@code time} ago. */
  private boolean hasWaited(Volume volume, Duration time) {
    Instant limit = context.now().minus(time);
    BackupState state = volume.backups();
    return created(volume.local().object()).isBefore(limit)
        && !state.wasOff()
        && state.since().map(Instant::ofEpochSecond).orElse(Instant.EPOCH).isBefore(limit)
        && (!state.isUnreported() || turnedOn().isBefore(limit));
  }

  private Instant turnedOn() {
    if (turnedOn == null) {
      // Without that permission, no node can make backups.
      turnedOn =
          context.lists().items(PERMISSION).stream()
              .map(BackupHealth::created)
              .findFirst()
              .orElse(Instant.EPOCH);
    }
    return turnedOn;
  }

  private static Instant created(JsonNode object) {
    return Instant.parse(Fields.text(object, "/metadata/creationTimestamp"));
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
    if (state.obstacle().isPresent()) {
      return Problem.error(
          VolumeError.VOLUME_BACKUP_FAILED,
          volume.claim().toString(),
          "its last backup is live, so a database may be unable to use it: " + state.error(),
          switch (state.obstacle().get()) {
            case SPACE ->
                "Free space on its node, or keep the volumes on XFS, where a copy needs almost"
                    + " none. Otherwise, back up a dump with the annotation"
                    + " mainstay.dev/backup-command, or accept live backups with"
                    + " mainstay.dev/backup=files.";
            case PAUSE ->
                "Allow a longer pause: set the annotation mainstay.dev/backup=paused, and raise the"
                    + " failureThreshold of its pod's probes. Otherwise, keep the volumes on XFS,"
                    + " back up a dump with mainstay.dev/backup-command, or accept live backups"
                    + " with mainstay.dev/backup=files.";
          });
    }
    return Problem.error(
        VolumeError.VOLUME_BACKUP_FAILED,
        volume.claim().toString(),
        "its last backup failed: " + state.error(),
        Message.of(
            "Fix the cause, then run %s. For the details of a scheduled backup, run %s.",
            mainstay("volumes backup " + volume.claim()),
            mainstay("logs " + context.shortName(volume.node()) + " mainstay")));
  }

  /** What a person should know, although the backups work. */
  List<Problem> notices(Volume volume, BackupState state) {
    BackupState.Findings findings = state.findings().orElse(BackupState.Findings.NONE);
    List<Problem> notices = new ArrayList<>();
    String accepted = volume.options().get(ClaimOptions.ACCEPT_SHRINK);
    if (findings.large().isPresent()
        && !List.of(findings.lastLarge(), Retention.ALWAYS).contains(accepted)) {
      Backup large = findings.large().get();
      notices.add(
          Problem.warning(
              VolumeError.VOLUME_BACKUP_SHRUNK,
              volume.claim().toString(),
              "has shrunk from %s to %s, so its backup %s from %s does not expire"
                  .formatted(
                      Sizes.text(large.bytes()),
                      Sizes.text(state.last().map(Backup::bytes).orElse(0L)),
                      large.shortId(),
                      large.started()),
              Message.of(
                  "If data was lost, run %s. Otherwise, give the claim the annotation"
                      + " mainstay.dev/backup-accept-shrink=%s.",
                  mainstay("volumes restore " + volume.claim() + " --backup " + large.shortId()),
                  findings.lastLarge())));
    }
    Instant repaired = Instant.ofEpochSecond(findings.repaired());
    if (repaired.plus(REPAIR_NOTICE).isAfter(context.now())) {
      notices.add(
          Problem.warning(
              VolumeError.VOLUME_BACKUP_REPAIRED,
              volume.claim().toString(),
              "its backups were damaged in the bucket, and were repaired from the live data at "
                  + repaired
                  + (findings.lost() == 0
                      ? ""
                      : "; older backups that stay damaged: " + findings.lost()),
              Message.of(
                  "Check the storage server, and any lifecycle rule of the bucket. Run %s to see"
                      + " the backups that can be restored.",
                  mainstay("volumes backups " + volume.claim()))));
    }
    return notices;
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
