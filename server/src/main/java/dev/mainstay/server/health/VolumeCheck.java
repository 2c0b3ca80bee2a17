package dev.mainstay.server.health;

import dev.mainstay.features.volumes.status.VolumeList;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.file.VolumeBackupKeys;
import dev.mainstay.operations.json.ProblemJson;
import dev.mainstay.operations.json.VolumesJson;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The volumes of the add-on local-storage, as a check found them. It is a stored format.
 *
 * @param hasBackups whether the cluster file has {@code volumes.backup}
 * @param listedAt when the query began; empty if the volumes have never been listed
 * @param overdue the claims whose backup is overdue, whether or not it is also failing
 * @param error why the last query failed; the lists are then those of an earlier one
 */
public record VolumeCheck(
    boolean hasBackups,
    Optional<Instant> listedAt,
    List<VolumesJson.Volume> volumes,
    List<String> overdue,
    List<ProblemJson> problems,
    Optional<String> error) {
  /** For a cluster without the add-on, or before its first check. */
  public static final VolumeCheck NONE =
      new VolumeCheck(
          false,
          Optional.empty(),
          List.of(),
          List.of(),
          List.of(),
          Optional.of("No check has found the add-on local-storage in this cluster."));

  public static VolumeCheck of(ClusterSpec spec, VolumeList list, Instant now) {
    VolumesJson.Volumes json = VolumesJson.of(list);
    return new VolumeCheck(
        VolumeBackupKeys.of(spec).isPresent(),
        Optional.of(now),
        json.volumes(),
        list.volumes().stream()
            .filter(VolumeList.Entry::isOverdue)
            .map(VolumeList.Entry::claim)
            .toList(),
        json.problems(),
        Optional.empty());
  }

  /** The number of volumes that get backups, and of those of them whose backup is current. */
  public record Coverage(long volumes, long current) {}

  /** Claims that have opted out of backups do not count. */
  public Coverage coverage() {
    return new Coverage(
        volumes.stream().filter(one -> !one.backups().equals("off")).count(),
        volumes.stream().filter(one -> one.backups().equals("ok")).count());
  }

  /** This result after a later query has failed. */
  public VolumeCheck failed(boolean hasBackupsNow, String why) {
    return new VolumeCheck(hasBackupsNow, listedAt, volumes, overdue, problems, Optional.of(why));
  }
}
