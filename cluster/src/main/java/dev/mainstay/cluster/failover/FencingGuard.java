package dev.mainstay.cluster.failover;

import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Mutable: keeps the masters from fencing the target of a drill or a reboot, and from treating it
 * as a flapping node. The deadline is stored on the node's Lease, so it holds if the control
 * machine fails.
 */
public final class FencingGuard {
  /** Covers the time before the node goes down, and its return. */
  private static final Duration MARGIN = Duration.ofMinutes(10);

  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final RemoteScripts remote;
  private final NodeSpec master;
  private final KubernetesName target;
  private Optional<String> deadline = Optional.empty();

  /** Uses the API server on {@code master}. */
  public FencingGuard(RemoteScripts remote, NodeSpec master, KubernetesName target) {
    this.remote = remote;
    this.master = master;
    this.target = target;
  }

  /** Forbids fencing during a fault. If this fails, the fault must not be injected. */
  public void forbid(Duration fault) throws InterruptedException {
    deadline =
        Optional.of(
            run("suspending fencing", "forbid", String.valueOf(fault.plus(MARGIN).toSeconds())));
  }

  /** Fails if an earlier drill or a reboot still forbids fencing. */
  public void allow() throws InterruptedException {
    deadline = Optional.of(run("checking that fencing is allowed", "allow", ""));
  }

  /** Waits until the target has returned, and permits fencing again. Revert the fault first. */
  public void restore() throws InterruptedException {
    if (deadline.isPresent()) {
      run("resuming fencing", "restore", deadline.get());
    }
  }

  private String run(String doing, String action, String argument) throws InterruptedException {
    return remote
        .run(master, doing, "failover/guard", List.of(action, target.value(), argument), TIMEOUT)
        .strip();
  }
}
