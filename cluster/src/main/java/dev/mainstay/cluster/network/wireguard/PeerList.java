package dev.mainstay.cluster.network.wireguard;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The nodes that may use the tunnel. Every host has a copy, and so does a ConfigMap. It is a stored
 * format: the line {@code generation N}, and then {@code NAME KEY ADDRESS...} for each peer.
 *
 * @param generation a host takes the ConfigMap's list only if this is higher than that of its own
 */
record PeerList(long generation, List<Peer> peers) {

  static final String FILE = "/etc/mainstay/wireguard-peers";
  static final PeerList EMPTY = new PeerList(0, List.of());

  private static final Pattern HEADER = Pattern.compile("generation ([0-9]{1,17})\\b");

  PeerList {
    peers = peers.stream().sorted(Comparator.comparing(Peer::name)).toList();
  }

  /** Leaves out invalid lines. */
  static PeerList parse(String text) {
    Matcher header = HEADER.matcher(text);
    return header.lookingAt()
        ? new PeerList(
            Long.parseLong(header.group(1)),
            text.lines().skip(1).flatMap(line -> Peer.parse(line).stream()).toList())
        : EMPTY;
  }

  /**
   * With the {@code verified} peers. They take their names, keys and addresses from other entries.
   */
  PeerList with(Collection<Peer> verified) {
    Map<String, Peer> entries = new HashMap<>();
    peers.forEach(peer -> entries.put(peer.name(), peer));
    Map<String, String> owners = new HashMap<>();
    for (Peer peer : verified) {
      entries.merge(peer.name(), peer, (listed, _) -> listed.covers(peer) ? listed : peer);
      owners.put(peer.key(), peer.name());
      peer.addresses().forEach(address -> owners.putIfAbsent(address, peer.name()));
    }
    // No node may take the address at which another one was verified.
    verified.forEach(peer -> owners.put(peer.addresses().getFirst(), peer.name()));
    List<Peer> all = new ArrayList<>();
    for (Peer peer : entries.values()) {
      Predicate<String> isOwn = text -> owners.getOrDefault(text, peer.name()).equals(peer.name());
      List<String> addresses = peer.addresses().stream().filter(isOwn).toList();
      if (isOwn.test(peer.key()) && !addresses.isEmpty()) {
        all.add(new Peer(peer.name(), peer.key(), addresses));
      }
    }
    return new PeerList(generation, all);
  }

  boolean lacksKeyOf(Peer peer) {
    return peers.stream().noneMatch(listed -> listed.key().equals(peer.key()));
  }

  /** Without the nodes that have left the cluster. */
  PeerList limitedTo(ClusterSpec spec) {
    return new PeerList(
        generation,
        peers.stream().filter(peer -> spec.node(new NodeName(peer.name())).isPresent()).toList());
  }

  /** The time makes the list of a rebuilt cluster newer than the one in its backup. */
  PeerList next(Instant now) {
    return new PeerList(Math.max(generation + 1, now.getEpochSecond()), peers);
  }

  String text() {
    return peers.stream()
        .map(peer -> peer.line() + "\n")
        .collect(Collectors.joining("", "generation " + generation + "\n", ""));
  }
}
