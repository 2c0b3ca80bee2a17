package dev.mainstay.cluster.status;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.Features;
import dev.mainstay.cluster.causes.Causes;
import dev.mainstay.cluster.causes.ExplainProblems;
import dev.mainstay.cluster.causes.Outage;
import dev.mainstay.cluster.certificates.HostCertificates;
import dev.mainstay.cluster.certificates.SharedKeys;
import dev.mainstay.cluster.etcd.EtcdMembers;
import dev.mainstay.cluster.etcd.members.Peers;
import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.health.NodeFaults;
import dev.mainstay.cluster.health.SplitBrain;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.hosts.HostsBlock;
import dev.mainstay.cluster.nodes.remove.ExpectedRemovals;
import dev.mainstay.cluster.objects.ObjectError;
import dev.mainstay.cluster.objects.ObjectHealth;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.status.ClusterStatus.Etcd;
import dev.mainstay.cluster.status.ClusterStatus.NodeStatus;
import dev.mainstay.cluster.status.ClusterStatus.State;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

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
      nodes.add(new AssessNode(cluster, node, health, problems).status(block, files, its, now));
    }
    List<Problem> blind =
        spec.nodes().stream()
            .flatMap(node -> ProxyHealth.problem(spec, node, facts, healths).stream())
            .toList();
    problems.addAll(blind);
    EndOfLife.warning(spec.kubernetes(), now).ifPresent(problems::add);
    problems.addAll(components(spec, facts));
    Peers peers = Peers.of(facts);
    problems.addAll(etcdProblems(spec, facts, peers));
    Features.ALL.forEach(feature -> problems.addAll(feature.assess(cluster)));
    Features.objects(spec)
        .forEach(group -> problems.addAll(ObjectHealth.problems(group, spec, facts)));
    problems.addAll(keys.problems());
    problems.addAll(missingFromFile(spec, facts));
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
  static State state(ClusterFacts facts, List<Problem> problems, List<Problem> blind) {
    return facts.api().isEmpty()
        ? State.DOWN
        : problems.stream().anyMatch(Problem::isError) || !blind.isEmpty()
            ? State.DEGRADED
            : State.HEALTHY;
  }

  private static List<Problem> components(ClusterSpec spec, ClusterFacts facts) {
    List<Problem> problems = new ArrayList<>();
    facts
        .estranged(spec)
        .forEach(name -> problems.add(SplitBrain.problem(spec, facts, List.of(name))));
    for (NodeSpec node : spec.nodes()) {
      facts
          .doubled(spec, node)
          .map(what ->
              Problem.error(
                  ObservationError.DUPLICATE_NODE_MACHINE,
                  node.name().value(),
                  what,
                  ClusterFacts.DOUBLED_ADVICE))
          .ifPresent(problems::add);
    }
    // The other problems of these nodes are only symptoms, which an apply does not repair.
    Set<String> explained = problems.stream().map(Problem::where).collect(Collectors.toSet());
    facts
        .api()
        .ifPresent(api ->
            ClusterHealth.problems(spec, facts, api).stream()
                .filter(problem -> !explained.contains(problem.where()))
                .forEach(problem -> problems.add(withCause(problem, api.dns()))));
    return problems;
  }

  private static List<Problem> etcdProblems(ClusterSpec spec, ClusterFacts facts, Peers peers) {
    if (facts.api().isEmpty()) {
      // Broken connections may be why etcd has no leader.
      return peers.problems(peers.misses().keySet(), Quorum.of(spec.masters().size()));
    }
    ClusterApi api = facts.api().get();
    List<Problem> problems = new ArrayList<>(api.full() ? List.of(EtcdMembers.FULL) : List.of());
    problems.addAll(peers.problems(new Quorum(api.members())));
    return problems;
  }

  private static List<Problem> missingFromFile(ClusterSpec spec, ClusterFacts facts) {
    List<Problem> problems = new ArrayList<>();
    ExpectedRemovals.of(spec, facts, Set.of(), problems).stream()
        .filter(removal -> removal.cause() == NodeRemoval.Cause.REMOVED)
        .filter(removal -> removal.hasNode() || !removal.memberIds().isEmpty())
        .map(removal -> removal.node().name().value())
        .forEach(name ->
            problems.add(
                Problem.warning(
                    StatusError.NODE_MISSING_FROM_FILE,
                    name,
                    "is in the cluster but not in the cluster file",
                    Message.of(
                        "To remove the node, run %s.", mainstay("apply --remove " + name)))));
    return problems;
  }

  private static Problem withCause(Problem problem, ClusterApi.Dns dns) {
    if (problem.where().equals("coredns") && !dns.trouble().isBlank()) {
      return Problem.error(
          StatusError.COREDNS_CRASHING,
          problem.where(),
          problem.what() + ", and CoreDNS exits with: " + dns.trouble().strip(),
          dns.trouble().contains("Loop")
              ? "The nodes' nameserver forwards queries back to CoreDNS. On every node, create a"
                  + " file in resolv.conf format that lists a different nameserver (`nameserver"
                  + " ADDRESS`). Then set `kubelet: {resolvConf: FILE}` in the cluster file."
              : "Run `kubectl -n kube-system logs -l k8s-app=kube-dns` for details.");
    }
    return problem;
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
