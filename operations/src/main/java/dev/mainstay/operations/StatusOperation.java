package dev.mainstay.operations;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.certificates.CertificateList;
import dev.mainstay.cluster.certificates.ListCertificates;
import dev.mainstay.cluster.etcd.EtcdMembers;
import dev.mainstay.cluster.etcd.ListMembers;
import dev.mainstay.cluster.logbook.OutdatedFile;
import dev.mainstay.cluster.remote.Logins;
import dev.mainstay.cluster.spares.InspectSpares;
import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.cluster.status.MeasureEndpoints;
import dev.mainstay.cluster.status.ShowStatus;
import dev.mainstay.cluster.status.WatchProxies;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reports the health of a cluster, once or continuously. It takes no lock. */
public final class StatusOperation {
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration WATCH_TIMEOUT = Duration.ofSeconds(3);

  private final ManagedCluster cluster;

  public StatusOperation(ManagedCluster cluster) {
    this.cluster = cluster;
  }

  /**
   * One round of a watch.
   *
   * @param latencies the response time of the API endpoint by node; nodes without a response are
   *     missing
   */
  public record Sample(ClusterStatus status, Map<String, Duration> latencies, Instant at) {}

  public ClusterStatus show() throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      return new ShowStatus(hosts, cluster.clock(), cluster.servers().warnings())
          .show(logIn(hosts), TIMEOUT);
    }
  }

  /** Passes samples to {@code wantsMore} until it returns false, and returns the last status. */
  public ClusterStatus watch(Predicate<Sample> wantsMore) throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      ClusterSpec spec = logIn(hosts);
      ShowStatus show = new ShowStatus(hosts, cluster.clock(), cluster.servers().warnings());
      try (MeasureEndpoints measure = new MeasureEndpoints(spec, hosts)) {
        // a longer first timeout keeps a slow host from being reported as down and then up again
        AtomicBoolean isFirst = new AtomicBoolean(true);
        Wait.Check<ClusterStatus> sample =
            () -> {
              measure.begin();
              ClusterStatus status =
                  show.show(spec, isFirst.getAndSet(false) ? TIMEOUT : WATCH_TIMEOUT);
              Map<String, Duration> latencies = new LinkedHashMap<>();
              measure
                  .take(WATCH_TIMEOUT)
                  .forEach((node, time) -> latencies.put(node.value(), time));
              return wantsMore.test(new Sample(status, latencies, cluster.clock().instant()))
                  ? Wait.pending("")
                  : Wait.done(status);
            };
        return Wait.forever().every(PAUSE).until(sample).value().orElseThrow();
      }
    }
  }

  /** A watch of the local proxies, together with its connections. */
  public record ProxyWatch(WatchProxies proxies, Hosts hosts) implements AutoCloseable {
    @Override
    public void close() {
      proxies.close();
      hosts.close();
    }
  }

  /** Watches the proxies of all masters and the first {@code workers} workers, until closed. */
  public ProxyWatch watchProxies(int workers) {
    ClusterSpec spec = cluster.spec();
    List<NodeSpec> nodes =
        Stream.concat(spec.masters().stream(), spec.workers().stream().limit(workers)).toList();
    Hosts hosts = cluster.connect();
    return new ProxyWatch(new WatchProxies(hosts, nodes), hosts);
  }

  /** The etcd members, which can be listed even without a quorum. */
  public EtcdMembers members() throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      return new ListMembers(hosts).list(cluster.spec());
    }
  }

  /** The certificates of all nodes, which can be listed even if the API is down. */
  public CertificateList certificates() throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      return new ListCertificates(hosts, cluster.clock()).list(cluster.spec());
    }
  }

  /** The pinned versions that the cluster can be upgraded to, oldest first. */
  public static List<KubernetesVersion> upgrades(ClusterSpec spec) {
    return Bundle.versions().stream()
        .filter(version -> version.compareTo(spec.kubernetes()) > 0)
        .toList();
  }

  /**
   * Returns the cluster to inspect. The user may have to confirm a host key, which must not count
   * toward a host's timeout.
   */
  private ClusterSpec logIn(Hosts hosts) throws InterruptedException {
    ClusterSpec file = cluster.spec();
    List<NodeSpec> machines =
        Stream.concat(file.nodes().stream(), InspectSpares.machines(file).stream()).toList();
    return OutdatedFile.updatedIfLost(
        file, cluster.home(), Logins.refused(hosts, machines).keySet());
  }
}
