package dev.mainstay.cluster.plan;

import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Mutable: orders a rolling change of workers. The first worker changes alone, so that a fault
 * affects only one node. After that, as many change in parallel as may be unavailable.
 */
public final class WorkerTurns {
  private final int window;
  private final List<String> steps = new ArrayList<>();

  /**
   * Nobody's turn yet.
   *
   * @param changing the workers that get a turn; of others who is not ready is away already
   */
  public WorkerTurns(ClusterSpec spec, ClusterFacts facts, Predicate<NodeSpec> changing) {
    long away =
        spec.workers().stream()
            .filter(worker -> !changing.test(worker) && !isSeenReady(spec, facts, worker))
            .count();
    this.window =
        Math.toIntExact(Math.max(1, spec.upgrade().maxUnavailableOf(spec.workers().size()) - away));
  }

  /** Whether the cluster sees {@code worker} well; without an API all are. */
  private static boolean isSeenReady(ClusterSpec spec, ClusterFacts facts, NodeSpec worker) {
    return facts.kubeNode(spec, worker).map(ClusterApi.KubeNode::ready).orElse(true);
  }

  /** How many workers may change at the same time. */
  public int window() {
    return window;
  }

  /** The step of another worker that the next one waits for; empty for the first. */
  public Set<String> before() {
    return steps.isEmpty()
        ? Set.of()
        : Set.of(steps.get(steps.size() <= window ? 0 : steps.size() - window));
  }

  /** The next worker changes in step {@code id}. */
  public void add(String id) {
    steps.add(id);
  }
}
