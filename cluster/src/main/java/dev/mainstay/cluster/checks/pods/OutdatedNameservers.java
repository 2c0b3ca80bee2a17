package dev.mainstay.cluster.checks.pods;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.facts.ResolvConf;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.model.Address;
import dev.mainstay.model.DnsSpec;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** A pod gets a copy of its host's resolv.conf when it starts, so CoreDNS misses later changes. */
final class OutdatedNameservers {
  private OutdatedNameservers() {}

  /** The worst case among the CoreDNS pods. Queries the API only if a pod differs from its host. */
  static Optional<Problem> find(
      ClusterState cluster, List<NodeInspection> nodes, KubeClient api, Queries queries)
      throws InterruptedException {
    DnsSpec dns = cluster.spec().network().dns();
    if (!dns.managed()
        || dns.forward().containsKey(DnsSpec.ROOT)
        || !cluster
            .facts()
            .apiMatches(seen -> seen.dns().corefile().contains("forward . /etc/resolv.conf"))) {
      return Optional.empty();
    }
    Optional<Problem> worst =
        nodes.stream()
            .flatMap(node ->
                node.pods().stream()
                    .filter(Sandbox::isCoreDns)
                    .flatMap(pod -> compare(queries, node, pod).stream()))
            .min(Comparator.comparing(Problem::severity));
    return worst.isPresent() && usesHostSettings(api) ? worst : Optional.empty();
  }

  private static boolean usesHostSettings(KubeClient api) throws InterruptedException {
    return api.tryGet(ApiRequest.get("/apis/apps/v1/namespaces/kube-system/deployments/coredns"))
        .map(deployment -> deployment.at("/spec/template/spec"))
        .filter(pod ->
            pod.path("dnsPolicy").asString("").equals("Default")
                && pod.at("/dnsConfig/nameservers").isEmpty())
        .isPresent();
  }

  private static Optional<Problem> compare(Queries queries, NodeInspection node, Sandbox pod) {
    List<Address> current =
        Sandbox.addresses(
            new ResolvConf("", node.report().text("resolv.conf").orElse("")).nameservers());
    // A new pod would exit without a nameserver, or with one on loopback.
    if (current.isEmpty()
        || current.stream().anyMatch(address -> address.value().matches("127[.].*|::1"))
        || current.containsAll(pod.nameservers())) {
      return Optional.empty();
    }
    boolean stillWorks = mayRespond(queries, node, pod.nameservers());
    // A typo on a host must not become an outage of the cluster.
    if (stillWorks && !mayRespond(queries, node, current)) {
      return Optional.empty();
    }
    Problem problem =
        Problem.error(
            OutcomeError.DNS_NAMESERVER_OUTDATED,
            "coredns",
            "forwards external names to %s, but its host %s now uses %s"
                .formatted(text(pod.nameservers()), node.name(), text(current)),
            ClusterHealth.REPAIR);
    return Optional.of(stillWorks ? problem.asWarning() : problem);
  }

  private static String text(List<Address> addresses) {
    return addresses.stream().map(Address::value).collect(Collectors.joining(", "));
  }

  private static boolean mayRespond(Queries queries, NodeInspection node, List<Address> servers) {
    Map<Probe, Probe.Reply> replies =
        Probe.send(
            queries,
            node.node(),
            servers.stream().map(server -> Probe.lookUp(Probe.HOST, server, "localhost")).toList(),
            Duration.ofSeconds(2));
    return replies.isEmpty() || replies.values().stream().anyMatch(Probe.Reply::arrived);
  }
}
