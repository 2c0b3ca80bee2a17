package dev.mainstay.controller.volumes;

import dev.mainstay.controller.api.Json;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * The backups of one volume. Each node keeps these in an annotation of its Node, where they are
 * still readable after the node has died. It is a stored format.
 *
 * @param path the directory of the volume; a restored volume has another one
 * @param error why the last attempt failed; empty if it succeeded
 */
public record BackupState(String path, Optional<Backup> last, String error) {
  public static final String ANNOTATION = "mainstay.dev/volume-backups";

  private record States(Map<String, BackupState> volumes) {}

  public BackupState {
    path = Objects.requireNonNullElse(path, "");
    last = Objects.requireNonNullElse(last, Optional.empty());
    String line = Objects.requireNonNullElse(error, "").replaceAll("[\\p{Cc} ]+", " ").strip();
    error = line.substring(0, Math.min(line.length(), 300));
  }

  /** The state of {@code volume} in the annotation of {@code node}. */
  public static BackupState of(LocalVolume volume, JsonNode node) {
    BackupState state =
        parse(node.at("/metadata/annotations").path(ANNOTATION).asString("")).get(volume.claim());
    return state != null && state.path().equals(volume.path())
        ? state
        : new BackupState(volume.path(), Optional.empty(), "");
  }

  /** The states by claim; empty if {@code text} is damaged. */
  public static Map<String, BackupState> parse(String text) {
    try {
      return Objects.requireNonNullElse(
          Json.read(text.getBytes(StandardCharsets.UTF_8), States.class).volumes(), Map.of());
    } catch (IllegalArgumentException damaged) {
      return Map.of();
    }
  }

  public static String text(Map<String, BackupState> states) {
    return Json.write(new States(states));
  }
}
