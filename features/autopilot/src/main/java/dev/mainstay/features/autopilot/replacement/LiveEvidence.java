package dev.mainstay.features.autopilot.replacement;

import dev.mainstay.cluster.discovery.FindNodes;
import dev.mainstay.cluster.failover.ControllerReports;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.spares.InspectSpares;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.data.FindVolumeData;
import dev.mainstay.features.volumes.loss.LostVolumes;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.file.FailoverKeys;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
  public List<String> localData(NodeSpec node) throws InterruptedException {
    RemoteScripts remote = new RemoteScripts(hosts);
    KubernetesName name = spec.kubernetesName(node);
    List<String> data = new ArrayList<>();
    Set<ClaimName> annotated = new HashSet<>();
    if (spec.has(BuiltInAddon.LOCAL_STORAGE)) {
      VolumeContext context = new VolumeContext(spec, remote, masters(), List.of(), clock);
      LostVolumes lost = new LostVolumes(context, name.value());
      for (LostVolumes.Group group : lost.assess(context.volumes())) {
        annotated.addAll(group.claims());
        boolean canConfirm =
            NodeGroups.isInGroup(spec, node.name())
                || spec.get(FailoverKeys.FAILOVER).fences()
                || lost.isFenced();
        (canConfirm
                ? group.objection()
                : Optional.of("no fence script can confirm that the machine is off"))
            .ifPresent(why ->
                data.add(
                    "the local volume %s (%s)".formatted(ClaimName.join(group.claims()), why)));
      }
    }
    new FindVolumeData(remote, masters())
        .on(name, annotated).stream()
            .filter(Loss::needsConsent)
            .map(Loss::what)
            .distinct()
            .forEach(data::add);
    return data;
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
