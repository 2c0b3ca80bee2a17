package dev.mainstay.cluster.hosts.preflight;

import dev.mainstay.cluster.facts.Bindings;
import dev.mainstay.cluster.facts.HostService;
import dev.mainstay.cluster.facts.ProvisionError;
import dev.mainstay.cluster.facts.TunnelState;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.PodEncryption;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.file.PodEncryptionKey;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.RemoteCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds firewalls between hosts. Each host probes the ports that its node will need on the others.
 * On a host that is not a node yet, a temporary listener responds on those ports.
 */
public record CheckPorts(Hosts hosts) {
  /** The process of listen.sh, also of another run's. */
  static final String LISTENER = "mainstay-listen";

  // the pods' network of flannel: VXLAN
  private static final Port PODS = new Port("udp", 8472);
  private static final Port WIREGUARD = new Port("udp", TunnelState.PORT);
  private static final Port CILIUM = new Port("udp", TunnelState.CILIUM_PORT);
  private static final Port KUBELET = new Port("tcp", 10250);
  private static final List<Port> API = List.of(new Port("tcp", 6443), new Port("tcp", 7444));
  private static final List<Port> ETCD = List.of(new Port("tcp", 2379), new Port("tcp", 2380));

  /** A port in the notation of the scripts, such as {@code tcp/6443}. */
  record Port(String protocol, int number) {
    @Override
    public String toString() {
      return protocol + "/" + number;
    }
  }

  /** The ports of {@code to} that {@code from} needs. */
  static List<Port> needed(ClusterSpec spec, NodeSpec from, NodeSpec to) {
    List<Port> ports = new ArrayList<>();
    if (to.isMaster()) {
      ports.addAll(API);
    }
    if (to.isMaster() && from.isMaster()) {
      ports.addAll(ETCD);
    }
    if (from.isMaster()) {
      ports.add(KUBELET);
    }
    if (spec.network().usesFlannelVxlan()) {
      ports.add(PODS);
    }
    if (spec.get(PodEncryptionKey.ENCRYPT).orElse(false)) {
      ports.add(PodEncryptionKey.usesCilium(spec) ? CILIUM : WIREGUARD);
    }
    return ports;
  }

  /**
   * A problem for each host some of whose ports others do not reach; none is looked for where all
   * hosts are nodes already.
   */
  public List<Problem> check(ClusterSpec file, ClusterFacts facts) throws InterruptedException {
    ClusterSpec wanted = PodEncryption.withDefault(file, facts);
    // A cluster that does not encrypt yet tests the tunnel when it starts to.
    ClusterSpec spec =
        PodEncryptionKey.usesCilium(wanted) || PodEncryption.isRequired(wanted, facts)
            ? wanted
            : file.with(PodEncryptionKey.ENCRYPT, Optional.empty());
    List<NodeSpec> reached = facts.reachable(spec.nodes());
    List<NodeSpec> fresh = reached.stream().filter(node -> !facts.isNode(node)).toList();
    if (fresh.isEmpty() || reached.size() < 2) {
      return List.of();
    }
    Map<NodeName, Listener> listeners = new TreeMap<>();
    List<Problem> problems = new ArrayList<>();
    // The firewall from an interrupted run would refuse hosts that it does not know yet.
    List<NodeSpec> open =
        fresh.stream()
            .filter(node ->
                !facts.hostMatches(node, HostService.FIREWALL::isInstalled)
                    && !isTunneled(facts, node))
            .toList();
    for (Said said : onAll(open, node -> listen(spec, node, reached))) {
      List<String> words = List.of(said.text().strip().split(" ", -1));
      if (words.size() > 1 && words.getFirst().equals("listener")) {
        listeners.put(
            said.node().name(),
            new Listener(words.get(1), Set.copyOf(words.subList(2, words.size()))));
      } else if (words.contains("no-listener") && spec.network().usesFlannelVxlan()) {
        problems.add(
            Problem.warning(
                ProvisionError.PORT_CHECK_SKIPPED,
                said.node().name() + " (" + said.node().address() + ")",
                "UDP port %d could not be checked, because the host has neither perl nor python3"
                    .formatted(PODS.number()),
                "Install one of them on the host, or check the firewall rules yourself."));
      }
    }
    try {
      List<Said> said = onAll(reached, node -> reach(spec, facts, node, reached, listeners));
      problems.addAll(problems(spec, reached, fresh, said));
      fresh.forEach(node -> closedToSecondFamily(facts, node, said).ifPresent(problems::add));
      List<NodeSpec> listening =
          fresh.stream()
              .filter(node ->
                  Optional.ofNullable(listeners.get(node.name()))
                      .filter(listener -> listener.ports().contains(PODS.toString()))
                      .isPresent())
              .toList();
      if (problems.stream().noneMatch(Problem::isError) && !listening.isEmpty()) {
        problems.addAll(new CheckMtu(hosts).toNewHosts(spec, facts, reached, listening));
      }
      return problems;
    } finally {
      onAll(
          fresh.stream().filter(node -> listeners.containsKey(node.name())).toList(),
          node -> stopListening(Objects.requireNonNull(listeners.get(node.name()))));
    }
  }

  /** A process on a host that listens on ports such as {@code tcp/6443}. */
  private record Listener(String process, Set<String> ports) {}

  private static RemoteCommand listen(ClusterSpec spec, NodeSpec node, List<NodeSpec> all) {
    return RemoteCommand.of(
        Scripts.script("hosts/preflight/listen"),
        Stream.concat(
                all.stream()
                    .filter(other -> !other.equals(node))
                    .flatMap(other -> needed(spec, other, node).stream()),
                // CheckMtu needs its echo with any network plugin
                Stream.of(PODS))
            .map(Port::toString)
            .distinct()
            .toArray(String[]::new));
  }

  private static RemoteCommand stopListening(Listener listener) {
    return RemoteCommand.of(Scripts.script("hosts/preflight/stop-listening"), listener.process());
  }

  private static RemoteCommand reach(
      ClusterSpec spec,
      ClusterFacts facts,
      NodeSpec node,
      List<NodeSpec> all,
      Map<NodeName, Listener> listeners) {
    List<String> targets = new ArrayList<>();
    for (NodeSpec other : all) {
      Listener listener = listeners.get(other.name());
      Set<String> open = listener == null ? Set.of() : listener.ports();
      for (Port port : other.equals(node) ? List.<Port>of() : needed(spec, node, other)) {
        boolean listens = open.contains(port.toString());
        if (port.equals(PODS)
            && (isTunneled(facts, node)
                || (PodEncryptionKey.usesHostTunnel(spec) && facts.clusterExists()))) {
          continue;
        }
        // Neither VXLAN nor WireGuard responds to a probe.
        if (listens || port.protocol().equals("tcp")) {
          targets.add(
              "%s/%s/%d/%s"
                  .formatted(
                      port.protocol(),
                      other.address(),
                      port.number(),
                      listens ? "listens" : "may"));
        }
        if (listens && port.equals(PODS) && secondTunnel(facts, node).isPresent()) {
          secondTunnel(facts, other).ifPresent(target -> targets.add(target + "/listens"));
        }
      }
    }
    return RemoteCommand.of(
        Scripts.script("hosts/preflight/reach"), targets.toArray(String[]::new));
  }

  /** Such a host exchanges no plain packets on flannel's port. */
  private static boolean isTunneled(ClusterFacts facts, NodeSpec node) {
    return facts.hostMatches(node, host -> host.runtime().tunnel().carriesTraffic());
  }

  private static Optional<String> secondAddress(ClusterFacts facts, NodeSpec node) {
    return facts
        .host(node.name())
        .map(host -> host.bindings().second().get(node.address().value()))
        .filter(address -> !address.equals(Bindings.NONE));
  }

  /** Where {@code node} takes the packets of pods' second IP family, as reach.sh writes it. */
  private static Optional<String> secondTunnel(ClusterFacts facts, NodeSpec node) {
    return secondAddress(facts, node)
        .map(address -> "%s/%s/%d".formatted(PODS.protocol(), address, PODS.number()));
  }

  /** A warning only: a host with several addresses may answer from another than the one asked. */
  static Optional<Problem> closedToSecondFamily(
      ClusterFacts facts, NodeSpec target, List<Said> said) {
    String line = "unreached " + secondTunnel(facts, target).orElse("");
    String sources =
        said.stream()
            .filter(one -> one.text().lines().anyMatch(line::equals))
            .map(one -> one.node().name().value())
            .collect(Collectors.joining(", "));
    return secondAddress(facts, target)
        .filter(_ -> !sources.isEmpty())
        .map(address ->
            Problem.warning(
                ProvisionError.PORT_BLOCKED,
                target.name() + " (" + target.address() + ")",
                "%s cannot reach UDP port %d on this host at %s; the pod network needs that port"
                    .formatted(sources, PODS.number(), address),
                "Allow this traffic in the host's firewall and in any firewall of your provider."));
  }

  /** The output of the script on one host. */
  record Said(NodeSpec node, String text) {}

  /** Creates the command to run on a host. */
  private interface Order {
    RemoteCommand of(NodeSpec node);
  }

  /** A host that is lost meanwhile says nothing: what comes next says that it is. */
  private List<Said> onAll(List<NodeSpec> nodes, Order order) throws InterruptedException {
    return FanOut.map(
        nodes,
        node -> {
          try {
            Output output = hosts.login(node).run(order.of(node));
            return new Said(node, output.isSuccess() ? output.stdout() : "");
          } catch (Failure lost) {
            return new Said(node, "");
          }
        });
  }

  /**
   * One problem for each host, and each set of ports that others do not reach there: an error where
   * a new node is concerned, which would not come up; what is closed between two nodes that are
   * there must keep nobody from joining.
   *
   * @param fresh those of {@code reached} that are no nodes yet
   */
  static List<Problem> problems(
      ClusterSpec spec, List<NodeSpec> reached, List<NodeSpec> fresh, List<Said> said) {
    List<Problem> problems = new ArrayList<>();
    for (NodeSpec target : reached) {
      Map<String, List<String>> sources = new TreeMap<>();
      Map<String, List<String>> nodes = new TreeMap<>();
      for (Said one : said) {
        TreeSet<Integer> tcp = new TreeSet<>();
        TreeSet<Integer> udp = new TreeSet<>();
        for (Port port : needed(spec, one.node(), target)) {
          String line =
              "unreached %s/%s/%d".formatted(port.protocol(), target.address(), port.number());
          if (one.text().lines().anyMatch(line::equals)) {
            (port.protocol().equals("tcp") ? tcp : udp).add(port.number());
          }
        }
        if (!tcp.isEmpty() || !udp.isEmpty()) {
          boolean isNew = fresh.contains(target) || fresh.contains(one.node());
          (isNew ? sources : nodes)
              .computeIfAbsent(ports(tcp, udp), key -> new ArrayList<>())
              .add(one.node().name().value());
        }
      }
      sources.forEach((ports, names) -> problems.add(closed(spec, target, ports, names)));
      nodes.forEach((ports, names) -> problems.add(closed(spec, target, ports, names).asWarning()));
    }
    return problems;
  }

  private static Problem closed(
      ClusterSpec spec, NodeSpec target, String ports, List<String> sources) {
    String tunnel =
        ports.equals(list("UDP", Set.of(PODS.number())))
            ? " VMware NSX drops VXLAN on this port regardless of firewalls. There, create the"
                + " cluster with `network.backend: host-gw`."
            : "";
    // pods of a master reach its own apiserver from their own addresses
    String pods =
        target.isMaster()
            ? " Because this host is a master, also allow traffic from the pod network %s to TCP port 6443."
                .formatted(spec.network().pods())
            : "";
    String encryption =
        Stream.of(WIREGUARD, CILIUM)
                .anyMatch(port -> ports.matches(".*UDP.* " + port.number() + ".*"))
            ? " WireGuard needs its port unless `network.encrypt` is false."
            : "";
    return Problem.error(
        ProvisionError.PORT_BLOCKED,
        target.name() + " (" + target.address() + ")",
        "%s cannot reach %s on this host".formatted(String.join(", ", sources), ports),
        "Allow this traffic in the host's firewall and in any firewall of your provider."
            + pods
            + tunnel
            + encryption);
  }

  private static String ports(Set<Integer> tcp, Set<Integer> udp) {
    return List.of(list("TCP", tcp), list("UDP", udp)).stream()
        .filter(text -> !text.isEmpty())
        .collect(Collectors.joining(" and "));
  }

  private static String list(String protocol, Set<Integer> ports) {
    return ports.isEmpty()
        ? ""
        : "%s port%s %s"
            .formatted(
                protocol,
                ports.size() > 1 ? "s" : "",
                ports.stream().map(String::valueOf).collect(Collectors.joining(", ")));
  }
}
