package dev.mainstay.server.runs;

import dev.mainstay.server.storage.Words;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One request to change a cluster, and what has become of it.
 *
 * @param revision the files that it uses
 * @param baseRevision the cluster's revision when the run was requested
 * @param authors the users who requested or wrote the change
 * @param reason what the change is for; may be empty
 * @param attempt how often an instance has taken the run from the queue
 * @param message the result, or what the run is waiting for; may be empty
 */
public record Run(
    String cluster,
    long number,
    RunState state,
    RunRequest request,
    long revision,
    long baseRevision,
    String requestedBy,
    Instant requestedAt,
    List<String> authors,
    String reason,
    Optional<String> approvedBy,
    Optional<Instant> approvedAt,
    Optional<Instant> startedAt,
    Optional<Instant> finishedAt,
    long attempt,
    boolean isStopping,
    String message) {

  /** The id of its jobs. */
  public String id() {
    return cluster + "/" + number;
  }

  /** The path of its page. */
  public String path() {
    return "/clusters/" + cluster + "/runs/" + number;
  }

  /** For example "Run 7 (apply) of cluster demo". */
  String label() {
    return "Run %s (%s) of cluster %s".formatted(number, Words.of(request.kind()), cluster);
  }

  /** Who approved the plan; empty for a backup, which has none, and for autopilot. */
  public Optional<String> reviewer() {
    return approvedBy.filter(
        _ -> !request.kind().isBackup() && request.kind() != RunKind.AUTOPILOT);
  }
}
