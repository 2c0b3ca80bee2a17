package dev.mainstay.features.servers;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.Optional;

/**
 * What is known about the servers. They are found before the nodes, because they determine them.
 *
 * @param summary what the whole run creates and deletes
 * @param isPending whether they still differ from the cluster file after the next plan
 */
public record ServerFindings(
    List<Problem> warnings, Optional<ServerPlan.Summary> summary, boolean isPending) {
  public static final ServerFindings NONE = of(List.of());

  public static ServerFindings of(List<Problem> warnings) {
    return new ServerFindings(warnings, Optional.empty(), false);
  }

  /** Refuses to change a cluster that its file may not mean. */
  public void refuseUnproven() {
    for (Problem warning : warnings) {
      if (warning.code() == ServerError.SERVERS_NOT_PROVEN) {
        throw new Failure.Refused(
            warning.code(), warning.where(), warning.what(), warning.remedy());
      }
    }
  }

  /**
   * Without the warnings that the servers of the nodes in {@code spec} are unused. A rebuild is
   * about to use them.
   */
  public ServerFindings usedBy(ClusterSpec spec) {
    List<Problem> others =
        warnings.stream()
            .filter(warning ->
                warning.code() != ServerError.SERVER_STRAY
                    || spec.nodeCalled(warning.where()).filter(NodeSpec::hasMachine).isEmpty())
            .toList();
    return new ServerFindings(others, summary, isPending);
  }
}
