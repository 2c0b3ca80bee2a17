package dev.mainstay.cluster.access;

import dev.mainstay.cluster.remote.Logins;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import java.util.List;

/**
 * Logs in to hosts ahead of work with a short timeout, because the user may have to confirm a host
 * key first.
 */
public final class LogIn {

  private LogIn() {}

  /** Logs in to {@code nodes}, side by side. Those that cannot be reached say so when used. */
  public static void all(Hosts hosts, List<NodeSpec> nodes) throws InterruptedException {
    Logins.refused(hosts, nodes);
  }
}
