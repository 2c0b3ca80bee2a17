package dev.mainstay.controller.volumes;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * The annotations of a claim. Those of its StorageClass are the defaults.
 *
 * @param storageClass a missing node if it does not exist
 */
public record ClaimOptions(JsonNode claim, JsonNode storageClass) {
  public static final String BACKUP = "mainstay.dev/backup";
  public static final String COMMAND = "mainstay.dev/backup-command";
  public static final String CONTAINER = "mainstay.dev/backup-container";
  public static final String ACCEPT_SHRINK = "mainstay.dev/backup-accept-shrink";

  /** Empty if neither object has it. */
  public String get(String key) {
    return claim
        .at("/metadata/annotations")
        .path(key)
        .asString(storageClass.at("/metadata/annotations").path(key).asString(""))
        .strip();
  }

  public boolean hasBackups() {
    return !get(BACKUP).equals("off");
  }

  /** Whether its files need a consistent backup, for which the containers may be paused. */
  public boolean mayPause() {
    return !get(BACKUP).equals("files") && get(COMMAND).isEmpty();
  }

  /**
   * The longest pause that it allows. The default is half of the time for which the usual leader
   * election tolerates a leader that does not renew its lease.
   */
  Duration longestPause() {
    return Duration.ofSeconds(get(BACKUP).equals("paused") ? 60 : 5);
  }

  /** Why the backup annotations are invalid. The files are backed up anyway. */
  public Optional<String> mistake() {
    return Optional.of(BACKUP + " must be `consistent`, `paused`, `files` or `off`")
        .filter(_ -> !List.of("", "consistent", "files", "paused", "off").contains(get(BACKUP)));
  }
}
