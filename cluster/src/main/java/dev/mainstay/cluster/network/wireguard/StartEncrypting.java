package dev.mainstay.cluster.network.wireguard;

import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.cluster.facts.TunnelState;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.ProblemSummary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Moves the traffic of a running cluster into the tunnel without a gap.
 *
 * <pre>
 * 1. prove that a datagram for flannel's port gets through the tunnel between all pairs of nodes
 * 2. on all nodes, lower the MTU of pods and send through the tunnel
 * 3. on all nodes, drop plain VXLAN
 * </pre>
 *
 * <p>A handshake alone would not prove enough: a host's firewall may admit flannel's port on only
 * one interface.
 */
public record StartEncrypting() implements RunnableAction {

  /** The ID of its step, and its phase. */
  public static final String ID = "network/encrypt";

  /** WireGuard replaces a session that gets no response after 15 seconds. */
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    List<NodeSpec> nodes = context.spec().nodes();
    Tunnels tunnels = new Tunnels(context.spec(), context.facts());
    ChangeModes modes = new ChangeModes(context.remote());
    // An interrupted run may have switched some nodes.
    modes.lower(
        nodes.stream().filter(node -> tunnels.of(node).carriesTraffic()).toList(),
        TunnelState.Mode.STANDBY);
    List<Problem> obstacles =
        new ArrayList<>(
            new CheckTunnelHosts(new Queries(context.remote()), context.spec(), context.facts())
                .check(nodes));
    obstacles.removeIf(problem -> problem.code() == WireGuardError.WIREGUARD_IN_USERSPACE);
    if (obstacles.isEmpty()) {
      // The first nodes of this round cannot have heard the last ones yet.
      probe(context);
      context
          .remote()
          .waitUpTo(TIMEOUT)
          .every(Duration.ofMillis(200))
          .untilTrue(() -> {
            obstacles.clear();
            obstacles.addAll(probe(context));
            return obstacles.isEmpty();
          })
          .unlessStopped();
    }
    if (!obstacles.isEmpty()) {
      throw new Failure.Failed(
          WireGuardError.POD_TRAFFIC_UNENCRYPTED,
          Message.of(
              "the traffic of pods cannot be encrypted yet\n%s", ProblemSummary.report(obstacles)),
          "The pod network was not changed. Fix these problems, then run the same command again. To"
              + " keep sending clear text, set `network.encrypt` to false.");
    }
    modes.raise(nodes, TunnelState.Mode.SEND);
    modes.raise(nodes, TunnelState.Mode.REQUIRE);
    return true;
  }

  private static List<Problem> probe(StepContext context) throws InterruptedException {
    Map<NodeSpec, Peer> peers = new LinkedHashMap<>();
    for (NodeSpec node : context.spec().nodes()) {
      if (PeerPublisher.of(context).peer(node).isEmpty()) {
        PeerPublisher.of(context).identify(node, false);
      }
      peers.put(node, PeerPublisher.of(context).peer(node).orElseThrow());
    }
    Map<Peer, HostReport> outputs = new LinkedHashMap<>();
    FanOut.byItem(
            peers.entrySet(),
            FanOut.WINDOW,
            peer ->
                context
                    .remote()
                    .read(
                        peer.getKey(),
                        "testing the WireGuard tunnel",
                        "network/wireguard/probe",
                        peer.getValue().addresses(),
                        PeerPublisher.DEADLINE))
        .forEach((peer, output) -> outputs.put(peer.getValue(), HostReport.parse(output)));
    return problems(outputs);
  }

  /** Reads what {@code probe.sh} has printed on each node. */
  static List<Problem> problems(Map<Peer, HostReport> outputs) {
    Map<String, TunnelState> states = new TreeMap<>();
    outputs.forEach((peer, lines) -> states.put(peer.name(), TunnelState.parse(lines)));
    List<Problem> problems = new ArrayList<>(TunnelHealth.connections(states));
    if (!problems.isEmpty()) {
      return problems;
    }
    outputs.forEach((receiver, lines) -> {
      Set<String> heard = Set.copyOf(lines.all("heard"));
      List<String> unheard =
          outputs.keySet().stream()
              .filter(sender -> !sender.equals(receiver) && !isHeard(sender, heard))
              .map(Peer::name)
              .toList();
      if (!unheard.isEmpty()) {
        problems.add(
            Problem.error(
                WireGuardError.WIREGUARD_BLOCKED,
                receiver.name(),
                "packets from %s to UDP port 8472 do not arrive through the WireGuard tunnel"
                    .formatted(ProblemSummary.names(unheard)),
                "In the hosts' firewalls, allow UDP port 8472 on the interface "
                    + TunnelState.INTERFACE
                    + "."));
      }
    });
    return problems;
  }

  /** Each IP family has its own VXLAN. */
  private static boolean isHeard(Peer sender, Set<String> heard) {
    return sender.addresses().stream()
        .collect(Collectors.groupingBy(address -> address.contains(":")))
        .values()
        .stream()
        .allMatch(family -> family.stream().anyMatch(heard::contains));
  }
}
