package dev.mainstay.cluster.network.firewall;

import dev.mainstay.cluster.facts.ClusterIds;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.facts.HostService;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.Milestone;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.FirewallSpec;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.file.FirewallKeys;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The {@code network.firewall} key. */
public final class FirewallFeature implements Feature {
  static final String RULES = "/etc/mainstay/firewall.nft";

  /**
   * Stopping the service leaves the rules in place, because the ports are open until a shutdown
   * ends.
   */
  private static final String BEFORE_KUBELET =
      """
      ExecStartPre=-/bin/bash /etc/mainstay/firewall.sh load

      [Unit]
      Before=kubelet.service

      [Service]
      """;

  @Override
  public List<String> paths() {
    return List.of(RULES, HostPaths.FIREWALL_SUBNETS, PlanPeers.FILE);
  }

  @Override
  public NodeFiles files(ClusterSpec spec) {
    FirewallSpec firewall = spec.get(FirewallKeys.FIREWALL);
    if (!firewall.isEnabled()) {
      return (_, host) ->
          HostService.FIREWALL.absent().stream()
              .filter(file -> host.installed().hasFile(file.path()))
              .toList();
    }
    NetworkSpec network = spec.network();
    String learned =
        network.plugin() == NetworkSpec.Plugin.FLANNEL
            ? network.pods().toString().replace(',', ' ')
            : "";
    List<HostFile> shared =
        new ArrayList<>(
            HostService.FIREWALL.files(
                "firewall for the cluster's ports",
                Scripts.onHost("network/firewall/firewall").replace("@FLANNEL_NETWORKS@", learned),
                BEFORE_KUBELET + HostService.QUICK_STOP));
    shared.add(
        firewall.trustsIpv6Subnets()
            ? new HostFile(
                HostPaths.FIREWALL_SUBNETS,
                "644",
                "A node sends from several addresses of its /64.\n")
            : HostFile.absent(HostPaths.FIREWALL_SUBNETS));
    return (node, _) ->
        Stream.concat(
                shared.stream(),
                Stream.of(new HostFile(RULES, "644", FirewallRules.of(spec, node))))
            .toList();
  }

  @Override
  public List<Problem> preflight(Hosts hosts, ClusterState cluster, Purpose purpose)
      throws InterruptedException {
    ClusterSpec file = cluster.file();
    ClusterSpec spec =
        purpose == Purpose.PLAN
            ? cluster.spec()
            : EffectiveSpec.of(
                file,
                cluster.facts(),
                file.adopt().map(ClusterIds::ofAdopted).orElseGet(ClusterIds::generate));
    return spec.get(FirewallKeys.FIREWALL).isEnabled()
        ? new CheckSources(hosts, spec, cluster.facts()).check(purpose)
        : new FirewallHealth(spec, cluster.facts()).exposure();
  }

  @Override
  public List<Problem> warnings(PlanInput input) {
    ClusterSpec spec = input.spec();
    boolean closesPorts =
        spec.get(FirewallKeys.FIREWALL).isEnabled()
            && spec.network().plugin() == NetworkSpec.Plugin.CILIUM
            && spec.nodes().stream().anyMatch(node -> hasOpenCiliumPorts(input, node));
    return closesPorts
        ? List.of(
            Problem.warning(
                FirewallError.FIREWALL_CLOSES_PORTS,
                "network.firewall",
                "this apply closes Cilium's TCP ports 9962 to 9964 and UDP port 6081 to machines"
                    + " outside the cluster",
                "If such a machine scrapes Cilium's metrics, first add it to"
                    + " `network.firewall.allow`."))
        : List.of();
  }

  private static boolean hasOpenCiliumPorts(PlanInput input, NodeSpec node) {
    HostFile earlier =
        new HostFile(RULES, "644", FirewallRules.withOpenCiliumPorts(input.spec(), node));
    return input.facts().hostMatches(node, host -> host.installed().matches(earlier));
  }

  @Override
  public List<PlanTask> tasks() {
    return List.of(
        new PlanTask(Section.START, plan -> new PlanPeers(plan).admit())
            .repairsNothing()
            .phase(PlanPeers.ADMIT, "prepare the firewalls", Milestone.PEERS_ADMITTED),
        new PlanTask(Section.WORKLOADS, plan -> new PlanPeers(plan).narrow())
            .phase(PlanPeers.NARROW, "remove old addresses from the firewalls"));
  }

  @Override
  public List<Problem> assess(ClusterState cluster) {
    return new FirewallHealth(cluster.spec(), cluster.facts()).problems();
  }
}
