package dev.mainstay.cluster.remote;

import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Output;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;

/**
 * Runs read-only scripts whose output only adds detail. A host that fails or is unreachable yields
 * no output, because the observation of the cluster reports that already.
 */
public final class Queries {
  private final RemoteScripts remote;

  public Queries(Hosts hosts) {
    this(new RemoteScripts(hosts));
  }

  public Queries(RemoteScripts remote) {
    this.remote = remote;
  }

  /**
   * The standard output of {@code script}; empty if it failed.
   *
   * @throws CancellationException if the thread is interrupted
   */
  public String run(NodeSpec node, String script, List<String> arguments, Duration deadline) {
    try {
      Output output = remote.look(node, script, arguments, deadline);
      return output.isSuccess() ? output.stdout() : "";
    } catch (Failure failed) {
      return "";
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new CancellationException();
    }
  }
}
