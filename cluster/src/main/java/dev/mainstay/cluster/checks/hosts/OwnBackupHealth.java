package dev.mainstay.cluster.checks.hosts;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.model.EtcdBackupSpec;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.util.Optional;

/** Finds problems with a master's scheduled etcd backups. A pure function. */
final class OwnBackupHealth {
  // the timer spreads its masters, and a try takes its time
  private static final Duration LEEWAY = Duration.ofHours(1);
  // the clock of a healthy host is set back by less
  private static final Duration STEP = Duration.ofMinutes(1);
  private static final String ADVICE =
      "Run `journalctl -u mainstay-etcd-backup` on this master for details.";

  private OwnBackupHealth() {}

  /** What people should know of {@code backup} on {@code master}; nothing while none are wanted. */
  static Optional<Problem> problem(
      String master, EtcdBackupSpec spec, HostHealth.OwnBackup backup) {
    return spec.every()
        .flatMap(every -> what(every, backup))
        .map(what -> Problem.warning(StatusError.SCHEDULED_BACKUP_FAILING, master, what, ADVICE));
  }

  /** The same for the uploads of {@code master}; nothing if there is no bucket. */
  static Optional<Problem> problem(String master, EtcdBackupSpec spec, BackupUploads uploads) {
    if (spec.bucket().isEmpty() || spec.every().isEmpty()) {
      return Optional.empty();
    }
    if (!uploads.isConfigured()) {
      return Optional.of(
          Problem.warning(
              StatusError.BACKUP_UPLOAD_FAILING,
              master,
              "etcd backups are not uploaded, because this master has no settings for the bucket",
              Message.of(
                  "Run %s to test the bucket settings and install them on this master.",
                  mainstay("apply"))));
    }
    Optional<String> newest =
        uploads
            .age()
            .map(age ->
                "the newest backup in the bucket is %s old"
                    .formatted(GoDuration.text(rounded(age))));
    boolean isOverdue = uploads.age().filter(age -> isOverdue(age, spec.every().get())).isPresent();
    return uploads
        .failure()
        .map(reason ->
            "the upload of the etcd backup failed: " + reason + newest.map("; "::concat).orElse(""))
        .or(() -> newest.filter(_ -> isOverdue))
        .map(what -> Problem.warning(StatusError.BACKUP_UPLOAD_FAILING, master, what, ADVICE));
  }

  private static boolean isOverdue(Duration age, Duration every) {
    return age.compareTo(every.multipliedBy(2).plus(LEEWAY)) > 0;
  }

  private static Optional<String> what(Duration every, HostHealth.OwnBackup backup) {
    boolean isToCome = backup.age().filter(age -> age.plus(STEP).isNegative()).isPresent();
    String last =
        backup
            .age()
            .map(age ->
                isToCome
                    ? "the last successful etcd backup is dated %s in the future"
                        .formatted(GoDuration.text(rounded(age.negated())))
                    : "the last successful backup is %s old"
                        .formatted(GoDuration.text(rounded(age.abs()))))
            .orElse("there is no successful backup");
    if (!backup.lastTryWentWell()) {
      return Optional.of("the scheduled etcd backup failed; " + last);
    }
    if (isToCome) {
      return Optional.of(
          last + ", so the host's clock was wrong during that backup or is wrong now");
    }
    return backup
        .age()
        .filter(age -> isOverdue(age, every))
        .map(age ->
            "scheduled etcd backups have stopped; "
                + last
                + ", but one is due every "
                + GoDuration.text(every));
  }

  private static Duration rounded(Duration age) {
    return age.compareTo(Duration.ofHours(1)) < 0
        ? Duration.ofMinutes(Math.max(1, age.toMinutes()))
        : Duration.ofHours(age.toHours());
  }
}
