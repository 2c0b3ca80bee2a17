package dev.mainstay.cluster.status;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.certificates.CertificateError;
import dev.mainstay.cluster.certificates.CertificateHealth;
import dev.mainstay.cluster.certificates.HostCertificates;
import dev.mainstay.cluster.etcd.EtcdMembers;
import dev.mainstay.cluster.etcd.Peers;
import dev.mainstay.cluster.etcd.Quorum;
import dev.mainstay.cluster.hosts.HostsBlock;
import dev.mainstay.cluster.nodes.ExpectedRemovals;
import dev.mainstay.cluster.observe.CloudNodes;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.ClusterHealth;
import dev.mainstay.cluster.observe.MissingNetwork;
import dev.mainstay.cluster.observe.NodeFaults;
import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.cluster.status.ClusterStatus.Etcd;
import dev.mainstay.cluster.status.ClusterStatus.NodeStatus;
import dev.mainstay.cluster.status.ClusterStatus.State;
import dev.mainstay.cluster.stored.StoredFormat;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Derives the health of a cluster from the observed facts. A pure function. */
public final class AssessStatus {
  private AssessStatus() {}

  /**
   * The condition of {@code spec}'s cluster.
   *
   * @param healths what every node that answered said of its proxy
   * @param certificates those of nodes, as far as they were read
   * @param now when it was seen
   */
  public static ClusterStatus status(
      ClusterSpec spec,
      ClusterFacts facts,
      Map<NodeName, HostHealth> healths,
      Map<NodeName, HostCertificates> certificates,
      Instant now) {
    return status(spec, facts, healths, certificates, now, List.of());
  }

  /** The same with the problems that {@code probes} of the cluster found. */
  static ClusterStatus status(
      ClusterSpec spec,
      ClusterFacts facts,
      Map<NodeName, HostHealth> healths,
      Map<NodeName, HostCertificates> certificates,
      Instant now,
      List<Problem> probes) {
    List<Problem> problems = new ArrayList<>(NodeFaults.all(spec, facts));
    problems.addAll(probes);
    List<NodeStatus> nodes = new ArrayList<>();
    HostsBlock block = facts.hostsBlock(spec);
    for (NodeSpec node : spec.nodes()) {
      HostHealth health = healths.getOrDefault(node.name(), HostHealth.NONE);
      HostCertificates its = certificates.getOrDefault(node.name(), HostCertificates.NONE);
      nodes.add(AssessNode.status(spec, node, facts, block, health, its, now, problems));
    }
    List<Problem> blind =
        spec.nodes().stream()
            .flatMap(node -> ProxyHealth.problem(spec, node, facts, healths).stream())
            .toList();
    problems.addAll(blind);
    if (facts.hosts().values().stream().anyMatch(host -> host.traces().isInCaRotation())) {
      problems.add(
          Problem.warning(
              CertificateError.CA_ROTATION_UNFINISHED,
              "cluster",
              "a CA rotation is unfinished",
              CertificateHealth.FINISH_ROTATION));
    }
    EndOfLife.warning(spec.kubernetes(), now).ifPresent(problems::add);
    List<NodeName> estranged = facts.estranged(spec);
    for (NodeName name : estranged) {
      boolean newer = facts.isNewer(spec, name);
      problems.add(
          Problem.error(
              newer ? ObservationError.API_HAS_STALE_DATA : ObservationError.ETCD_SPLIT_BRAIN,
              name.value(),
              newer ? ClusterFacts.NEWER : ClusterFacts.ESTRANGED,
              newer ? ClusterFacts.NEWER_ADVICE : ClusterFacts.ESTRANGED_ADVICE));
    }
    Set<String> doubled = new HashSet<>();
    for (NodeSpec node : spec.nodes()) {
      facts
          .doubled(spec, node)
          .ifPresent(what -> {
            doubled.add(node.name().value());
            problems.add(
                Problem.error(
                    ObservationError.DUPLICATE_NODE_MACHINE,
                    node.name().value(),
                    what,
                    ClusterFacts.DOUBLED_ADVICE));
          });
    }
    facts
        .api()
        .ifPresent(api ->
            ClusterHealth.lacks(spec, facts, api).stream()
                .map(lack -> problem(lack, api.dns()))
                // what else is amiss there follows from it, and apply does not mend it
                .filter(
                    lack -> estranged.stream().noneMatch(its -> its.value().equals(lack.where())))
                .filter(lack -> !doubled.contains(lack.where()))
                .forEach(problems::add));
    facts.api().flatMap(_ -> MissingNetwork.problem(spec, facts)).ifPresent(problems::add);
    facts.api().flatMap(_ -> CloudNodes.problem(spec, facts)).ifPresent(problems::add);
    StoredFormat.problem(facts).map(Problem::asWarning).ifPresent(problems::add);
    if (facts.api().map(ClusterApi::full).orElse(false)) {
      problems.add(EtcdMembers.FULL);
    }
    Peers peers = Peers.of(facts);
    facts
        .api()
        .map(api -> new Quorum(api.members()))
        .map(peers::problems)
        // where nobody leads this may be why
        .orElseGet(() -> peers.problems(peers.misses().keySet(), Quorum.of(spec.masters().size())))
        .forEach(problems::add);
    facts
        .api()
        .map(ClusterApi::dns)
        .filter(_ -> spec.network().dns().managed())
        .ifPresent(dns -> {
          dns.onlyNode()
              .filter(node -> dns.couldLeave(node, Set.of()))
              .ifPresent(node ->
                  problems.add(
                      Problem.warning(
                          StatusError.DNS_ON_ONE_NODE,
                          "coredns",
                          "all CoreDNS pods run on %s, so cluster DNS fails if that node fails"
                              .formatted(node),
                          NodeDriftProblems.REPAIR)));
        });
    ExpectedRemovals.of(spec, facts, Set.of(), problems).stream()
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
    if (facts.api().isEmpty()) {
      problems.add(ApiOutage.explain(spec, facts, healths));
    }
    ClusterStatus status =
        new ClusterStatus(
            spec,
            facts.api().isEmpty() && !ApiOutage.isConfirmed(spec, facts, healths)
                ? State.UNKNOWN
                : state(facts, problems, blind),
            facts.api().map(api -> etcd(spec, api, peers)).orElse(new Etcd(0, 0, "", 0)),
            nodes,
            problems);
    return status.state() == State.UNKNOWN && status.isUnreachable()
        ? new ClusterStatus(spec, State.DOWN, status.etcd(), nodes, problems)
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

  private static Problem problem(ClusterHealth.Lack lack, ClusterApi.Dns dns) {
    if (lack.what().equals(ClusterHealth.UNINITIALIZED)) {
      return Problem.error(
          ObservationError.NODE_UNINITIALIZED, lack.where(), lack.what(), CloudNodes.ADVICE);
    }
    if (lack.where().equals("coredns") && !dns.trouble().isBlank()) {
      return Problem.error(
          StatusError.COREDNS_CRASHING,
          lack.where(),
          lack.what() + ": " + dns.trouble().strip(),
          dns.trouble().contains("Loop")
              ? "The nodes' nameserver forwards queries back to CoreDNS. On every node, create a"
                  + " file in resolv.conf format that lists a different nameserver (`nameserver"
                  + " ADDRESS`). Then set `kubelet: {resolvConf: FILE}` in the cluster file."
              : "Run `kubectl -n kube-system logs -l k8s-app=kube-dns` for details.");
    }
    return Problem.error(
        StatusError.COMPONENT_UNHEALTHY,
        lack.where(),
        lack.what(),
        Message.of("Wait a moment. If the problem persists, run %s.", mainstay("apply")));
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
