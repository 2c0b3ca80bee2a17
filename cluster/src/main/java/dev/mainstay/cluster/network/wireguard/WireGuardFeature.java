package dev.mainstay.cluster.network.wireguard;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.addons.Pack;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.nodes.lifecycle.PlanHosts;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.observe.PodEncryption;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.Milestone;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.pipeline.ObjectGroup;
import dev.mainstay.cluster.pipeline.Observation;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.file.PodEncryptionKey;
import dev.mainstay.ssh.Hosts;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The {@code network.encrypt} key. docs/design/encryption.md explains the design. */
public final class WireGuardFeature implements Feature {

  @Override
  public List<String> paths() {
    return TunnelFiles.PATHS;
  }

  /** {@link #observe} adds the files of new tunnels. {@link StopEncrypting} removes them. */
  @Override
  public NodeFiles files(ClusterSpec spec) {
    List<HostFile> files = PodEncryptionKey.usesHostTunnel(spec) ? TunnelFiles.of(spec) : List.of();
    return (_, host) -> host.runtime().tunnel().isInstalled() ? files : List.of();
  }

  @Override
  public List<ObjectGroup> objects(ClusterSpec spec) {
    return List.of(new PeerObjects());
  }

  /** A running cluster that cannot encrypt yet must still get its other changes. */
  @Override
  public List<Problem> preflight(Hosts hosts, ClusterState cluster, Purpose purpose)
      throws InterruptedException {
    ClusterFacts facts = cluster.facts();
    ClusterSpec spec =
        purpose == Purpose.PLAN ? cluster.spec() : PodEncryption.withDefault(cluster.file(), facts);
    if (!spec.get(PodEncryptionKey.ENCRYPT).orElse(false)) {
      return spec.get(PodEncryptionKey.ENCRYPT).isEmpty()
              && !facts.clusterExists()
              && spec.network().backend() == NetworkSpec.Backend.HOST_GW
          ? List.of(
              Problem.warning(
                  WireGuardError.POD_TRAFFIC_UNENCRYPTED,
                  "network.backend",
                  "the backend host-gw sends the traffic of pods between nodes in clear text",
                  "Use the backend `vxlan`, or set `network.encrypt` to false to confirm this."))
          : List.of();
    }
    boolean usesCilium = PodEncryptionKey.usesCilium(spec);
    boolean ciliumEncrypts =
        usesCilium
            && facts
                .recorded()
                .filter(
                    stored -> PodEncryptionKey.usesCilium(PodEncryption.withDefault(stored, facts)))
                .isPresent();
    List<NodeSpec> nodes =
        facts.reachable(spec.nodes()).stream()
            .filter(node ->
                purpose == Purpose.CHECK
                    || CheckTunnelHosts.mtuObstacle(spec).isPresent()
                    || !facts.isNode(node)
                    || !(ciliumEncrypts || new Tunnels(spec, facts).of(node).carriesTraffic()))
            .toList();
    boolean isRequired = usesCilium || PodEncryption.isRequired(spec, facts);
    return new CheckTunnelHosts(new Queries(hosts), spec, facts)
        .check(nodes).stream().map(problem -> isRequired ? problem : problem.asWarning()).toList();
  }

  /** Autopilot extends an encrypted cluster, but does not start to encrypt one. */
  @Override
  public void observe(Observation observation) {
    ClusterSpec spec = observation.input().spec();
    ClusterFacts facts = observation.input().facts();
    boolean isRequired = PodEncryption.isRequired(spec, facts);
    boolean hasTools =
        observation.input().bundle().addonArtifacts().stream()
            .anyMatch(artifact -> artifact.destination().equals(Pack.WIREGUARD_ON_HOSTS));
    boolean hasBegun =
        isRequired || facts.anyHost(host -> host.runtime().tunnel().carriesTraffic());
    if (!PodEncryptionKey.usesHostTunnel(spec)
        || !(hasBegun || (hasTools && !spec.get(EffectiveSpec.AS_APPLIED)))) {
      return;
    }
    Set<NodeName> nodes =
        facts.reachable(spec.nodes()).stream()
            .filter(node -> !new Tunnels(spec, facts).of(node).isInstalled())
            .map(NodeSpec::name)
            .collect(Collectors.toSet());
    List<HostFile> files =
        Stream.concat(Stream.of(TunnelFiles.firstMode(isRequired)), TunnelFiles.of(spec).stream())
            .toList();
    observation.record(new PlanTunnels.Installation(nodes));
    observation.addFiles((node, _) -> nodes.contains(node.name()) ? files : List.of());
  }

  @Override
  public List<Problem> warnings(PlanInput input) {
    return PodEncryptionKey.usesHostTunnel(input.spec())
            && !PodEncryption.isRequired(input.spec(), input.facts())
            && !input.facts().unreachable().isEmpty()
        ? List.of(
            Problem.warning(
                WireGuardError.POD_TRAFFIC_UNENCRYPTED,
                "network.encrypt",
                "this plan does not encrypt the traffic of pods, because a node is unreachable",
                Message.of("Run %s when all nodes are reachable.", mainstay("apply"))))
        : List.of();
  }

  @Override
  public List<PlanTask> tasks() {
    return List.of(
        new PlanTask(
                Section.START,
                plan ->
                    StopEncrypting.step(plan.spec(), plan.facts())
                        .ifPresent(step -> plan.draft().add(StopEncrypting.ID, step)))
            .when(WireGuardFeature::isOff)
            .reportedAs(StatusError.CONFIGURATION_DRIFT)
            .phase(
                StopEncrypting.ID,
                "stop encrypting the traffic of pods",
                Milestone.ENCRYPTION_STOPPED),
        new PlanTask(Section.CONTROL_PLANE, plan -> new PlanTunnels(plan).announce())
            .when(WireGuardFeature::isOn)
            .reportedAs(WireGuardError.WIREGUARD_DOWN, WireGuardError.WIREGUARD_PEERS_OUTDATED)
            .phase(PlanHosts.TUNNEL, "connect the hosts with WireGuard"),
        new PlanTask(Section.CLUSTER_SETTINGS, plan -> new PlanTunnels(plan).store())
            .when(plan -> isOn(plan) && plan.knowsApi())
            .reportedAs(WireGuardError.WIREGUARD_PEERS_OUTDATED)
            .phase(PlanTunnels.PEERS, "update the WireGuard peers"),
        PlanTask.throughApi(Section.CLUSTER_SETTINGS, WireGuardFeature::deletePeers),
        new PlanTask(Section.SPARES, plan -> new PlanTunnels(plan).encrypt())
            .when(plan -> isOn(plan) && plan.knowsApi())
            .reportedAs(WireGuardError.POD_TRAFFIC_UNENCRYPTED)
            .phase(StartEncrypting.ID, "encrypt the traffic of pods"));
  }

  private static boolean isOn(Planning plan) {
    return PodEncryptionKey.usesHostTunnel(plan.spec());
  }

  /**
   * After a restore of etcd, autopilot may work with a configuration that predates the encryption.
   */
  private static boolean isOff(Planning plan) {
    return !isOn(plan) && !plan.spec().get(EffectiveSpec.AS_APPLIED);
  }

  private static void deletePeers(Planning plan) {
    if (isOff(plan)
        && PeerObjects.stored(plan.facts())
            .filter(list -> !list.equals(PeerList.EMPTY))
            .isPresent()) {
      plan.addApiStep(
          "wireguard",
          WireGuardReason.TUNNEL_PEERS_DIFFER,
          "delete the list of WireGuard peers",
          plan.after(Milestone.API_AVAILABLE, Milestone.ENCRYPTION_STOPPED),
          new PeerAction.Delete());
    }
  }

  @Override
  public List<Problem> assess(ClusterState cluster) {
    return new TunnelHealth(cluster.spec(), cluster.facts()).problems();
  }
}
