package dev.mainstay.operations.run;

import dev.mainstay.cluster.changes.ApplyChanges;
import dev.mainstay.cluster.changes.PlanChanges;
import dev.mainstay.cluster.lock.ClusterLock;
import dev.mainstay.cluster.logbook.OutdatedFile;
import dev.mainstay.engine.Runs;
import dev.mainstay.features.servers.ServerFindings;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.KnownHosts;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A cluster as operations see it: its cluster file, and the means to reach its hosts and artifacts.
 *
 * @param file the cluster file; host keys and journals are stored in {@code .mainstay} beside it
 * @param transport opens SSH connections that verify the given host keys
 * @param servers what its provider has reported
 * @param writtenGroups the groups as the file specifies them, if {@code spec} has their servers
 */
public record ManagedCluster(
    Path file,
    ClusterSpec spec,
    Function<KnownHosts, Hosts> transport,
    PlanChanges.BundleSource bundles,
    Clock clock,
    ServerFindings servers,
    Optional<NodeGroups> writtenGroups) {
  /** A cluster as its file specifies it. */
  public ManagedCluster(
      Path file,
      ClusterSpec spec,
      Function<KnownHosts, Hosts> transport,
      PlanChanges.BundleSource bundles,
      Clock clock) {
    this(file, spec, transport, bundles, clock, ServerFindings.NONE, Optional.empty());
  }

  /** The same cluster with another desired state. */
  public ManagedCluster with(ClusterSpec other) {
    return new ManagedCluster(file, other, transport, bundles, clock, servers, writtenGroups);
  }

  public ManagedCluster with(ServerFindings findings) {
    return new ManagedCluster(file, spec, transport, bundles, clock, findings, writtenGroups);
  }

  /** The same cluster, reached through {@code other}. */
  public ManagedCluster through(Function<KnownHosts, Hosts> other) {
    return new ManagedCluster(file, spec, other, bundles, clock, servers, writtenGroups);
  }

  /** The same cluster with the servers in {@code current}. */
  public ManagedCluster located(ClusterSpec current, ServerFindings findings) {
    return new ManagedCluster(
        file,
        current,
        transport,
        bundles,
        clock,
        findings,
        writtenGroups.or(() -> Optional.of(spec.get(NodeGroups.KEY))));
  }

  /**
   * Undoes {@link #located}. An ID that was only guessed must not look like one that the user has
   * set.
   */
  public ManagedCluster asWritten() {
    return writtenGroups
        .map(groups ->
            new ManagedCluster(
                file,
                NodeGroups.withoutServers(spec).with(NodeGroups.KEY, groups),
                transport,
                bundles,
                clock))
        .orElse(this);
  }

  /** Plans and runs the changes of its nodes. */
  public ApplyChanges changes(Hosts hosts) {
    return new ApplyChanges(hosts, home(), Owner.thisProcess(clock), clock);
  }

  public ClusterHome home() {
    return ClusterHome.beside(file, spec.name());
  }

  public Runs runs() {
    return new Runs(home().runs());
  }

  /** Takes the cluster lock for this process. The caller closes it. */
  public ClusterLock lock(Hosts hosts) throws InterruptedException {
    servers.refuseUnproven();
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
    // every operation connects before it writes to this directory
    home().keepOutOfGit();
    return transport.apply(new KnownHosts(home().knownHosts()).replacing(addresses(replaced)));
  }

  /** The same cluster, in all of whose connections these nodes may present a new host key. */
  public ManagedCluster replacing(Set<NodeName> replaced) {
    return through(known -> transport.apply(known.replacing(addresses(replaced))));
  }

  private Map<NodeName, Address> addresses(Set<NodeName> names) {
    return spec.nodes().stream()
        .filter(node -> names.contains(node.name()))
        .collect(Collectors.toMap(NodeSpec::name, NodeSpec::address));
  }
}
