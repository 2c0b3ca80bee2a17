package dev.mainstay.cluster.nodes.preparation;

import dev.mainstay.cluster.nodes.OtherMasters;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.WorkerTurns;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.remote.ScriptError;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/**
 * Mutable and thread-safe: runs the preparation of hosts.
 *
 * <p>Running nodes take turns here and not through dependencies in the plan, because a failing
 * script must stop only its own host. The first node and each master change alone. Later nodes are
 * held back only if a preparation has taken a node down.
 */
public final class PreparationSteps {
  /** The script itself may run for 30 minutes. */
  private static final Duration DEADLINE = Duration.ofMinutes(45);

  private final ClusterSpec spec;
  private final RemoteScripts remote;
  private final OtherMasters otherMasters;
  private final int window;
  private final Semaphore turns;
  private boolean isFirst = true;
  private final Set<NodeName> down = new ConcurrentSkipListSet<>();

  public PreparationSteps(ClusterSpec spec, ClusterFacts facts, RemoteScripts remote) {
    this.spec = spec;
    this.remote = remote;
    this.otherMasters = new OtherMasters(spec, facts, remote);
    this.window = new WorkerTurns(spec, facts, _ -> false).window();
    this.turns = new Semaphore(window, true);
  }

  /** Runs {@code prepare}, and returns true because it always changes something. */
  public boolean run(PrepareHost prepare, Progress progress) throws InterruptedException {
    if (!prepare.isRunning()) {
      onHost(prepare);
      return true;
    }
    NodeSpec node = prepare.node();
    progress.at("waiting for other nodes");
    int permits = awaitTurn(node);
    try {
      checkTurn(node);
      progress.at("preparing the host");
      try {
        onHost(prepare);
      } catch (Failure failure) {
        if (failure instanceof Failure.Unreachable
            || failure.code() == ScriptError.HOST_PREPARATION_STOPPED_NODE) {
          down.add(node.name());
        }
        throw failure;
      }
    } finally {
      turns.release(permits);
    }
    return true;
  }

  /** Returns how many permits the node holds. */
  private synchronized int awaitTurn(NodeSpec node) throws InterruptedException {
    int permits = isFirst || node.isMaster() ? window : 1;
    turns.acquire(permits);
    isFirst = false;
    return permits;
  }

  private void checkTurn(NodeSpec node) throws InterruptedException {
    if (remote.endsWaits()) {
      throw new Failure.Failed(
          GeneralError.INTERRUPTED,
          "the run was stopped before " + node.name() + " was prepared",
          "Run the same command again to resume.");
    }
    if (!down.isEmpty()) {
      throw new Failure.Failed(
          ScriptError.HOST_PREPARATION_STOPPED_NODE,
          "%s was not prepared, because the preparation of %s stopped its kubelet, containerd or SSH server"
              .formatted(node.name(), down.iterator().next()),
          "Repair that node and correct the `host` settings, then run the same command again.");
    }
    if (node.isMaster()) {
      otherMasters.await(node, false);
    }
  }

  private void onHost(PrepareHost prepare) throws InterruptedException {
    NodeSpec node = prepare.node();
    Secret input =
        HostFile.input(Stream.concat(prepare.files().stream(), prepare.script().stream()).toList());
    remote.feed(
        node,
        "preparing the host",
        "nodes/preparation/prepare",
        input,
        List.of(
            spec.name().value(), node.name().value(), node.role().word(), node.pool().orElse("")),
        DEADLINE);
  }
}
