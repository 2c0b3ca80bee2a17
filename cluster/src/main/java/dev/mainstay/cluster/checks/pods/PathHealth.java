package dev.mainstay.cluster.checks.pods;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.checks.pods.PodPaths.PodPath;
import dev.mainstay.cluster.checks.pods.PodPaths.Target;
import dev.mainstay.cluster.facts.TunnelState;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.observe.PodEncryption;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.Address;
import dev.mainstay.model.Message;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.ProblemSummary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Tests the paths of pods, and reports each failure at the node that most likely causes it.
 *
 * @param isThorough whether to try harder, and to look for evidence
 */
record PathHealth(Queries queries, ClusterState cluster, boolean isThorough) {
  /** More nodes than this have a common cause. */
  private static final int MOST_EVIDENCE = 3;

  /** {@code failure} is empty if the path works, or if that is unknown. */
  private record Tested(PodPath path, boolean isKnown, String failure) {
    Address address() {
      return path.probes().getFirst().address();
    }

    Stream<NodeSpec> ends() {
      return Stream.of(path.from(), path.to());
    }
  }

  /** {@code nodes} are Ready. */
  List<Problem> check(List<NodeInspection> nodes, Restrictions restrictions)
      throws InterruptedException {
    PodPaths paths = new PodPaths(cluster, nodes, restrictions, isThorough);
    List<Tested> all =
        FanOut.map(
                IntStream.range(0, nodes.size()).boxed().toList(),
                index -> test(nodes.get(index).node(), paths.from(index)))
            .stream()
            .flatMap(List::stream)
            .toList();
    List<Problem> problems = new ArrayList<>(pods(all));
    failed(all, Target.SERVICE).forEach(path -> problems.add(service(path)));
    problems.addAll(
        dns(
            failed(all, Target.DNS),
            all.stream()
                .filter(one -> one.isKnown() && one.path().target() == Target.DNS)
                .count()));
    List<String> unknown =
        all.stream()
            .filter(one -> !one.isKnown())
            .map(one -> one.path().from().name().value())
            .distinct()
            .toList();
    if (!unknown.isEmpty()) {
      problems.add(
          CheckOutcomes.unknown(
              "network",
              "all paths from the pods on "
                  + ProblemSummary.names(unknown)
                  + restrictions.explanation()));
    }
    return problems;
  }

  private List<Tested> test(NodeSpec node, List<PodPath> paths) {
    Map<Probe, Probe.Reply> replies =
        Probe.send(
            queries,
            node,
            paths.stream().flatMap(path -> path.probes().stream()).toList(),
            Duration.ofSeconds(isThorough ? 3 : 1));
    return paths.stream()
        .map(path -> {
          List<Probe.Reply> its =
              path.probes().stream()
                  .flatMap(probe -> Stream.ofNullable(replies.get(probe)))
                  .toList();
          boolean passed = its.stream().anyMatch(Probe.Reply::passed);
          return passed || its.isEmpty() || (path.isRestricted() && !its.getFirst().arrived())
              ? new Tested(path, passed, "")
              : new Tested(path, true, its.getFirst().failure());
        })
        .toList();
  }

  private static List<Tested> failed(List<Tested> all, Target target) {
    return all.stream()
        .filter(one -> one.path().target() == target && !one.failure().isEmpty())
        .toList();
  }

  /** A failed path is reported at the end that has the larger share of failures. */
  private List<Problem> pods(List<Tested> all) {
    Map<NodeName, Double> shares =
        all.stream()
            .filter(one -> one.path().target() == Target.POD && one.isKnown())
            .flatMap(one ->
                one.ends().map(end -> Map.entry(end.name(), one.failure().isEmpty() ? 0 : 1)))
            .collect(
                Collectors.groupingBy(
                    Map.Entry::getKey, Collectors.averagingInt(Map.Entry::getValue)));
    Map<NodeSpec, List<Tested>> byNode =
        failed(all, Target.POD).stream()
            .collect(
                Collectors.groupingBy(
                    one ->
                        one.ends()
                            .max(
                                Comparator.comparingDouble(
                                    end -> shares.getOrDefault(end.name(), 0.0)))
                            .orElseThrow(),
                    LinkedHashMap::new,
                    Collectors.toList()));
    List<Problem> problems = new ArrayList<>();
    byNode.forEach((node, its) -> problems.add(unreachable(node, its, problems.size())));
    return problems;
  }

  private Problem unreachable(NodeSpec node, List<Tested> paths, int rank) {
    NetworkSpec network = cluster.spec().network();
    boolean isEncrypted = PodEncryption.isRequired(cluster.spec(), cluster.facts());
    return Problem.error(
        OutcomeError.PODS_UNREACHABLE,
        node.name().value(),
        "%s between this node and %s fails (%s)%s"
            .formatted(
                paths.stream().allMatch(one -> one.address().isIpv6())
                    ? "IPv6 pod traffic"
                    : "pod traffic",
                ProblemSummary.names(
                    paths.stream()
                        .flatMap(Tested::ends)
                        .filter(end -> !end.equals(node))
                        .map(end -> end.name().value())
                        .distinct()
                        .sorted()
                        .toList()),
                paths.getFirst().failure(),
                evidence(
                    node,
                    isEncrypted ? "(8472|" + TunnelState.PORT + ")" : "8472",
                    paths.getFirst(),
                    rank)),
        Message.of(
            "Allow %s between the nodes, and let their firewalls forward %s. If no firewall is the"
                + " cause, run %s to rebuild the node's network.",
            isEncrypted
                ? "UDP port 8472 on the interface %s, and UDP port %d"
                    .formatted(TunnelState.INTERFACE, TunnelState.PORT)
                : network.usesFlannelVxlan() ? "UDP port 8472" : "the pod network's traffic",
            network.pods(),
            mainstay("apply --reboot " + node.name())));
  }

  private Problem service(Tested path) {
    NodeSpec node = path.path().from();
    return Problem.error(
        StatusError.SERVICES_UNREACHABLE,
        node.name().value(),
        "Service IP addresses are unreachable from this node",
        cluster.spec().network().hasKubeProxy()
            ? "A firewall reload may have removed kube-proxy's rules. "
                + ServiceRules.restartAdvice(cluster.spec().kubernetesName(node).value())
            : "The cluster has no kube-proxy. Check that its replacement is installed and runs on"
                + " this node.");
  }

  private List<Problem> dns(List<Tested> failed, long nodes) {
    if (!failed.isEmpty() && failed.size() == nodes) {
      return List.of(
          Problem.error(
              OutcomeError.DNS_FAILING,
              "coredns",
              "no node can resolve the names of Services at %s (%s)"
                  .formatted(failed.getFirst().address(), failed.getFirst().failure()),
              "Check that the Service kube-dns has this address and ready pods, with `kubectl -n"
                  + " kube-system get service,endpointslices,deployment -l k8s-app=kube-dns`. Then"
                  + " check `kubectl -n kube-system logs -l k8s-app=kube-dns`, and undo recent"
                  + " edits of the ConfigMap coredns."));
    }
    List<Problem> problems = new ArrayList<>();
    for (Tested one : failed) {
      problems.add(
          Problem.error(
              OutcomeError.DNS_FAILING,
              one.path().from().name().value(),
              "pods on this node cannot resolve the names of Services at %s (%s)%s"
                  .formatted(
                      one.address(),
                      one.failure(),
                      evidence(one.path().from(), "53", one, problems.size())),
              "Allow UDP port 53 from this node to the pod network. Check that `clusterDNS` in"
                  + " /var/lib/kubelet/config.yaml is the address of the Service kube-dns."));
    }
    return problems;
  }

  private String evidence(NodeSpec node, String port, Tested path, int rank) {
    if (!isThorough || rank >= MOST_EVIDENCE) {
      return "";
    }
    return queries
        .run(
            node,
            "checks/pods/evidence",
            List.of(port, path.address().value()),
            Duration.ofSeconds(10))
        .stream()
        .flatMap(String::lines)
        .map(line -> "; " + ClusterMessages.quote(line))
        .collect(Collectors.joining());
  }
}
