package dev.mainstay.cluster.network.firewall;

import dev.mainstay.cluster.facts.HostService;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.file.FirewallKeys;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Finds IPv4 hosts that the firewalls would refuse, because they do not send from their node
 * address.
 */
record CheckSources(Hosts hosts, ClusterSpec spec, ClusterFacts facts) {
  private static final Duration DEADLINE = Duration.ofSeconds(20);

  /** A plan checks only the hosts that get a firewall or a new address. */
  List<Problem> check(Feature.Purpose purpose) throws InterruptedException {
    List<NodeSpec> candidates =
        spec.nodes().stream()
            .filter(node -> spec.nodes().size() > 1 && !node.address().isIpv6())
            .filter(node ->
                facts.hostMatches(
                    node,
                    host ->
                        host.bindings().local().contains(node.address().value())
                            && host.bindings().local().stream()
                                    .filter(address -> !address.contains(":"))
                                    .count()
                                > 1
                            && (purpose == Feature.Purpose.CHECK
                                || !HostService.FIREWALL.isInstalled(host)
                                || !host.bindings().settled().equals(node.address().value()))))
            .toList();
    return FanOut.present(candidates, this::problem);
  }

  private Optional<Problem> problem(NodeSpec node) throws InterruptedException {
    NodeSpec peer = spec.nodes().get(spec.nodes().getFirst().equals(node) ? 1 : 0);
    return new Queries(hosts)
        .run(node, "network/firewall/source", List.of(peer.address().value()), DEADLINE)
        .flatMap(text -> Address.parse(text.strip()))
        .filter(source -> !source.equals(node.address()))
        .filter(source ->
            spec.get(FirewallKeys.FIREWALL).allow().stream()
                .noneMatch(network -> network.contains(source)))
        .map(source ->
            Problem.warning(
                FirewallError.FIREWALL_REFUSES_SOURCE,
                node.label(),
                "sends to %s from %s, which the firewall does not accept"
                    .formatted(peer.name(), source),
                "Make the host send from its node address, or add the other address to"
                    + " `network.firewall.allow`."));
  }
}
