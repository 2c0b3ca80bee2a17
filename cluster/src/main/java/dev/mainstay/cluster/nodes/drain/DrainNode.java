package dev.mainstay.cluster.nodes.drain;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.nodes.data.TerminatingClaims;
import dev.mainstay.cluster.plan.PlanError;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.ControlPlane;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Node;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Drains and uncordons the nodes of one run. Every drain follows {@link KeepServing}. */
public final class DrainNode {
  /** The annotation that {@code prelude-mark.sh} sets before a drain. */
  private static final String LEAVING = "mainstay.dev/leaving";

  /** How long kubectl is let to drain before it is asked anew. */
  private static final Duration ONE_DRAIN = Duration.ofSeconds(15);

  private static final Duration SHORT = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final int BLOCKED = 76;
  private static final int TRY_AGAIN = 75;
  private static final String KEPT =
      "The node and its server were kept, and it is schedulable again. ";

  private final ClusterSpec spec;
  private final RemoteScripts remote;
  private final ControlPlane controlPlane;
  private final KeepServing workloads;
  private final Consumer<NodeSpec> guard;

  /** The work to do while a node is drained. */
  public interface Work {
    void run() throws InterruptedException;
  }

  /**
   * Drains nothing yet.
   *
   * @param pause the time between two observations of the workloads
   * @param guard throws if the pods of a node must not be evicted
   */
  DrainNode(
      ClusterSpec spec,
      RemoteScripts remote,
      ControlPlane controlPlane,
      Duration pause,
      Consumer<NodeSpec> guard) {
    this.guard = guard;
    this.spec = spec;
    this.remote = remote;
    this.controlPlane = controlPlane;
    this.workloads = new KeepServing(remote, controlPlane, pause);
  }

  /** The one instance of a run, so that parallel drains know of each other. */
  public static DrainNode of(StepContext context) {
    return context.shared(
        DrainNode.class,
        () ->
            new DrainNode(
                context.spec(),
                context.remote(),
                context.controlPlane(),
                Duration.ofSeconds(1),
                node -> requireAnnounced(context, node)));
  }

  /** Evicting the last pod of a deleted claim erases its volume. */
  private static void requireAnnounced(StepContext context, NodeSpec node) {
    ClusterSpec spec = context.spec();
    List<NodeSpec> masters = context.facts().reachable(spec.masters());
    ApiLists api = new ApiLists(TerminatingClaims.SUBJECT, context.remote(), masters);
    context.announced().require(TerminatingClaims.query(api).on(spec.kubernetesName(node)));
  }

  /**
   * Drains a node, does {@code work}, uncordons the node and waits for the evicted pods. The node
   * is also uncordoned after a failure, but never if it was cordoned before.
   *
   * @param timeout the limit of the eviction, and of each wait for ready pods
   * @throws Failure.Failed if pods stay on the node, or the evicted ones do not become ready again
   */
  public void whileDrained(NodeSpec node, Duration timeout, Progress progress, Work work)
      throws InterruptedException {
    KeepServing.Drain drain =
        new KeepServing.Drain(spec.kubernetesName(node).value(), true, timeout);
    finishing(drain, () -> drainAndReturn(node, drain, progress, work));
  }

  /** Other drains learn of a failure before they stop waiting for this one. */
  private void finishing(KeepServing.Drain drain, Work steps) throws InterruptedException {
    try {
      steps.run();
    } catch (Failure failed) {
      workloads.recordFailure();
      throw failed;
    } finally {
      workloads.finish(drain);
    }
  }

  private void drainAndReturn(NodeSpec node, KeepServing.Drain drain, Progress progress, Work work)
      throws InterruptedException {
    Map<String, Integer> readyBefore;
    boolean staysCordoned;
    try {
      try {
        readyBefore = admit(node, drain, progress);
        evictAll(
            node,
            drain.timeout(),
            remedy -> "The node was not changed and is schedulable again. " + remedy,
            progress);
        work.run();
      } catch (Failure failed) {
        workloads.recordFailure();
        try {
          undrain(node);
        } catch (Failure alsoFailed) {
          failed.addSuppressed(alsoFailed); // the first one is the reason
        }
        throw failed;
      }
      staysCordoned = undrain(node);
    } finally {
      workloads.release(drain);
    }
    List<Replicas> missing = workloads.awaitRecovery(drain, readyBefore, staysCordoned, progress);
    if (staysCordoned) {
      warnOfMissingPods(missing, progress);
    } else if (!missing.isEmpty()) {
      throw new Failure.Failed(
          PlanError.EVICTED_PODS_NOT_READY,
          "these workloads have fewer ready pods than before the drain of %s: %s"
              .formatted(drain.node(), KeepServing.names(missing)),
          "The node is schedulable again, and no other node was started. Repair the workloads, then"
              + " run the same command again. To wait longer, pass `--drain-timeout`. Autopilot"
              + " uses `autopilot.maintenance.drainTimeout` instead.");
    }
  }

  /**
   * Drains a node that leaves the cluster, and waits for the evicted pods. Those that do not become
   * ready elsewhere are only a warning: they may need a node that joins later.
   *
   * @param timeout the limit of the eviction, and of each wait for ready pods
   * @throws Failure.Failed if pods stay on the node, which is then still cordoned
   */
  public void beforeRemoval(NodeSpec node, Duration timeout, Progress progress)
      throws InterruptedException {
    KeepServing.Drain drain =
        new KeepServing.Drain(spec.kubernetesName(node).value(), false, timeout);
    finishing(
        drain,
        () -> {
          Map<String, Integer> readyBefore = admit(node, drain, progress);
          evictAll(
              node,
              timeout,
              remedy ->
                  Message.of(
                      "The node is cordoned and still in the cluster. %s To keep the node, add it"
                          + " back to the cluster file and run %s, which uncordons it.",
                      remedy, mainstay("apply")),
              progress);
          warnOfMissingPods(workloads.awaitRecovery(drain, readyBefore, true, progress), progress);
        });
  }

  /**
   * Drains a node whose server will be deleted, and waits until the evicted pods are ready
   * elsewhere. After a failure, the node is uncordoned.
   *
   * @param timeout the limit of the eviction, and of each wait for ready pods
   * @throws Failure.Failed if pods stay on the node, or the evicted ones do not become ready
   */
  public void beforeDeletion(NodeSpec node, Duration timeout, Progress progress)
      throws InterruptedException {
    KeepServing.Drain drain =
        new KeepServing.Drain(spec.kubernetesName(node).value(), false, timeout);
    finishing(drain, () -> drainOrRevert(node, drain, progress));
  }

  private void drainOrRevert(NodeSpec node, KeepServing.Drain drain, Progress progress)
      throws InterruptedException {
    ExpectedPods pods = new ExpectedPods(remote, controlPlane, spec.kubernetesName(node));
    Map<String, Integer> expected = pods.record(workloads.observe());
    try {
      admit(node, drain, progress);
      evictAll(node, drain.timeout(), remedy -> KEPT + remedy, progress);
      List<Replicas> missing = workloads.awaitRecovery(drain, expected, true, progress);
      if (!missing.isEmpty()) {
        throw new Failure.Failed(
            PlanError.EVICTED_PODS_NOT_READY,
            "the pods that were evicted from %s do not become ready on other nodes:\n%s"
                .formatted(node.name(), pods.explain(missing)),
            KEPT
                + "Let the pods run on another node or scale their workloads down, then run the"
                + " same command again. To wait longer, pass `--drain-timeout`.");
      }
    } catch (Failure failed) {
      workloads.recordFailure();
      workloads.release(drain);
      try {
        undrain(node);
        // Until the pods are back, another run would take them for broken ones.
        if (workloads.awaitRecovery(drain, expected, true, progress).isEmpty()) {
          pods.write(Map.of());
        }
      } catch (Failure alsoFailed) {
        failed.addSuppressed(alsoFailed);
      }
      throw failed;
    }
  }

  /** The admission can wait for long, and may already evict some pods. */
  private Map<String, Integer> admit(NodeSpec node, KeepServing.Drain drain, Progress progress)
      throws InterruptedException {
    guard.accept(node);
    Map<String, Integer> readyBefore = workloads.admit(drain, progress);
    guard.accept(node);
    return readyBefore;
  }

  private static void warnOfMissingPods(List<Replicas> missing, Progress progress) {
    if (!missing.isEmpty()) {
      progress.warn(
          "these workloads have fewer ready pods than before the drain: "
              + KeepServing.names(missing));
    }
  }

  /**
   * Empties a node. kubectl is asked again and again, for a while each time: whether the node's
   * kubelet is still there may change meanwhile, and nobody ends the pods of one that is gone.
   *
   * @param advice adds the state of the node to the {@link DrainAdvice}
   * @throws Failure.Failed with the pods that stay and what holds them, if they do not go in time
   *     or a stop was asked for; the node takes no new pods then, and nothing else was done to it
   */
  private void evictAll(
      NodeSpec node, Duration timeout, Function<String, CharSequence> advice, Progress progress)
      throws InterruptedException {
    Duration giveUp = Wait.Timer.SYSTEM.now().plus(timeout);
    AtomicReference<Attempt> last = new AtomicReference<>();
    // kubectl waits by itself while pods are blocked.
    Wait.Result<Boolean> result =
        remote
            .waitUpTo(timeout)
            .every(Duration.ZERO)
            .until(() -> {
              Attempt attempt = tryDrain(node, giveUp, last.get(), progress);
              last.set(attempt);
              return switch (attempt.output().exit()) {
                case 0 -> Wait.done();
                case BLOCKED, TRY_AGAIN -> Wait.pending(attempt.podsLeft());
                default -> Wait.hopeless("");
              };
            });
    if (result.isDone()) {
      return;
    }
    Attempt attempt = Objects.requireNonNull(last.get());
    boolean isStopped = result.state() == Wait.State.STOPPED;
    if (!isStopped && attempt.output().exit() != BLOCKED) {
      throw RemoteScripts.failure(attempt.master(), "draining " + node.name(), attempt.output());
    }
    throw new Failure.Failed(
        PlanError.DRAIN_INCOMPLETE,
        "%s: %s:\n%s"
            .formatted(
                node.name(),
                isStopped
                    ? "the drain was stopped with these pods left"
                    : "the drain timed out after %s s with these pods left"
                        .formatted(timeout.toSeconds()),
                result.why()),
        advice.apply(DrainAdvice.of(attempt.output().stdout())));
  }

  /** One run of {@code kubectl drain}. */
  private record Attempt(NodeSpec master, Output output) {
    String podsLeft() {
      return output.stderr().strip();
    }
  }

  private Attempt tryDrain(
      NodeSpec node, Duration giveUp, @Nullable Attempt previous, Progress progress)
      throws InterruptedException {
    if (previous != null && previous.output().exit() == TRY_AGAIN) {
      Wait.Timer.SYSTEM.sleep(PAUSE);
    }
    String state = previous == null ? "evicting pods" : previous.podsLeft();
    NodeSpec master = controlPlane.readyMaster();
    progress.at(
        "%s (reported by %s)"
            .formatted(state.lines().findFirst().orElse("").strip(), master.name()));
    long left = giveUp.minus(Wait.Timer.SYSTEM.now()).toSeconds();
    return new Attempt(
        master,
        remote.tryRun(
            master,
            "nodes/drain/drain",
            List.of(
                spec.kubernetesName(node).value(),
                String.valueOf(Math.clamp(left, 1, ONE_DRAIN.toSeconds()))),
            ONE_DRAIN.plus(SHORT)));
  }

  /** Cordons a node that is about to be drained. {@link #undrain} reverts that. */
  public void cordon(NodeSpec node) throws InterruptedException {
    remote.run(
        controlPlane.readyMaster(),
        "cordoning " + node.name(),
        "nodes/drain/evict",
        List.of(spec.kubernetesName(node).value()),
        StepContext.API_DEADLINE);
  }

  /**
   * Uncordons a drained node, unless its owner had cordoned it before.
   *
   * @return whether it stays cordoned
   */
  public boolean undrain(NodeSpec node) throws InterruptedException {
    KubeClient api =
        KubeClient.doing("uncordoning " + node.name(), remote, controlPlane.readyMaster());
    Node found =
        GoJson.read(
            api.get(ApiRequest.get(ApiKind.NODE.path("", spec.kubernetesName(node).value()))),
            Node.class);
    api.change(List.of(undrain(spec.kubernetesName(node).value(), found)));
    return leaving(found).equals("cordoned");
  }

  /** Whether Mainstay has begun to drain {@code node}. */
  public static boolean isMarked(Node node) {
    return !leaving(node).isEmpty();
  }

  /** The request that reverts the mark and the cordon of a drain. */
  public static ApiRequest undrain(Node node) {
    return undrain(node.name(), node);
  }

  private static ApiRequest undrain(String name, Node node) {
    ObjectNode patch = JsonMapper.shared().createObjectNode();
    patch.withObject("/metadata/annotations").putNull(LEAVING);
    if (leaving(node).equals("true")) {
      patch.putObject("spec").putNull("unschedulable");
    }
    return ApiRequest.merge(ApiKind.NODE.path("", name), patch);
  }

  private static String leaving(Node node) {
    return node.metadata().annotation(LEAVING);
  }
}
