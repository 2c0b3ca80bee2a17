package dev.mainstay.cluster.facts;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Mainstay's block in /etc/hosts. It is the same on every node of a cluster and is rendered once.
 *
 * @param cluster the name of the cluster, which appears in the markers
 * @param lines without the markers
 * @param names the address of every name that the lines have, in lower case
 * @param addresses each node's address, by its short name
 */
public record HostsBlock(
    String cluster, BlockLines lines, Map<String, String> names, Map<String, String> addresses) {
  public HostsBlock {
    names = Map.copyOf(names);
    addresses = Map.copyOf(addresses);
  }

  /** The block of {@code spec} with the file's own addresses. */
  public static HostsBlock of(ClusterSpec spec) {
    return of(spec, Map.of());
  }

  /**
   * The block for {@code spec} where some nodes did not answer at the file's address: a name leads
   * to a new address only once the machine there has proved to be the node, so these keep the
   * address that the newest block on the other hosts gives them, unless another node has it now.
   *
   * @param hosts those that were observed
   * @param silent those that did not answer
   */
  public static HostsBlock of(ClusterSpec spec, Collection<HostFacts> hosts, Set<NodeName> silent) {
    Map<String, String> newest = Map.of();
    int generation = 0;
    for (HostFacts host : hosts) {
      HostsFile file = host.network().hostsFile();
      if (!silent.isEmpty() && file.generation() > generation) {
        generation = file.generation();
        newest = file.addresses();
      }
    }
    Set<String> given = new HashSet<>();
    spec.nodes().forEach(node -> given.add(node.address().value()));
    Map<NodeName, String> kept = new HashMap<>();
    for (NodeName name : silent) {
      String address = newest.get(name.value());
      if (address != null && !given.contains(address)) {
        kept.put(name, address);
      }
    }
    return of(spec, kept);
  }

  private static HostsBlock of(ClusterSpec spec, Map<NodeName, String> kept) {
    List<String> lines = new ArrayList<>();
    Map<String, String> names = new HashMap<>();
    Map<String, String> addresses = new HashMap<>();
    lines.add("127.0.0.1 " + spec.domain().endpointName());
    names.put(spec.domain().endpointName(), "127.0.0.1");
    for (NodeSpec node : spec.nodes()) {
      String dnsName = node.name().in(spec.domain());
      String address = kept.getOrDefault(node.name(), node.address().value());
      lines.add(address + " " + dnsName + " " + node.name());
      names.put(dnsName, address);
      names.put(node.name().value(), address);
      addresses.put(node.name().value(), address);
    }
    return new HostsBlock(
        spec.name().value(), BlockLines.of(String.join("\n", lines) + "\n"), names, addresses);
  }

  /** The two markers, with {@code content} between them. */
  List<String> marked(int generation, String content) {
    return List.of(
        "# BEGIN mainstay " + cluster + " generation " + generation,
        content,
        "# END mainstay " + cluster);
  }
}
