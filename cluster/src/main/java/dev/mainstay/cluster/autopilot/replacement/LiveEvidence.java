package dev.mainstay.cluster.autopilot.replacement;

import dev.mainstay.cluster.discovery.FindNodes;
import dev.mainstay.cluster.failover.ControllerReports;
import dev.mainstay.cluster.nodes.data.FindNodeData;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.spares.InspectSpares;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Mutable: queries the hosts for one decision, each fact at most once. */
public final class LiveEvidence implements Evidence {
  private final Hosts hosts;
  private final ClusterSpec spec;
  private final Supplier<ClusterSpec> withLocalFiles;
  private final FindNodes.Presence presence;
  private final Clock clock;
  private @Nullable ControllerReports reports;
  private @Nullable List<NodeName> spares;
  private Optional<ClusterApi> api = Optional.empty();
  private boolean hasAskedApi;

  /** {@code withLocalFiles} provides {@code spec} in the form that a plan needs. */
  public LiveEvidence(
      Hosts hosts,
      ClusterSpec spec,
      Supplier<ClusterSpec> withLocalFiles,
      FindNodes.Presence presence,
      Clock clock) {
    this.hosts = hosts;
    this.spec = spec;
    this.withLocalFiles = withLocalFiles;
    this.presence = presence;
    this.clock = clock;
  }

  @Override
  public FindNodes.Presence presence() {
    return presence;
  }

  @Override
  public ControllerReports reports() throws InterruptedException {
    if (reports == null) {
      reports = ControllerReports.query(new Queries(hosts), spec, masters());
    }
    return reports;
  }

  @Override
  public Optional<ClusterApi> api() throws InterruptedException {
    if (!hasAskedApi) {
      api = Observe.askAny(masters(), Duration.ZERO, new Observe(hosts, clock)::ask);
      hasAskedApi = true;
    }
    return api;
  }

  @Override
  public boolean hasLostAddress(NodeSpec node) throws InterruptedException {
    try {
      hosts.login(node);
      // Its host key is a copy, but it has identified itself as another node.
      return new FindNodes(hosts).check(spec, List.of(node)).missing().contains(node.name());
    } catch (Failure failure) {
      return failure.isOtherMachine();
    }
  }

  @Override
  public List<String> localData(NodeSpec node) {
    return new FindNodeData(new RemoteScripts(hosts), masters()).on(spec.kubernetesName(node));
  }

  @Override
  public List<NodeName> readySpares() throws InterruptedException {
    if (spares == null) {
      spares =
          new InspectSpares(new KnownAbsent(hosts, presence.missing()), clock)
              .ready(withLocalFiles.get());
    }
    return spares;
  }

  private List<NodeSpec> masters() {
    return spec.masters().stream()
        .filter(master -> presence.present().containsKey(master.name()))
        .toList();
  }
}
