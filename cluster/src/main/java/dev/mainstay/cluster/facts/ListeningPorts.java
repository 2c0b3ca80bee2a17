package dev.mainstay.cluster.facts;

import java.util.List;

/**
 * The ports on which a feature listens on each node, and which only the cluster should reach.
 *
 * @param tunnels the UDP ports that carry the packets of pods
 */
public record ListeningPorts(List<Integer> tcp, List<Integer> udp, List<Integer> tunnels) {
  public static final ListeningPorts NONE = new ListeningPorts(List.of(), List.of(), List.of());

  public ListeningPorts {
    tcp = List.copyOf(tcp);
    udp = List.copyOf(udp);
    tunnels = List.copyOf(tunnels);
  }
}
