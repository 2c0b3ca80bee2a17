package dev.mainstay.cluster.servers;

import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Setting;
import dev.mainstay.model.provider.ProviderAccess;
import java.util.List;
import java.util.Optional;

/**
 * Adds to plans and to the status what is known about the servers. They are found earlier, because
 * they determine the nodes.
 */
public final class ServersFeature implements Feature {
  /**
   * What is known about the servers.
   *
   * @param isPending whether they still differ from the cluster file after this plan
   */
  public record Findings(
      List<Problem> warnings, Optional<ServerPlan.Summary> summary, boolean isPending) {
    public static Findings of(List<Problem> warnings) {
      return new Findings(warnings, Optional.empty(), false);
    }
  }

  /** No file can set it. */
  public static final Setting<Findings> FINDINGS =
      Setting.of("findings about servers", Findings.of(List.of()));

  /** Refuses to change a cluster that {@code spec} may not mean. */
  public static void refuseUnproven(ClusterSpec spec) {
    for (Problem warning : spec.get(FINDINGS).warnings()) {
      if (warning.code() == ServerError.SERVERS_NOT_PROVEN) {
        throw new Failure.Refused(
            warning.code(), warning.where(), warning.what(), warning.remedy());
      }
    }
  }

  /**
   * The same cluster without the warnings that the servers of its nodes are unused. A rebuild is
   * about to use them.
   */
  public static ClusterSpec usingItsServers(ClusterSpec spec) {
    Findings findings = spec.get(FINDINGS);
    List<Problem> others =
        findings.warnings().stream()
            .filter(warning ->
                warning.code() != ServerError.SERVER_STRAY
                    || spec.nodeCalled(warning.where()).filter(NodeSpec::hasMachine).isEmpty())
            .toList();
    return spec.with(FINDINGS, new Findings(others, findings.summary(), findings.isPending()));
  }

  @Override
  public List<Problem> warnings(PlanInput input) {
    ClusterState cluster = input.cluster();
    if (cluster.spec().get(ProviderAccess.KEY).isEmpty()
        && cluster
            .facts()
            .recorded()
            .flatMap(stored -> stored.get(ProviderAccess.KEY))
            .isPresent()) {
      return List.of(
          Problem.warning(
              ServerError.NO_PROVIDER,
              "provider",
              "the key was removed, so Mainstay no longer manages the servers that it created",
              "They keep running and may cost money. Delete them at the provider when you no longer"
                  + " need them."));
    }
    return assess(cluster);
  }

  @Override
  public List<Problem> assess(ClusterState cluster) {
    return cluster.spec().get(FINDINGS).warnings();
  }
}
