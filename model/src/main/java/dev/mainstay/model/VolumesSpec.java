package dev.mainstay.model;

import java.time.Duration;
import java.util.Optional;

/**
 * The settings for the volumes of the add-on local-storage.
 *
 * @param keepDeleted how long the directory of a deleted claim stays on its node
 */
public record VolumesSpec(Optional<VolumeBackupSpec> backup, Duration keepDeleted) {
  public static final VolumesSpec DEFAULT = new VolumesSpec(Optional.empty(), Duration.ofDays(7));
}
