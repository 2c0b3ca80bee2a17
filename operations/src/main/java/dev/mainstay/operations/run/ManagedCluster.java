package dev.mainstay.operations.run;

import dev.mainstay.cluster.autopilot.logbook.OutdatedFile;
import dev.mainstay.cluster.changes.PlanChanges;
import dev.mainstay.cluster.lock.ClusterLock;
import dev.mainstay.cluster.servers.ServersFeature;
import dev.mainstay.engine.Runs;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.KnownHosts;
import java.nio.file.Path;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * A cluster as operations see it: its cluster file, and the means to reach its hosts and artifacts.
 *
 * @param file the cluster file; host keys and journals are stored in {@code .mainstay} beside it
 * @param transport opens SSH connections that verify the given host keys
 */
public record ManagedCluster(
    Path file,
    ClusterSpec spec,
    Function<KnownHosts, Hosts> transport,
    PlanChanges.BundleSource bundles,
    Clock clock) {
  /** The same cluster with another desired state. */
  public ManagedCluster with(ClusterSpec other) {
    return new ManagedCluster(file, other, transport, bundles, clock);
  }

  public ClusterHome home() {
    return ClusterHome.beside(file, spec.name());
  }

  public Runs runs() {
    return new Runs(home().runs());
  }

  /** Takes the cluster lock for this process. The caller closes it. */
  public ClusterLock lock(Hosts hosts) throws InterruptedException {
    ServersFeature.refuseUnproven(spec);
    OutdatedFile.refuseIfLost(hosts, spec, home());
    return ClusterLock.take(spec, hosts, Owner.thisProcess(clock), clock);
  }

  /** Connections to the hosts, which the caller closes. */
  public Hosts connect() {
    return connect(Set.of());
  }

  /**
   * Connections to the hosts, which the caller closes.
   *
   * @param replaced the nodes that may present a new host key at their address in the cluster file
   */
  public Hosts connect(Set<NodeName> replaced) {
    Map<NodeName, Address> addresses = new HashMap<>();
    spec.nodes().stream()
        .filter(node -> replaced.contains(node.name()))
        .forEach(node -> addresses.put(node.name(), node.address()));
    // every operation connects before it writes to this directory
    home().keepOutOfGit();
    return transport.apply(new KnownHosts(home().knownHosts()).replacing(addresses));
  }
}
