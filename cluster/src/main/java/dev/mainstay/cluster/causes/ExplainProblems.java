package dev.mainstay.cluster.causes;

import dev.mainstay.cluster.certificates.CertificateError;
import dev.mainstay.cluster.checks.pods.OutcomeError;
import dev.mainstay.cluster.encryption.SecretsError;
import dev.mainstay.cluster.facts.HostError;
import dev.mainstay.cluster.failover.FailoverError;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.logs.Component;
import dev.mainstay.cluster.nodes.repair.NodeRepairError;
import dev.mainstay.cluster.nodes.shutdown.ShutdownError;
import dev.mainstay.cluster.objects.ObjectError;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ErrorCode;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Mutable: links problems to their causes, from the facts alone. A problem without a known cause
 * stays on its own.
 */
public final class ExplainProblems {
  /** The problems of a node that follow from an outage of it. */
  private static final Set<ErrorCode> SYMPTOMS =
      Set.of(
          StatusError.COMPONENT_UNHEALTHY,
          StatusError.KUBELET_UNREACHABLE,
          StatusError.SERVICES_UNREACHABLE,
          OutcomeError.PODS_NOT_STARTING,
          OutcomeError.SERVICE_RULES_OUTDATED,
          StatusError.SCHEDULED_BACKUP_FAILING,
          FailoverError.NODE_DECLARED_DEAD,
          FailoverError.NODE_FENCED,
          ShutdownError.SHUTDOWN_INHIBITOR_MISSING);

  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final List<Problem> problems;
  private final Map<String, List<Problem>> byPlace;
  private final Map<Problem, Problem> causes = new HashMap<>();
  private final Map<Problem, Outage> outages = new LinkedHashMap<>();

  /** The main problem that keeps each node from working, by the node's name. */
  private final Map<String, Problem> faults = new LinkedHashMap<>();

  private ExplainProblems(ClusterSpec spec, ClusterFacts facts, List<Problem> problems) {
    this.spec = spec;
    this.facts = facts;
    this.problems = problems;
    this.byPlace = problems.stream().collect(Collectors.groupingBy(this::shortPlace));
  }

  /** Also adds a problem to {@code problems} for each outage that has none yet. */
  public static Causes explain(
      ClusterSpec spec, ClusterFacts facts, List<Outage> found, List<Problem> problems) {
    ExplainProblems explain = new ExplainProblems(spec, facts, problems);
    for (NodeSpec node : spec.nodes()) {
      explain.node(node, found);
    }
    explain.damage();
    explain.outcomes();
    explain.failedPodNetwork();
    explain.failedDnsNodes();
    explain.missingLeaders();
    explain.lostQuorum();
    explain.cluster();
    return new Causes(
        explain.causes.keySet().stream()
            .collect(Collectors.toMap(problem -> problem, explain::root)),
        explain.outages);
  }

  private Problem root(Problem problem) {
    Problem cause = causes.get(problem);
    return cause == null ? problem : root(cause);
  }

  private void link(Problem consequence, Problem cause) {
    if (!root(cause).equals(consequence)) {
      causes.putIfAbsent(consequence, cause);
    }
  }

  private Stream<Problem> at(String place, Set<ErrorCode> codes) {
    return byPlace.getOrDefault(place, List.of()).stream()
        .filter(problem -> codes.contains(problem.code()));
  }

  private void node(NodeSpec node, List<Outage> found) {
    String name = node.name().value();
    // A rejected login does not make a node fail.
    Optional.ofNullable(facts.unreachable().get(node.name()))
        .filter(Failure::isRetryable)
        .flatMap(failure -> at(name, Set.of(failure.code())).findFirst())
        .ifPresent(problem -> faults.put(name, problem));
    for (Outage outage : found.stream().filter(one -> one.node().equals(node.name())).toList()) {
      Problem problem = etcdCrash(outage).orElseGet(() -> add(outage));
      hostFault(outage)
          .or(() ->
              outagesOf(node)
                  .filter(earlier -> earlier.getValue().explains(outage))
                  .map(Map.Entry::getKey)
                  .findFirst())
          .ifPresent(cause -> link(problem, cause));
      outages.put(problem, outage);
      if (!outage.isController()) {
        faults.putIfAbsent(name, problem);
      }
    }
    at(name, Set.of(NodeRepairError.NODE_WAS_RESET)).forEach(reset -> faults.put(name, reset));
    // A stopped kubelet, proxy or containerd leaves the control plane running.
    controlPlaneFault(node).ifPresent(fault -> faults.put(name, fault));
    Optional.ofNullable(faults.get(name))
        .ifPresent(fault -> at(name, SYMPTOMS).forEach(symptom -> link(symptom, fault)));
    if (facts.kubeNodeMatches(spec, node, seen -> seen.pressures().equals(List.of("disk")))) {
      at(name, Set.of(HostError.DISK_FULL))
          .findFirst()
          .ifPresent(disk ->
              at(name, Set.of(StatusError.NODE_UNDER_PRESSURE))
                  .forEach(pressure -> link(pressure, disk)));
    }
  }

  private Optional<Problem> controlPlaneFault(NodeSpec node) {
    return outagesOf(node)
        .filter(entry ->
            entry.getValue().component().isOnlyOnMasters() && !entry.getValue().isController())
        .map(Map.Entry::getKey)
        .findFirst();
  }

  private Stream<Map.Entry<Problem, Outage>> outagesOf(NodeSpec node) {
    return outages.entrySet().stream().filter(entry -> entry.getValue().node().equals(node.name()));
  }

  private Optional<Problem> etcdCrash(Outage outage) {
    return at(
            outage.node().value(),
            Set.of(HostError.ETCD_CRASHING, HostError.ETCD_DATA_CORRUPT, HostError.ETCD_DATA_LOST))
        .filter(_ -> outage.component() == Component.ETCD)
        .findFirst();
  }

  private Problem add(Outage outage) {
    Problem problem = outage.problem();
    outage.symptom().ifPresent(problems::remove);
    problems.add(problem);
    return problem;
  }

  private Optional<Problem> hostFault(Outage outage) {
    Set<ErrorCode> codes =
        outage.logs("no space left")
            ? Set.of(HostError.DISK_FULL)
            : outage.logs("certificate.* expired")
                ? Set.of(CertificateError.CERTIFICATE_EXPIRED)
                : Set.of();
    return at(outage.node().value(), codes).findFirst();
  }

  /**
   * A member has no leader because of the others, if all that it cannot reach are down for reasons
   * of their own.
   */
  private void lostQuorum() {
    outages.forEach((problem, outage) -> {
      List<Problem> peers =
          outage.unreachedPeers().stream()
              .flatMap(peer -> Stream.ofNullable(faults.get(peer)))
              .filter(fault ->
                  Optional.ofNullable(outages.get(fault))
                      .filter(its -> its.kind() == Outage.Kind.NO_LEADER)
                      .isEmpty())
              .toList();
      if (!peers.isEmpty() && peers.size() == outage.unreachedPeers().size()) {
        link(
            problem,
            at(spec.name().value(), Set.of(StatusError.TOO_FEW_MASTERS_REACHABLE))
                .findFirst()
                .orElse(peers.getFirst()));
      }
    });
  }

  private void cluster() {
    spec.masters().stream()
        .flatMap(master -> controlPlaneFault(master).stream())
        .findFirst()
        .ifPresent(fault ->
            at(spec.name().value(), Set.of(StatusError.API_UNAVAILABLE))
                .forEach(symptom -> link(symptom, fault)));
    // Each node that is down accounts for one missing pod of a workload.
    faults.values().stream()
        .findFirst()
        .ifPresent(fault ->
            facts.api().stream()
                .flatMap(api -> api.workloads().stream())
                .filter(workload -> workload.isReadyWithout(faults.size()))
                .flatMap(workload -> at(workload.name(), Set.of(StatusError.COMPONENT_UNHEALTHY)))
                .forEach(symptom -> link(symptom, fault)));
  }

  /** What somebody has deleted or replaced explains the failures that follow from it. */
  private void damage() {
    for (Problem cause : problems) {
      if (!OutcomeCauses.DAMAGE.contains(cause.code())) {
        continue;
      }
      Set<ErrorCode> anywhere = OutcomeCauses.consequencesOf(cause, spec.masters());
      problems.stream()
          .filter(problem -> !OutcomeCauses.DAMAGE.contains(problem.code()))
          .filter(problem ->
              anywhere.contains(problem.code())
                  || (place(problem).equals(cause.where())
                      && (cause.code() == NodeRepairError.NODE_WAS_RESET
                          || OutcomeCauses.OF_DAMAGE.contains(problem.code())
                          // The repair of a master's certificates also restores its encryption
                          // keys.
                          || (cause.code() == CertificateError.CERTIFICATE_FILE_DAMAGED
                              && problem.code() == SecretsError.ENCRYPTION_KEYS_DIFFER))))
          .forEach(problem -> link(problem, cause));
    }
  }

  private String place(Problem problem) {
    return problem.where().equals("kube-flannel-ds") ? "flannel" : shortPlace(problem);
  }

  private String shortPlace(Problem problem) {
    return spec.nodeNameOf(problem.where()).map(NodeName::value).orElse(problem.where());
  }

  /** The short names of the nodes that run CoreDNS. */
  private Stream<String> dnsNodes() {
    return facts.api().stream()
        .flatMap(api -> api.dns().nodes().stream())
        .flatMap(node -> spec.nodeNameOf(node).stream())
        .map(NodeName::value);
  }

  private void outcomes() {
    Map<ErrorCode, Problem> anywhere =
        problems.stream()
            .collect(Collectors.toMap(Problem::code, problem -> problem, (first, _) -> first));
    for (Problem problem : problems) {
      OutcomeCauses.RULES.stream()
          .filter(rule -> rule.consequences().contains(problem.code()))
          .flatMap(rule ->
              rule.causes().stream()
                  .flatMap(code ->
                      rule.isLocal()
                          ? at(problem.where(), Set.of(code))
                          : Stream.ofNullable(anywhere.get(code))))
          .forEach(cause -> link(problem, cause));
    }
  }

  /** A failed node stays an endpoint of the DNS Service for a while. */
  private void failedDnsNodes() {
    if (dnsNodes().anyMatch(faults::containsKey)) {
      Problem fault = faults.values().iterator().next();
      problems.stream()
          .filter(problem -> problem.code().equals(OutcomeError.DNS_FAILING))
          .forEach(problem -> link(problem, fault));
    }
  }

  /**
   * A controller exits when it loses its Lease. Any other outage is the reason why it has no
   * leader.
   */
  private void missingLeaders() {
    outages.forEach((problem, outage) ->
        at(outage.component().word(), Set.of(OutcomeError.NO_LEADER))
            .forEach(noLeader -> {
              if (outage.logs("(?i)leader ?election|\\bleases?\\b")) {
                link(problem, noLeader);
              } else {
                link(noLeader, problem);
              }
            }));
  }

  /** A node is not Ready until its pod network starts, and CoreDNS needs a Ready node. */
  private void failedPodNetwork() {
    List<String> waiting = new ArrayList<>();
    spec.nodes().stream()
        .filter(node -> facts.kubeNodeMatches(spec, node, ClusterApi.KubeNode::awaitsNetwork))
        .forEach(node -> waiting.add(node.name().value()));
    if (dnsNodes().anyMatch(waiting::contains) || waiting.size() == spec.nodes().size()) {
      waiting.add("coredns");
    }
    Stream.of("flannel", "kube-flannel-ds", "cilium")
        .flatMap(
            name -> at(name, Set.of(ObjectError.OBJECT_DAMAGED, OutcomeError.SYSTEM_POD_FAILING)))
        .findFirst()
        .ifPresent(cause ->
            waiting.stream()
                .flatMap(place -> at(place, Set.of(StatusError.COMPONENT_UNHEALTHY)))
                .forEach(symptom -> link(symptom, cause)));
  }
}
