package dev.mainstay.cluster.causes;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.checks.hosts.HostHealth;
import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.Map;

/** Explains why no API server of a cluster responds. A pure function. */
public final class ApiOutage {
  private ApiOutage() {}

  public static boolean mayBeRunning(ClusterFacts facts, NodeSpec node) {
    Failure failure = facts.unreachable().get(node.name());
    return failure != null && StatusError.isInconclusive(failure.code());
  }

  /** Whether the hosts that responded show that no API server is serving. */
  public static boolean isConfirmed(
      ClusterSpec spec, ClusterFacts facts, Map<NodeName, HostHealth> healths) {
    if (isServing(spec, facts, healths)) {
      return false;
    }
    if (!facts.clusterExists()) {
      return facts.unreachable().isEmpty();
    }
    // A master that is not ready confirms that it has lost the others too.
    boolean hasWitness = spec.masters().stream().anyMatch(facts::isNode);
    return facts.uninspected(spec.masters()).stream()
        .allMatch(master ->
            (hasWitness && !mayBeRunning(facts, master))
                || healths.values().stream()
                    .anyMatch(health -> health.lost().contains(master.name().value())));
  }

  private static boolean isServing(
      ClusterSpec spec, ClusterFacts facts, Map<NodeName, HostHealth> healths) {
    return !facts.readyMasters(spec).isEmpty()
        || facts.uninspected(spec.masters()).stream()
            .map(master -> new HostHealth.Backend(master.name().value(), true))
            .anyMatch(
                up -> healths.values().stream().anyMatch(health -> health.backends().contains(up)));
  }

  public static Problem explain(
      ClusterSpec spec, ClusterFacts facts, Map<NodeName, HostHealth> healths) {
    String cluster = spec.name().value();
    if (!isConfirmed(spec, facts, healths)
        && (facts.clusterExists()
            || spec.nodes().stream().anyMatch(node -> mayBeRunning(facts, node)))) {
      return Problem.error(
          StatusError.CLUSTER_STATE_UNKNOWN,
          cluster,
          isServing(spec, facts, healths)
              ? "the nodes report a ready API server, but Mainstay could not query it"
              : "Mainstay could not inspect the masters, so it cannot tell whether the API is"
                  + " available",
          "Check SSH access to the masters, and the load on them and on the control machine. Then"
              + " try again.");
    }
    if (facts.anyHost(HostFacts::isProvisioned)) {
      List<NodeSpec> members = facts.members(spec);
      int masters = members.size();
      int there = facts.reachable(members).size();
      if (there == 0) {
        return Problem.error(
            StatusError.ALL_MASTERS_UNREACHABLE,
            cluster,
            masters == 0
                ? "none of the machines in the cluster file is a master of this cluster"
                : masters == 1
                    ? "the only master is unreachable"
                    : "none of the %d masters is reachable".formatted(masters),
            Message.of(
                "Bring the masters back. If all of them are permanently lost, rebuild the cluster"
                    + " from an encrypted backup with %s.",
                mainstay("rebuild --identity KEY")));
      }
      if (there < Quorum.of(masters)) {
        return Problem.error(
            StatusError.TOO_FEW_MASTERS_REACHABLE,
            cluster,
            "no API server responds: only %s of %s masters can be reached, and etcd needs %s for a quorum"
                .formatted(there, masters, Quorum.of(masters)),
            Message.of(
                "Bring the unreachable masters back. If they are permanently lost, check the"
                    + " remaining members with %s, then run %s.",
                mainstay("etcd members"), mainstay("etcd recover")));
      }
      if (facts.anyHost(host -> host.settings().hazards().containsKey("etcd-corrupt"))) {
        return Problem.error(
            StatusError.ETCD_CORRUPTION_ALARM,
            "etcd",
            "the members have inconsistent data (CORRUPT alarm), so etcd rejects all requests",
            "To find the corrupt member, run `etcdctl --cacert /etc/kubernetes/pki/etcd/ca.crt"
                + " --cert /etc/kubernetes/pki/etcd/server.crt --key"
                + " /etc/kubernetes/pki/etcd/server.key --endpoints https://127.0.0.1:2379 alarm"
                + " list` on a master. Then follow"
                + " https://etcd.io/docs/v3.6/op-guide/data_corruption/ to repair it.");
      }
      return Problem.error(
          StatusError.API_UNAVAILABLE,
          cluster,
          "no API server responds",
          Message.of(
              "Look for errors with %s and %s.",
              mainstay("logs kube-apiserver"), mainstay("logs etcd")));
    }
    if (spec.nodes().stream().noneMatch(NodeSpec::hasMachine)) {
      return Problem.error(
          StatusError.CLUSTER_STATE_UNKNOWN,
          cluster,
          "no server of a master is known",
          Message.of("Run %s to see which servers are missing.", mainstay("plan")));
    }
    if (facts.unreachable().isEmpty()) {
      return Problem.error(
          StatusError.CLUSTER_NOT_CREATED,
          cluster,
          "the cluster does not exist yet",
          Message.of("Run %s to create it.", mainstay("apply")));
    }
    return Problem.error(
        StatusError.CLUSTER_STATE_UNKNOWN,
        cluster,
        "%d of %d hosts are unreachable, so Mainstay cannot tell whether the cluster exists"
            .formatted(facts.unreachable().size(), spec.nodes().size()),
        "Check that the control machine can reach the network of the hosts.");
  }
}
