package dev.mainstay.operations;

import dev.mainstay.cluster.failover.ControlFencing;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.ssh.Hosts;

/** Pauses automatic fencing, and acknowledges fenced nodes. Each method needs a working API. */
public record FencingControl(ManagedCluster cluster) {
  /** A fence script that is running finishes. */
  public void pause(String by) throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      control(hosts).pause(by);
    }
  }

  public void resume() throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      control(hosts).resume();
    }
  }

  /** Throws {@link Failure.Usage} if the node does not count toward the limit. */
  public void acknowledge(String node) throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      control(hosts).acknowledge(node);
    }
  }

  private ControlFencing control(Hosts hosts) {
    return new ControlFencing(hosts, cluster.spec(), cluster.clock());
  }
}
