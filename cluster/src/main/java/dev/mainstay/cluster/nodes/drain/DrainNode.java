package dev.mainstay.cluster.nodes.drain;

import dev.mainstay.cluster.plan.PlanError;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.ControlPlane;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import java.time.Duration;
import java.util.List;

/** Drains and uncordons nodes. */
public record DrainNode(ClusterSpec spec, RemoteScripts remote, ControlPlane controlPlane) {
  /** What to do about pods that stay. */
  public static final String ADVICE =
      "Make room for the remaining pods on other nodes, add replicas, relax their"
          + " PodDisruptionBudget, or delete the pods yourself. Then run the same command again. To"
          + " wait longer, pass `--drain-timeout`.";

  /** How long kubectl is let to drain before it is asked anew. */
  private static final Duration ONE_DRAIN = Duration.ofSeconds(15);

  private static final Duration SHORT = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final int BLOCKED = 76;
  private static final int TRY_AGAIN = 75;

  /**
   * Empties a node. kubectl is asked again and again, for a while each time: whether the node's
   * kubelet is still there may change meanwhile, and nobody ends the pods of one that is gone.
   *
   * @param advice on pods that stay
   * @throws Failure.Failed with the pods that stay and what holds them, if they do not go in time
   *     or a stop was asked for; the node takes no new pods then, and nothing else was done to it
   */
  public void drain(NodeSpec node, Duration timeout, CharSequence advice, Progress progress)
      throws InterruptedException {
    long giveUp = System.nanoTime() + timeout.toNanos();
    String stay = "evicting pods";
    while (true) {
      NodeSpec master = controlPlane.readyMaster();
      progress.at(
          "%s (reported by %s)"
              .formatted(stay.lines().findFirst().orElse("").strip(), master.name()));
      Duration left = Duration.ofNanos(giveUp - System.nanoTime());
      Duration slice = left.compareTo(ONE_DRAIN) < 0 ? left : ONE_DRAIN;
      Output output =
          remote.tryRun(
              master,
              "nodes/drain/drain",
              List.of(
                  spec.kubernetesName(node).value(),
                  String.valueOf(Math.max(1, slice.toSeconds()))),
              ONE_DRAIN.plus(SHORT));
      if (output.isSuccess()) {
        return;
      }
      boolean isOver = System.nanoTime() >= giveUp;
      if (output.exit() != BLOCKED && (isOver || output.exit() != TRY_AGAIN)) {
        throw RemoteScripts.failure(master, "draining " + node.name(), output);
      }
      stay = output.stderr().strip();
      if (isOver || remote.endsWaits()) {
        throw new Failure.Failed(
            PlanError.DRAIN_INCOMPLETE,
            "%s: %s:\n%s"
                .formatted(
                    node.name(),
                    isOver
                        ? "the drain timed out after %s s with these pods left"
                            .formatted(timeout.toSeconds())
                        : "the drain was stopped with these pods left",
                    stay),
            advice);
      }
      if (output.exit() == TRY_AGAIN) {
        Thread.sleep(PAUSE);
      }
    }
  }

  /** Lets a node take pods again that was drained, unless its owner had cordoned it before. */
  public void undrain(NodeSpec node) throws InterruptedException {
    remote.run(
        controlPlane.readyMaster(),
        "uncordoning " + node.name(),
        "nodes/drain/undrain",
        List.of(spec.kubernetesName(node).value()),
        SHORT);
  }
}
