package dev.mainstay.cluster.checks.pods;

import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Pure: chooses the paths to test among the pods that already run.
 *
 * <p>Each node tests the next few nodes that have pods, so the work grows linearly and each such
 * node is also a target. A node without a suitable pod sends from its host.
 */
record PodPaths(
    ClusterState cluster,
    List<NodeInspection> nodes,
    Restrictions restrictions,
    boolean isThorough) {
  private static final int PEERS = 4;
  private static final int ATTEMPTS = 3;

  enum Target {
    POD,
    SERVICE,
    DNS
  }

  /**
   * A path works if any of its probes passes.
   *
   * @param to the other node; {@code from} itself for a Service and for DNS
   * @param isRestricted whether a network policy may be the reason for a failure
   */
  record PodPath(
      NodeSpec from, Target target, NodeSpec to, List<Probe> probes, boolean isRestricted) {}

  /** The paths that start at the node with this index. */
  List<PodPath> from(int index) {
    NodeInspection node = nodes.get(index);
    NetworkSpec network = cluster.spec().network();
    List<PodPath> paths = new ArrayList<>(toPods(index, false));
    if (paths.isEmpty()) {
      paths.addAll(toPods(index, true));
    }
    Address service = network.apiService();
    paths.add(
        new PodPath(
            node.node(),
            Target.SERVICE,
            node.node(),
            repeated(node, service, pid -> new Probe(pid, Probe.Kind.CONNECT, service, "443")),
            false));
    // The owner of an unmanaged DNS server may run it in any namespace, or not at all.
    boolean mayBeIntended = !network.dns().managed() || restrictions.applyTo("kube-system");
    Sandbox.addresses(node.host().runtime().setup().clusterDns()).stream()
        .findFirst()
        .ifPresent(server ->
            paths.add(
                new PodPath(
                    node.node(),
                    Target.DNS,
                    node.node(),
                    repeated(
                        node,
                        server,
                        pid ->
                            Probe.lookUp(
                                pid, server, "kubernetes.default.svc." + network.dnsDomain())),
                    mayBeIntended)));
    return paths;
  }

  private List<PodPath> toPods(int index, boolean restricted) {
    NodeInspection node = nodes.get(index);
    return cluster.spec().network().pods().all().stream()
        .map(Cidr::isIpv6)
        .flatMap(ipv6 ->
            IntStream.range(1, nodes.size())
                .mapToObj(distance -> nodes.get((index + distance) % nodes.size()))
                .map(peer ->
                    new PodPath(
                        node.node(),
                        Target.POD,
                        peer.node(),
                        toPodsOf(node, peer, ipv6, restricted),
                        restricted))
                .filter(path -> !path.probes().isEmpty())
                .limit(PEERS))
        .toList();
  }

  private List<Probe> toPodsOf(
      NodeInspection node, NodeInspection peer, boolean ipv6, boolean restricted) {
    return pods(peer, restricted)
        .flatMap(pod -> pod.addresses().stream())
        .filter(address -> address.isIpv6() == ipv6)
        .limit(attempts())
        .flatMap(address ->
            sources(node, address).stream()
                .map(pid -> new Probe(pid, Probe.Kind.REACH, address, "")))
        .toList();
  }

  /** One attempt may go to an endpoint that has just failed. */
  private List<Probe> repeated(
      NodeInspection node, Address target, Function<Integer, Probe> probe) {
    return sources(node, target).stream()
        .flatMap(pid -> Collections.nCopies(2 * attempts() - 1, probe.apply(pid)).stream())
        .toList();
  }

  private List<Integer> sources(NodeInspection node, Address target) {
    List<Integer> pids =
        pods(node, false)
            .filter(
                pod -> pod.addresses().stream().anyMatch(own -> own.isIpv6() == target.isIpv6()))
            .map(Sandbox::pid)
            .limit(attempts())
            .toList();
    return pids.isEmpty() ? List.of(Probe.HOST) : pids;
  }

  private Stream<Sandbox> pods(NodeInspection node, boolean restricted) {
    return node.pods().stream()
        .filter(pod -> pod.isPlain() && restrictions.applyTo(pod.namespace()) == restricted);
  }

  private int attempts() {
    return isThorough ? ATTEMPTS : 1;
  }
}
