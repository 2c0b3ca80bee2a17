package dev.mainstay.operations.json;

import dev.mainstay.features.volumes.backup.BackupInfo;
import dev.mainstay.features.volumes.backup.VolumeBackups;
import dev.mainstay.features.volumes.status.VolumeList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The output of the {@code volumes} commands. */
public final class VolumesJson {
  private VolumesJson() {}

  /** The output of {@code volumes list}. */
  public record Volumes(List<Volume> volumes, List<ProblemJson> problems) {}

  /** See {@link VolumeList.Entry}. */
  public record Volume(
      String claim,
      String node,
      String path,
      String capacity,
      Optional<Long> bytes,
      String policy,
      String backups,
      Optional<Backup> lastBackup,
      String transfer,
      List<String> copies,
      List<Copy> copyDetails) {
    /** The checks that the console of 0.3.0 has stored have no {@code copyDetails}. */
    public Volume {
      copyDetails = Objects.requireNonNullElse(copyDetails, List.of());
    }
  }

  /** See {@link VolumeList.CopyInfo}. */
  public record Copy(
      String id,
      String node,
      String path,
      String kind,
      String origin,
      String time,
      Optional<Long> bytes) {}

  /** The output of {@code volumes backup} and {@code volumes backups}. */
  public record Backups(List<Backup> backups, List<ProblemJson> problems) {}

  /** See {@link BackupInfo}. */
  public record Backup(
      String claim, String id, String time, long bytes, String kind, Boolean otherCluster) {
    /** The checks that the console of 0.3.0 has stored have no {@code otherCluster}. */
    public Backup {
      otherCluster = Objects.requireNonNullElse(otherCluster, false);
    }
  }

  public static Volumes of(VolumeList list) {
    return new Volumes(
        list.volumes().stream()
            .map(one ->
                new Volume(
                    one.claim(),
                    one.node(),
                    one.path(),
                    one.capacity(),
                    one.bytes(),
                    one.policy(),
                    one.backups(),
                    one.lastBackup().map(VolumesJson::of),
                    one.transfer(),
                    one.copies().stream().map(copy -> copy.node() + ":" + copy.path()).toList(),
                    one.copies().stream()
                        .map(copy ->
                            new Copy(
                                copy.id(),
                                copy.node(),
                                copy.path(),
                                copy.kind(),
                                copy.origin(),
                                copy.time().toString(),
                                copy.bytes()))
                        .toList()))
            .toList(),
        ProblemJson.of(list.problems()));
  }

  public static Backups of(VolumeBackups.Result result) {
    return new Backups(
        result.backups().stream().map(VolumesJson::of).toList(),
        ProblemJson.of(result.problemsAndNotices()));
  }

  private static Backup of(BackupInfo backup) {
    return new Backup(
        backup.claim(),
        backup.id(),
        backup.time().toString(),
        backup.bytes(),
        backup.kind(),
        backup.isForeign());
  }
}
