package dev.mainstay.controller.volumes;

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

  /** Whether the containers may be paused to get a consistent backup. */
  boolean mayPause() {
    return get(BACKUP).equals("paused");
  }

  /** Why the backup annotations are invalid. The files are backed up anyway. */
  public Optional<String> mistake() {
    return Optional.of(BACKUP + " must be `files`, `paused` or `off`")
        .filter(_ -> !List.of("", "files", "paused", "off").contains(get(BACKUP)));
  }
}
