package dev.mainstay.server.setup;

import dev.mainstay.model.Problem;
import dev.mainstay.operations.json.ProblemJson;
import dev.mainstay.server.clusters.FileSet;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the guide has found on the hosts. It is a stored format.
 *
 * @param fingerprints of the keys that the hosts presented, by address
 * @param isComplete false if the checks ended early, so that a host without problems is unchecked
 * @param problems those that belong to none of {@code hosts}
 * @param draft present if nothing prevents a plan
 */
public record HostsReport(
    Instant at,
    Map<String, String> fingerprints,
    boolean isComplete,
    List<HostResult> hosts,
    List<ProblemJson> problems,
    Optional<ClusterDraft> draft) {
  /** The problems of one host. */
  public record HostResult(String label, List<ProblemJson> problems) {
    public boolean hasFailed() {
      return problems.stream()
          .anyMatch(problem -> problem.severity().equals(Problem.Severity.ERROR.word()));
    }
  }

  /** The cluster to add. Only an adoption has {@code changes} and {@code restarts}. */
  public record ClusterDraft(
      FileSet files, String knownHosts, List<String> changes, List<String> restarts) {}
}
