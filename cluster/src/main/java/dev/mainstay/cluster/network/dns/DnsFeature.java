package dev.mainstay.cluster.network.dns;

import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.Set;

/** The {@code dns} key, and the placement of the CoreDNS pods. */
public final class DnsFeature implements Feature {
  @Override
  public List<PlanTask> tasks() {
    return List.of(
        PlanTask.throughApi(Section.POD_NETWORK, plan -> new PlanDns(plan).forwardToHosts()),
        PlanTask.throughApi(
            Section.CLUSTER_SETTINGS, plan -> new PlanDns(plan).configureAndSpread()),
        new PlanTask(Section.AFTER_ADDONS, plan -> new PlanDns(plan).spreadAfterAddons())
            .phase(PlanDns.AFTER_ADDONS, "spread the CoreDNS pods"),
        new PlanTask(Section.MAINTENANCE, plan -> new PlanDns(plan).spreadAfterOsUpdates()));
  }

  @Override
  public List<Problem> assess(ClusterState cluster) {
    return cluster
        .facts()
        .api()
        .filter(_ -> cluster.spec().network().dns().managed())
        .map(ClusterApi::dns)
        .flatMap(dns -> dns.onlyNode().filter(node -> dns.couldLeave(node, Set.of())))
        .map(node ->
            Problem.warning(
                StatusError.DNS_ON_ONE_NODE,
                "coredns",
                "all CoreDNS pods run on %s, so cluster DNS fails if that node fails"
                    .formatted(node),
                ClusterHealth.REPAIR))
        .stream()
        .toList();
  }
}
