package dev.mainstay.cluster.network.firewall;

import dev.mainstay.cluster.facts.Bindings;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostService;
import dev.mainstay.cluster.facts.HostsBlock;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.pipeline.Milestone;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.steps.NodeScript;
import dev.mainstay.engine.Disruption;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.file.FirewallKeys;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * A firewall accepts the addresses in its host's /etc/hosts. That file gets a moved node's address
 * too late, and loses a leaving node's too early. These steps cover both gaps.
 */
record PlanPeers(Planning plan) {
  static final String ADMIT = "hosts/firewall";
  static final String NARROW = "nodes/firewall";
  static final String FILE = "/etc/mainstay/firewall-peers";

  /** These steps wait for nothing and need no API, so all nodes can move at the same time. */
  void admit() {
    HostsBlock block = plan.facts().hostsBlock(plan.spec());
    Map<String, String> wanted = block.addresses();
    Set<String> former = formerAddresses();
    List<NodeRemoval> leaving =
        plan.facts().removals().stream()
            .filter(removal -> removal.serves() && removal.cause() == NodeRemoval.Cause.REMOVED)
            .toList();
    plan.facts().removals().stream()
        .filter(NodeRemoval::serves)
        .map(removal -> removal.node().address().value())
        .filter(address -> !wanted.containsValue(address))
        .forEach(former::add);
    for (NodeSpec node : remainingNodes()) {
      HostFacts host = plan.facts().host(node.name()).orElseThrow();
      Set<String> addresses = new TreeSet<>(former);
      // A join alone needs no step, because /etc/hosts is then written in time.
      if (host.isNode()
          && !host.network().hostsFile().hasAddressesOf(block)
          && (!former.isEmpty() || missesMove(host, wanted))) {
        addresses.addAll(unknownTo(host, wanted));
      }
      admit(node, addresses);
    }
    leaving.forEach(removal ->
        removal
            .host()
            .filter(HostService.FIREWALL::isInstalled)
            .ifPresent(host -> admit(removal.node(), unknownTo(host, wanted))));
  }

  private void admit(NodeSpec node, Set<String> addresses) {
    if (!addresses.isEmpty()) {
      add(
          ADMIT,
          node,
          "accept the addresses of the nodes that join, move or leave",
          Set.of(),
          addresses);
    }
  }

  private static boolean missesMove(HostFacts host, Map<String, String> wanted) {
    return host.network().hostsFile().addresses().entrySet().stream()
        .anyMatch(known ->
            !known.getValue().equals(wanted.getOrDefault(known.getKey(), known.getValue())));
  }

  private static Set<String> unknownTo(HostFacts host, Map<String, String> wanted) {
    Set<String> unknown = new TreeSet<>(wanted.values());
    host.network().hostsFile().addresses().values().forEach(unknown::remove);
    return unknown;
  }

  void narrow() {
    Set<String> departures = plan.after(Milestone.NODES_REMOVED, Milestone.HOSTS_REBOOTED);
    if (!formerAddresses().isEmpty()) {
      departures.addAll(plan.after(Milestone.HOSTS_PREPARED));
    }
    for (NodeSpec node : remainingNodes()) {
      if (plan.draft().has(PlanDraft.id(ADMIT, node))
          || plan.facts().hostMatches(node, host -> host.installed().hasFile(FILE))) {
        Set<String> after = plan.after(node, Milestone.HOSTS_PREPARED);
        after.addAll(departures);
        after.addAll(plan.after(node, Milestone.PEERS_ADMITTED));
        add(NARROW, node, "accept only the current addresses of the nodes", after, Set.of());
      }
    }
  }

  /**
   * A moved host that still has its old address keeps its tunnel there until it is reconfigured.
   */
  private Set<String> formerAddresses() {
    Set<String> former = new TreeSet<>();
    for (NodeSpec node : plan.spec().nodes()) {
      plan.facts()
          .host(node.name())
          .map(HostFacts::bindings)
          .filter(bindings -> bindings.local().contains(bindings.settled()))
          .map(Bindings::settled)
          .filter(address -> !address.equals(node.address().value()))
          .ifPresent(former::add);
    }
    return former;
  }

  /** Those that have a firewall before or after the plan. */
  private List<NodeSpec> remainingNodes() {
    boolean isEnabled = plan.spec().get(FirewallKeys.FIREWALL).isEnabled();
    return plan.facts().reachable(plan.spec().nodes()).stream()
        .filter(node -> !plan.facts().isLeaving(node))
        .filter(
            node -> isEnabled || plan.facts().hostMatches(node, HostService.FIREWALL::isInstalled))
        .toList();
  }

  private void add(
      String phase, NodeSpec node, String what, Set<String> after, Set<String> addresses) {
    plan.draft()
        .add(
            phase,
            node,
            FirewallReason.PEERS_CHANGE,
            what,
            Disruption.NONE,
            after,
            new NodeScript(
                node, "updating the firewall", "network/firewall/peers", List.copyOf(addresses)));
  }
}
