package dev.mainstay.controller.volumes;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.mainstay.controller.api.Json;
import dev.mainstay.controller.volumes.copy.Obstacle;
import java.time.Instant;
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
 * @param obstacle present if that attempt has saved only a live backup
 * @param findings what else the backups have shown
 * @param since until the first backup: when the node first saw that the volume needs one, in
 *     seconds since the epoch; 0 if it last saw that its backups were off
 */
public record BackupState(
    String path,
    Optional<Backup> last,
    String error,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Optional<Obstacle> obstacle,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Optional<Findings> findings,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Optional<Long> since) {
  public static final String ANNOTATION = "mainstay.dev/volume-backups";

  private record States(Map<String, BackupState> volumes) {}

  /**
   * Times are in seconds since the epoch, or 0.
   *
   * @param lastGood set while the last backup is live against the claim's wish: the time of the
   *     last one that was not, or else of the first one that was
   * @param large the largest backup that stays because the volume's size has collapsed
   * @param lastLarge the short ID of the newest such backup
   * @param repaired when damage in the bucket was last repaired
   * @param lost how many backups were still damaged after that repair
   */
  public record Findings(
      long lastGood, Optional<Backup> large, String lastLarge, long repaired, int lost) {
    public static final Findings NONE = new Findings(0, Optional.empty(), "", 0, 0);

    public Findings {
      large = Objects.requireNonNullElse(large, Optional.empty());
      lastLarge = Objects.requireNonNullElse(lastLarge, "");
      if (!lastLarge.matches("([0-9a-f]{8})?") || (lastGood | repaired) >>> 36 != 0) {
        throw new IllegalArgumentException("not the findings of a backup");
      }
    }
  }

  public BackupState(String path, Optional<Backup> last, String error) {
    this(path, last, error, Optional.empty(), Optional.empty(), Optional.empty());
  }

  public BackupState {
    obstacle = Objects.requireNonNullElse(obstacle, Optional.empty());
    findings = Objects.requireNonNullElse(findings, Optional.empty());
    since =
        Objects.requireNonNullElse(since, Optional.<Long>empty()).filter(time -> time >>> 36 == 0);
    path = Objects.requireNonNullElse(path, "");
    last = Objects.requireNonNullElse(last, Optional.empty());
    String line = Objects.requireNonNullElse(error, "").replaceAll("[\\p{Cc} ]+", " ").strip();
    error = line.substring(0, Math.min(line.length(), 300));
  }

  /** This state after an attempt that has saved nothing. */
  BackupState failed(String why) {
    return new BackupState(path, last, why, Optional.empty(), findings, since);
  }

  /** This state after the node has read the claim's options. */
  public BackupState seen(ClaimOptions options, Instant now) {
    if (!options.hasBackups()) {
      return new BackupState(
          path, Optional.empty(), "", Optional.empty(), Optional.empty(), Optional.of(0L));
    }
    return wasOff() || isUnreported()
        ? new BackupState(path, last, error, obstacle, findings, Optional.of(now.getEpochSecond()))
        : this;
  }

  /** Whether the node last saw that the claim gets no backups. */
  public boolean wasOff() {
    return since.equals(Optional.of(0L));
  }

  /** Whether the node has reported nothing about the volume. */
  @JsonIgnore
  public boolean isUnreported() {
    return since.isEmpty() && last.isEmpty() && error.isEmpty();
  }

  /** When the last backup started that is what its claim asks for. */
  public Optional<Instant> lastGood() {
    return findings
        .filter(found -> found.lastGood() != 0)
        .map(found -> Instant.ofEpochSecond(found.lastGood()))
        .or(() -> last.map(Backup::started));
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
      return Objects.requireNonNullElse(Json.read(text, States.class).volumes(), Map.of());
    } catch (IllegalArgumentException damaged) {
      return Map.of();
    }
  }

  public static String text(Map<String, BackupState> states) {
    return Json.write(new States(states));
  }
}
