package dev.mainstay.cluster.checks.pods;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What {@code inspect.sh} reports about one node. Times are converted to the control machine's
 * clock.
 */
record NodeInspection(
    NodeSpec node,
    ClusterApi.KubeNode kube,
    HostFacts host,
    HostReport report,
    List<Sandbox> pods) {
  private static final Duration DEADLINE = Duration.ofSeconds(10);

  /** The nodes that are expected to run pods now. Other parts of the status explain the rest. */
  static List<NodeSpec> nodesInService(ClusterSpec spec, ClusterFacts facts) {
    return spec.nodes().stream()
        .filter(node -> !facts.isLeaving(node))
        .filter(node ->
            facts.kubeNodeMatches(
                spec, node, kube -> facts.hostMatches(node, host -> isInService(node, host, kube))))
        .toList();
  }

  private static boolean isInService(NodeSpec node, HostFacts host, ClusterApi.KubeNode kube) {
    boolean hasMoved =
        !kube.internalIp().isEmpty()
            && !kube.internalIp().equals(node.address().value())
            && !host.bindings().local().contains(kube.internalIp());
    return host.isProvisioned()
        && !hasMoved
        && !kube.isDeclaredDead()
        && !host.traces().isInDrill()
        && !host.traces().isInRestore()
        && host.installed().isActive("containerd");
  }

  /**
   * Empty if the query fails. {@code node} must be in service. A quick round probes from one pod,
   * unless a NetworkPolicy may rule that one out.
   */
  static Optional<NodeInspection> query(
      Queries queries, ClusterSpec spec, ClusterFacts facts, NodeSpec node, boolean isThorough) {
    NetworkSpec network = spec.network();
    List<String> arguments = new ArrayList<>();
    arguments.add(isThorough || facts.apiMatches(ClusterApi::hasNetworkPolicies) ? "4" : "1");
    arguments.add(network.plugin() == NetworkSpec.Plugin.FLANNEL ? network.backend().word() : "-");
    network.pods().all().forEach(range -> arguments.add(range.toString()));
    return queries
        .run(node, "checks/pods/inspect", arguments, DEADLINE)
        .filter(output -> output.contains("end ok\n"))
        .map(HostReport::parse)
        .map(report ->
            new NodeInspection(
                node,
                facts.kubeNode(spec, node).orElseThrow(),
                facts.host(node.name()).orElseThrow(),
                report,
                report.all("pod").stream().flatMap(line -> Sandbox.parse(line).stream()).toList()));
  }

  String name() {
    return node.name().value();
  }

  List<String> all(String key) {
    return report.all(key);
  }

  /** Zero if it was not reported. */
  long number(String key) {
    return all(key).stream()
        .filter(text -> text.matches("\\d{1,12}"))
        .mapToLong(Long::parseLong)
        .max()
        .orElse(0);
  }

  /** When the newest running pod got its network. */
  Instant lastStart() {
    return Instant.ofEpochSecond(number("last-start")).minus(host.machine().clockAhead());
  }

  /** The latest of kube-proxy's timestamps whose name and labels start with {@code metric}. */
  Optional<Instant> proxyTime(String metric) {
    return all("proxy").stream()
        .filter(line -> line.startsWith(metric))
        .map(line -> line.replaceFirst(".* ", ""))
        .filter(value -> value.matches("[1-9]\\d*([.]\\d+)?(e[+]09)?"))
        .map(value ->
            Instant.ofEpochSecond((long) Double.parseDouble(value))
                .minus(host.machine().clockAhead()))
        .max(Comparator.naturalOrder());
  }
}
