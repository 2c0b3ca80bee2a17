package dev.mainstay.features.autopilot;

import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.model.ClusterSpec;
import java.util.List;

/** Gives tests in other packages the API requests of this one. */
public final class RetirementRequests {
  private RetirementRequests() {}

  public static boolean hasStatefulPods(KubeClient api, String node) throws InterruptedException {
    return new RetireNodeObject(node).hasStatefulPods(api);
  }

  /** The retired, the blocked and the kept nodes. */
  public static List<List<String>> retired(ApiLists api, ClusterSpec spec) {
    RetiredNodes nodes = RetiredNodes.query(api, spec, List.of());
    return List.of(nodes.retired(), nodes.blocked(), nodes.kept());
  }

  public static RunnableAction block(List<String> nodes) {
    return new BlockKubelets(nodes);
  }

  public static RunnableAction retire(String node) {
    return new RetireNodeObject(node);
  }
}
