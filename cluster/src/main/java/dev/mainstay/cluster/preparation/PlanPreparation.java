package dev.mainstay.cluster.preparation;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.util.Set;
import java.util.function.Function;

/** Plans one step for each host that differs from its {@code host} settings. */
public final class PlanPreparation {
  /**
   * New hosts are prepared before anything is installed, so that a script can mount their disks.
   */
  public static final String NEW_HOSTS = "hosts/prepare";

  /** Running nodes are prepared after their repair, so that a failing script cannot block it. */
  public static final String NODES = "nodes/prepare";

  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final PlanDraft draft;
  private final FindPreparation differences;

  public PlanPreparation(ClusterSpec spec, ClusterFacts facts, PlanDraft draft) {
    this.spec = spec;
    this.facts = facts;
    this.draft = draft;
    this.differences = new FindPreparation(spec);
  }

  /**
   * Adds the steps of {@code phase}. Each waits for the steps that {@code after} returns for its
   * node.
   */
  public void plan(String phase, Function<NodeSpec, Set<String>> after) {
    boolean isRunning = phase.equals(NODES);
    for (NodeSpec node : spec.nodes()) {
      facts
          .host(node.name())
          .filter(host -> (host.isNode() || isRebuilt(node)) == isRunning)
          .map(host -> differences.of(node, host))
          .filter(difference -> !difference.phrases().isEmpty())
          .ifPresent(difference ->
              draft.add(
                  phase,
                  new Step<>(
                      PlanDraft.id(phase, node),
                      node.name().value(),
                      isRunning ? StepReason.HOST_DIFFERS : StepReason.HOST_NOT_PREPARED,
                      String.join("; ", difference.phrases()),
                      isRunning && difference.isDisruptive() ? Disruption.NODE : Disruption.NONE,
                      after.apply(node),
                      new PreparationAction.Prepare(
                          node, difference.files(), difference.script(), isRunning))));
    }
  }

  /** Such a host counts as new, but runs pods or etcd until the plan has removed its node. */
  private boolean isRebuilt(NodeSpec node) {
    return facts.removals().stream()
        .anyMatch(removal ->
            removal.cause() == NodeRemoval.Cause.REBUILT
                && removal.node().name().equals(node.name()));
  }
}
