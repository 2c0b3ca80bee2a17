package dev.mainstay.cluster.nodes.drain;

import dev.mainstay.cluster.plan.PlanError;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.ControlPlane;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.KubernetesName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Mutable: keeps replicated workloads available during the drain of one node, even without a
 * PodDisruptionBudget. A plain drain evicts all pods in parallel, and the previous drain may have
 * moved all replicas to this node.
 */
public final class KeepServing {
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final RemoteScripts remote;
  private final ControlPlane controlPlane;
  private final KubernetesName node;
  private final Duration timeout;

  /** How many pods were ready before the drain, for each workload that had one on the node. */
  private final Map<String, Integer> readyBefore = new HashMap<>();

  /** {@code timeout} limits each of the two waits. */
  public KeepServing(
      RemoteScripts remote, ControlPlane controlPlane, KubernetesName node, Duration timeout) {
    this.remote = remote;
    this.controlPlane = controlPlane;
    this.node = node;
    this.timeout = timeout;
  }

  /**
   * Gives each replicated workload a ready pod on another node, and may cordon this node for that.
   * A timeout is only a warning, because some pods can run nowhere else.
   */
  public void beforeDrain(Progress progress) throws InterruptedException {
    List<Replicas> affected = observe().stream().filter(one -> !one.here().isEmpty()).toList();
    affected.forEach(one -> readyBefore.put(one.workload(), one.ready()));
    if (affected.stream().noneMatch(Replicas::dependsOnNode)) {
      return;
    }
    List<String> arguments = new ArrayList<>(List.of(node.value()));
    affected.stream()
        .filter(one -> one.dependsOnNode() && one.here().size() > 1)
        .forEach(one -> arguments.add(one.here().getLast()));
    remote.run(
        controlPlane.readyMaster(),
        "moving replicas from " + node,
        "nodes/drain/evict",
        arguments,
        StepContext.HOST_DEADLINE);
    String left = awaitNone(Replicas::dependsOnNode, progress);
    if (!left.isEmpty()) {
      progress.warn("these workloads have no ready pod on another node: " + left);
    }
  }

  /**
   * Waits until the evicted pods have ready replacements. Uncordon the node first.
   *
   * @throws Failure.Failed after the timeout
   */
  public void awaitRecovery(Progress progress) throws InterruptedException {
    if (readyBefore.isEmpty()) {
      return;
    }
    String left =
        awaitNone(
            one ->
                one.ready() < Math.min(one.desired(), readyBefore.getOrDefault(one.workload(), 0)),
            progress);
    if (!left.isEmpty()) {
      throw new Failure.Failed(
          PlanError.EVICTED_PODS_NOT_READY,
          "these workloads have fewer ready pods than before the drain of %s: %s"
              .formatted(node, left),
          "The node is schedulable again, and no other node was started. Repair the workloads, then"
              + " run the same command again. To wait longer, pass `--drain-timeout`.");
    }
  }

  /** Returns the names of the workloads that are still {@code pending} after the timeout. */
  private String awaitNone(Predicate<Replicas> pending, Progress progress)
      throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (true) {
      String left =
          observe().stream()
              .filter(pending)
              .map(Replicas::workload)
              .collect(Collectors.joining(", "));
      if (left.isEmpty() || System.nanoTime() - deadline >= 0) {
        return left;
      }
      if (remote.endsWaits()) {
        throw new Failure.Failed(
            GeneralError.INTERRUPTED,
            "the run was stopped before these workloads were ready: " + left,
            "Run the same command again to resume.");
      }
      progress.at("waiting for the pods of " + left);
      Thread.sleep(PAUSE);
    }
  }

  private List<Replicas> observe() throws InterruptedException {
    return Replicas.parse(
        remote.read(
            controlPlane.readyMaster(),
            "listing the replicas of workloads",
            "nodes/drain/replicas",
            List.of(),
            StepContext.API_DEADLINE),
        node);
  }
}
