package dev.mainstay.server.health;

import dev.mainstay.model.Failure;
import dev.mainstay.operations.BackupOperation;
import dev.mainstay.server.runs.Backups;
import java.util.List;

/**
 * The backups in the server's own directory. Listing them needs no host, so pages need not wait for
 * the next inspection.
 */
public record LocalBackups(Backups backups) {
  public List<Backups.StoredBackup> list(String cluster) {
    try {
      return BackupOperation.listLocal(backups.directory().resolve(cluster)).stream()
          .map(one ->
              new Backups.StoredBackup(
                  one.name(),
                  "server",
                  one.record().at(),
                  one.record().size(),
                  one.record().encrypted().isPresent()))
          .toList();
    } catch (Failure unreadable) {
      // The inspection reports this, and its list is still shown.
      return List.of();
    }
  }
}
