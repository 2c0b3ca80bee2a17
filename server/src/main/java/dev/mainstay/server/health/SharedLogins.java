package dev.mainstay.server.health;

import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.server.clusters.ForwardingHosts;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.KnownHosts;

/** Lets several read-only operations use the same SSH connections, until it is closed. */
final class SharedLogins implements AutoCloseable {
  private final ManagedCluster original;
  private final Hosts hosts;

  SharedLogins(ManagedCluster cluster) {
    this.original = cluster;
    this.hosts = cluster.transport().apply(new KnownHosts(cluster.home().knownHosts()));
  }

  ManagedCluster cluster() {
    Hosts borrowed =
        new ForwardingHosts(hosts) {
          @Override
          public void close() {}
        };
    return original.through(_ -> borrowed);
  }

  @Override
  public void close() {
    hosts.close();
  }
}
