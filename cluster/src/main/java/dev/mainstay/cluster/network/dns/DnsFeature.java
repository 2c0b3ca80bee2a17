package dev.mainstay.cluster.network.dns;

import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.network.NetworkError;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.ObjectGroup;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The {@code dns} key, and the placement of the CoreDNS pods. */
public final class DnsFeature implements Feature {
  @Override
  public List<ObjectGroup> objects(ClusterSpec spec) {
    return spec.network().dns().managed() ? List.of(new DnsObjects()) : List.of();
  }

  @Override
  public List<PlanTask> tasks() {
    return List.of(
        PlanTask.throughApi(Section.POD_NETWORK, plan -> new PlanDns(plan).forwardToHosts()),
        PlanTask.throughApi(Section.CLUSTER_SETTINGS, plan -> new PlanDns(plan).configure()),
        PlanTask.throughApi(Section.CLUSTER_SETTINGS, plan -> new PlanDns(plan).spread())
            .reportedAs(StatusError.DNS_ON_ONE_NODE),
        new PlanTask(Section.AFTER_ADDONS, plan -> new PlanDns(plan).spreadAfterAddons())
            .reportedAs(StatusError.DNS_ON_ONE_NODE)
            .phase(PlanDns.AFTER_ADDONS, "spread the CoreDNS pods"),
        new PlanTask(Section.MAINTENANCE, plan -> new PlanDns(plan).spreadAfterOsUpdates())
            .repairsNothing());
  }

  @Override
  public List<Problem> warnings(PlanInput input) {
    boolean isScaled =
        DnsChange.of(input.spec().network().dns(), input.facts().api()).replicas().isPresent();
    return scaledToZero(input.cluster()).filter(_ -> !isScaled).stream().toList();
  }

  @Override
  public List<Problem> assess(ClusterState cluster) {
    return Stream.concat(scaledToZero(cluster).stream(), onOneNode(cluster).stream()).toList();
  }

  private static Optional<ClusterApi> managed(ClusterState cluster) {
    return cluster.facts().api().filter(_ -> cluster.spec().network().dns().managed());
  }

  /** The number of replicas belongs to the user, unless the cluster file specifies it. */
  private static Optional<Problem> scaledToZero(ClusterState cluster) {
    return managed(cluster)
        .filter(api -> api.workload(DnsObjects.NAME).filter(dns -> dns.wanted() == 0).isPresent())
        .filter(api -> DnsObjects.selectsNothing(api.objects()))
        .map(_ ->
            Problem.error(
                NetworkError.DNS_SCALED_TO_ZERO,
                DnsObjects.NAME,
                "the Deployment coredns was scaled to 0 replicas, so pods cannot resolve names",
                "Run `kubectl -n kube-system scale deployment coredns --replicas 2`. If you run"
                    + " your own DNS server, set `dns: {managed: false}` in the cluster file"
                    + " instead."));
  }

  private static Optional<Problem> onOneNode(ClusterState cluster) {
    return managed(cluster)
        .map(ClusterApi::dns)
        .flatMap(dns -> dns.onlyNode().filter(node -> dns.couldLeave(node, Set.of())))
        .map(node ->
            Problem.warning(
                StatusError.DNS_ON_ONE_NODE,
                "coredns",
                "all CoreDNS pods run on %s, so cluster DNS fails if that node fails"
                    .formatted(node),
                ClusterHealth.REPAIR));
  }
}
