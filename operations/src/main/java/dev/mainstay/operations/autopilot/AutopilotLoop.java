package dev.mainstay.operations.autopilot;

import dev.mainstay.engine.StopSignal;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.Failure;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.RunObserver;
import dev.mainstay.operations.run.RunResult;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.SshError;
import java.time.Duration;
import java.util.Optional;

/**
 * Mutable: the rounds of a process that watches one cluster. It keeps its connections while all is
 * well.
 */
public final class AutopilotLoop implements AutoCloseable {
  private final Autopilot autopilot;
  private Optional<Hosts> hosts = Optional.empty();

  /** {@code instance} is empty for a process that does not keep watching. */
  public AutopilotLoop(Optional<String> instance) {
    this.autopilot = new Autopilot(_ -> true, instance);
  }

  /** Throws as {@link Autopilot#inspect} does. */
  public Inspection inspect(ManagedCluster cluster) throws InterruptedException {
    if (hosts.isEmpty()) {
      hosts = Optional.of(cluster.connect());
    }
    boolean isQuiet = false;
    try {
      Inspection inspection = autopilot.inspect(cluster, hosts.get());
      isQuiet =
          inspection.task().isEmpty()
              && inspection.alerts().stream().noneMatch(alert -> alert.code() instanceof SshError);
      return inspection;
    } finally {
      // A connection to a host that has lost power looks open for some time.
      if (!isQuiet) {
        close();
      }
    }
  }

  /** Waits for {@code time}, or until the scheduler fails to place a pod. */
  public void pause(Duration time) throws InterruptedException {
    Wait.Timer timer = Wait.Timer.SYSTEM;
    Duration end = timer.now().plus(time);
    if (hosts.isEmpty() || !autopilot.awaitLoad(time)) {
      timer.sleep(end.minus(timer.now()));
    }
  }

  /** Throws as {@link AutopilotOperation#run} does. */
  public RunResult run(ManagedCluster cluster, Task task, RunObserver observer, StopSignal stop)
      throws InterruptedException {
    try {
      return new AutopilotOperation(cluster, task).run(Approval.AUTOMATIC, observer, stop);
    } catch (Failure failure) {
      if (!(failure instanceof Failure.Locked)) {
        autopilot.refused(task, failure);
      }
      throw failure;
    }
  }

  @Override
  public void close() {
    hosts.ifPresent(Hosts::close);
    hosts = Optional.empty();
  }
}
