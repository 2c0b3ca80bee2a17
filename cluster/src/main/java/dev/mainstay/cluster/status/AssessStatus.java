package dev.mainstay.cluster.status;

import dev.mainstay.cluster.Features;
import dev.mainstay.cluster.causes.ApiOutage;
import dev.mainstay.cluster.causes.Causes;
import dev.mainstay.cluster.causes.ExplainProblems;
import dev.mainstay.cluster.causes.Outage;
import dev.mainstay.cluster.certificates.HostCertificates;
import dev.mainstay.cluster.certificates.SharedKeys;
import dev.mainstay.cluster.checks.hosts.AssessNode;
import dev.mainstay.cluster.checks.hosts.HostHealth;
import dev.mainstay.cluster.checks.hosts.ProxyHealth;
import dev.mainstay.cluster.etcd.EtcdMembers;
import dev.mainstay.cluster.etcd.members.Peers;
import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.facts.HostsBlock;
import dev.mainstay.cluster.health.ComponentProblems;
import dev.mainstay.cluster.health.EndOfLife;
import dev.mainstay.cluster.health.NodeFaults;
import dev.mainstay.cluster.nodes.remove.ExpectedRemovals;
import dev.mainstay.cluster.objects.ObjectError;
import dev.mainstay.cluster.objects.ObjectHealth;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.status.ClusterStatus.Etcd;
import dev.mainstay.cluster.status.ClusterStatus.NodeStatus;
import dev.mainstay.cluster.status.ClusterStatus.State;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Derives the health of a cluster from the observed facts. A pure function. */
public final class AssessStatus {
  private AssessStatus() {}

  /**
   * The health of the cluster.
   *
   * @param healths what each reachable node reports about its proxy and its timers
   * @param certificates those of the nodes, as far as they were read
   * @param probes the problems that additional queries have found
   */
  public static ClusterStatus status(
      ClusterState cluster,
      NodeFiles files,
      Map<NodeName, HostHealth> healths,
      Map<NodeName, HostCertificates> certificates,
      Instant now,
      List<Problem> probes,
      List<Outage> outages) {
    ClusterSpec spec = cluster.spec();
    ClusterFacts facts = cluster.facts();
    List<Problem> problems = new ArrayList<>(NodeFaults.all(spec, facts));
    problems.addAll(probes);
    List<NodeStatus> nodes = new ArrayList<>();
    HostsBlock block = facts.hostsBlock(spec);
    SharedKeys keys = SharedKeys.compare(spec, certificates);
    for (NodeSpec node : spec.nodes()) {
      HostHealth health = healths.getOrDefault(node.name(), HostHealth.NONE);
      HostCertificates its = keys.hosts().getOrDefault(node.name(), HostCertificates.NONE);
      AssessNode checks = new AssessNode(cluster, node, health, problems);
      checks.check(block, files, its, now);
      Optional<ClusterApi.KubeNode> kube = facts.kubeNode(spec, node);
      nodes.add(
          new NodeStatus(
              node.name().value(),
              node.role().word(),
              node.address().value(),
              facts.host(node.name()).isPresent(),
              kube.map(ClusterApi.KubeNode::ready).orElse(false),
              kube.map(ClusterApi.KubeNode::kubelet).orElse(""),
              checks.isProxyActive(),
              backends(node, health),
              checks.hostsBlock(block),
              // A damaged certificate counts as expired.
              its.damage().files().isEmpty() ? its.earliestExpiry() : Optional.of(now),
              health.upkeep().renewal(spec)));
    }
    List<Problem> blind =
        spec.nodes().stream()
            .flatMap(node -> ProxyHealth.problem(spec, node, facts, healths).stream())
            .toList();
    problems.addAll(blind);
    EndOfLife.warning(spec.kubernetes(), now).ifPresent(problems::add);
    problems.addAll(ComponentProblems.of(spec, facts));
    Peers peers = Peers.of(facts);
    problems.addAll(EtcdMembers.problems(spec, facts, peers));
    Features.ALL.forEach(feature -> problems.addAll(feature.assess(cluster)));
    Features.objects(spec)
        .forEach(group -> problems.addAll(ObjectHealth.problems(group, spec, facts)));
    problems.addAll(PendingRepairs.of(Features.tasks(), cluster, files));
    problems.addAll(keys.problems());
    problems.addAll(ExpectedRemovals.missingFromFile(spec, facts));
    if (facts.api().isEmpty()
        && probes.stream().noneMatch(problem -> problem.code() == ObjectError.ADMIN_ACCESS_LOST)) {
      problems.add(ApiOutage.explain(spec, facts, healths));
    }
    Causes causes = ExplainProblems.explain(spec, facts, outages, problems);
    ClusterStatus status =
        new ClusterStatus(
            spec,
            facts.api().isEmpty() && !ApiOutage.isConfirmed(spec, facts, healths)
                ? State.UNKNOWN
                : state(facts, problems, blind),
            facts.api().map(api -> etcd(spec, api, peers)).orElse(new Etcd(0, 0, "", 0)),
            nodes,
            problems,
            List.of(),
            List.of(),
            causes);
    return status.state() == State.UNKNOWN && status.isUnreachable()
        ? new ClusterStatus(
            spec, State.DOWN, status.etcd(), nodes, problems, List.of(), List.of(), causes)
        : status;
  }

  /**
   * The condition in one word.
   *
   * @param blind those of the problems that are about what proxies see: no errors, as these nodes
   *     work, and yet the next dead master hurts them
   */
  public static State state(ClusterFacts facts, List<Problem> problems, List<Problem> blind) {
    return facts.api().isEmpty()
        ? State.DOWN
        : problems.stream().anyMatch(Problem::isError) || !blind.isEmpty()
            ? State.DEGRADED
            : State.HEALTHY;
  }

  static List<ClusterStatus.BackendStatus> backends(NodeSpec node, HostHealth health) {
    return health.backendsOf(node).stream()
        .map(one -> new ClusterStatus.BackendStatus(one.name(), one.up()))
        .toList();
  }

  private static Etcd etcd(ClusterSpec spec, ClusterApi api, Peers peers) {
    Quorum voters = new Quorum(api.members());
    String leader =
        api.members().stream()
            .filter(ClusterApi.Member::leader)
            .map(ClusterApi.Member::name)
            .map(name -> shortName(spec, name))
            .findFirst()
            .orElse("");
    return new Etcd(
        api.members().size(),
        Peers.living(voters).size(),
        leader,
        Math.max(0, peers.canLose(voters)));
  }

  private static String shortName(ClusterSpec spec, String kubernetesName) {
    return spec.nodes().stream()
        .filter(node -> spec.kubernetesName(node).value().equals(kubernetesName))
        .map(node -> node.name().value())
        .findFirst()
        .orElse(kubernetesName);
  }
}
