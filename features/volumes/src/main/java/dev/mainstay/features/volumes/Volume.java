package dev.mainstay.features.volumes;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.controller.api.Json;
import dev.mainstay.controller.volumes.Backup;
import dev.mainstay.controller.volumes.BackupState;
import dev.mainstay.controller.volumes.ClaimOptions;
import dev.mainstay.controller.volumes.LocalVolume;
import java.util.Optional;

/**
 * A volume of the add-on that is bound to its claim.
 *
 * @param backups what its node has reported
 */
public record Volume(LocalVolume local, ClaimOptions options, BackupState backups) {
  public ClaimName claim() {
    return ClaimName.of(local);
  }

  /** The name of its Node. */
  public String node() {
    return local.node();
  }

  public LossPolicy policy() {
    return LossPolicy.of(options);
  }

  public Optional<Backup> lastBackup() {
    return backups
        .last()
        .or(() -> {
          try {
            return Optional.of(
                Json.read(local.annotation(PersistentVolumes.LAST_BACKUP), Backup.class));
          } catch (IllegalArgumentException none) {
            return Optional.empty();
          }
        });
  }
}
