package dev.mainstay.cluster.health;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Finds masters whose etcd is not the one that answered the observation. */
public final class SplitBrain {
  private SplitBrain() {}

  /** The problem that these masters have in common. */
  public static Problem problem(ClusterSpec spec, ClusterFacts facts, List<NodeName> masters) {
    String names = masters.stream().map(NodeName::value).collect(Collectors.joining(", "));
    return masters.stream().anyMatch(name -> facts.isNewer(spec, name))
        ? Problem.error(
            ObservationError.API_HAS_STALE_DATA,
            names,
            ClusterFacts.NEWER,
            ClusterFacts.NEWER_ADVICE)
        : Problem.error(
            ObservationError.ETCD_SPLIT_BRAIN,
            names,
            ClusterFacts.ESTRANGED,
            ClusterFacts.ESTRANGED_ADVICE);
  }

  /**
   * Throws {@link Failure.Refused} if a plan would connect nodes to another etcd than the one that
   * it was made from.
   */
  public static void refuse(ClusterSpec spec, ClusterFacts facts) {
    List<NodeName> masters = new ArrayList<>(facts.estranged(spec));
    // To masters that come back after a recovery, the recovered master looks like one to replace.
    facts.removals().stream()
        .map(NodeRemoval::node)
        .filter(node ->
            facts.apiMatches(api -> api.strangers().contains(spec.kubernetesName(node).value())))
        .forEach(node -> masters.add(node.name()));
    if (!masters.isEmpty()) {
      Problem problem = problem(spec, facts, masters);
      throw new Failure.Refused(
          problem.code(),
          ClusterHealth.line(problem),
          Message.of("Nothing was changed. %s", problem.remedy()));
    }
  }
}
