package dev.mainstay.cluster.hosts.preflight;

import dev.mainstay.cluster.facts.PathLimit;
import dev.mainstay.cluster.facts.ProvisionError;
import dev.mainstay.cluster.health.NodeFaults;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Sends full-size packets between hosts, and finds the size that passes where they are dropped.
 * Each host probes a few others, so the time does not grow with the square of their number.
 */
public record CheckMtu(Hosts hosts) {
  private static final int PEERS = 4;
  private static final Duration DEADLINE = Duration.ofSeconds(30);
  private static final Pattern LINK_MTU =
      Pattern.compile("^link-mtu ([0-9]{1,6})$", Pattern.MULTILINE);

  /** Probes from all {@code sources} to the hosts on which {@code listen.sh} echoes datagrams. */
  List<Problem> toNewHosts(
      ClusterSpec spec, ClusterFacts facts, List<NodeSpec> sources, List<NodeSpec> listening)
      throws InterruptedException {
    return probe(spec, facts, sources, index -> peers("udp", sources.get(index), index, listening));
  }

  /** Probes between the nodes of a running cluster, directly and through flannel's tunnel. */
  public List<Problem> betweenNodes(ClusterSpec spec, ClusterFacts facts)
      throws InterruptedException {
    List<NodeSpec> nodes = spec.nodes().stream().filter(facts::isNode).toList();
    return probe(
        spec,
        facts,
        nodes,
        index ->
            Stream.concat(
                    peers("tcp", nodes.get(index), index, nodes).stream(), Stream.of("tunnel"))
                .toList());
  }

  /** An error for each node whose interface cannot carry {@code network.mtu}: pure. */
  public static List<Problem> aboveInterfaces(ClusterSpec spec, ClusterFacts facts) {
    List<Problem> problems = new ArrayList<>();
    for (NodeSpec node : spec.nodes()) {
      facts.host(node.name()).stream()
          .flatMapToInt(host -> host.runtime().linkMtu().stream())
          .forEach(link -> aboveInterface(spec, node, link).ifPresent(problems::add));
    }
    return problems;
  }

  private static Optional<Problem> aboveInterface(ClusterSpec spec, NodeSpec node, int link) {
    int mtu = spec.network().mtu().orElse(link);
    return mtu <= link
        ? Optional.empty()
        : Optional.of(
            Problem.error(
                ProvisionError.MTU_ABOVE_INTERFACE,
                node.name().value(),
                "network.mtu is %d, but the host's interface has an MTU of %d".formatted(mtu, link),
                "Lower `network.mtu` in the cluster file, or raise the MTU of the interface."));
  }

  /** The first target, which is a master if there is one, and those that follow {@code index}. */
  private static List<String> peers(
      String protocol, NodeSpec source, int index, List<NodeSpec> targets) {
    return IntStream.concat(IntStream.of(0), IntStream.rangeClosed(index + 1, index + PEERS))
        .filter(_ -> !targets.isEmpty())
        .mapToObj(position -> targets.get(position % targets.size()))
        .filter(target -> !target.equals(source))
        .map(target -> protocol + "/" + target.address())
        .distinct()
        .toList();
  }

  private List<Problem> probe(
      ClusterSpec spec,
      ClusterFacts facts,
      List<NodeSpec> sources,
      Function<Integer, List<String>> targets)
      throws InterruptedException {
    OptionalInt mtu = spec.network().mtu();
    List<String> outputs =
        FanOut.map(
            IntStream.range(0, sources.size()).boxed().toList(),
            index -> {
              List<String> arguments = new ArrayList<>();
              arguments.add(sources.get(index).address().value());
              arguments.add(mtu.isPresent() ? String.valueOf(mtu.getAsInt()) : "-");
              arguments.addAll(targets.apply(index));
              return new Queries(hosts)
                  .run(sources.get(index), "hosts/preflight/path-mtu", arguments, DEADLINE)
                  .orElse("");
            });
    return problems(spec, facts, sources, outputs);
  }

  /** Reads what {@code path-mtu.sh} printed on each of {@code sources}: pure. */
  static List<Problem> problems(
      ClusterSpec spec, ClusterFacts facts, List<NodeSpec> sources, List<String> outputs) {
    List<Problem> problems = new ArrayList<>();
    Map<Address, Integer> links = new HashMap<>();
    for (int i = 0; i < sources.size(); i++) {
      NodeSpec source = sources.get(i);
      Matcher link = LINK_MTU.matcher(outputs.get(i));
      if (link.find()) {
        links.put(source.address(), Integer.valueOf(link.group(1)));
        if (!facts.isNode(source)) {
          aboveInterface(spec, source, Integer.parseInt(link.group(1))).ifPresent(problems::add);
        }
      }
    }
    Map<NodeName, List<PathLimit>> limits = new HashMap<>();
    for (int i = 0; i < sources.size(); i++) {
      limits.put(
          sources.get(i).name(),
          PathLimit.parseAll(outputs.get(i)).stream()
              // TCP negotiates a size that fits both interfaces
              .filter(
                  limit -> limit.passes() < links.getOrDefault(limit.target(), Integer.MAX_VALUE))
              .toList());
    }
    problems.addAll(NodeFaults.pathLimits(spec, facts, limits));
    return problems;
  }
}
