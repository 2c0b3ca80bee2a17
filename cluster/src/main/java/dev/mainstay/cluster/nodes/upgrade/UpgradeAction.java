package dev.mainstay.cluster.nodes.upgrade;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.cluster.nodes.drain.DrainNode;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The actions that change the version or the settings of a running node. */
sealed interface UpgradeAction extends RunnableAction {
  NodeSpec node();

  /** How long its pods may take to go; empty where they stay. */
  default Optional<Duration> patience() {
    return Optional.empty();
  }

  @Override
  default Optional<NodeSpec> drains() {
    return patience().map(_ -> node());
  }

  /**
   * Checks that the new version accepts a master's settings, and prepares its new manifests.
   *
   * @param binaries the new binaries, which are already staged on the host
   */
  record PrepareMaster(NodeSpec node, List<Artifact> binaries) implements UpgradeAction {}

  /**
   * Restarts a master's static pods and kubelet with the new version.
   *
   * @param binaries the new binaries, which are already staged on the host
   * @param patience the drain timeout; empty if the node is not drained
   */
  record UpgradeMaster(NodeSpec node, List<Artifact> binaries, Optional<Duration> patience)
      implements UpgradeAction {}

  /**
   * Drains, upgrades and uncordons a worker.
   *
   * @param binaries the new binaries, which are already staged on the host
   * @param patience the drain timeout; empty if the node is not drained
   */
  record UpgradeWorker(NodeSpec node, List<Artifact> binaries, Optional<Duration> patience)
      implements UpgradeAction {}

  /**
   * Drains a node and reboots its host. A master reboots only while the others are healthy.
   *
   * @param patience the drain timeout; empty if the node is not drained
   */
  record Reboot(NodeSpec node, Optional<Duration> patience) implements UpgradeAction {}

  /**
   * Installs operating system updates, and reboots the host if it needs that.
   *
   * @param patience the drain timeout; empty if the node is not drained
   */
  record UpdateOs(NodeSpec node, Optional<Duration> patience) implements UpgradeAction {}

  /** Restarts a node's kubelet with the settings of the cluster file. */
  record ConfigureKubelet(NodeSpec node) implements UpgradeAction {}

  @Override
  default boolean run(StepContext context, Progress progress) throws InterruptedException {
    DrainNode drains = DrainNode.of(context);
    return context
        .shared(UpgradeSteps.class, () -> new UpgradeSteps(context, drains))
        .run(this, progress);
  }
}
