package dev.mainstay.controller.verdict;

import dev.mainstay.controller.host.Peer;
import dev.mainstay.controller.report.NodeReport.Contact;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What this master has received from the other nodes, by their short names.
 *
 * @param masters includes this one; it is only filled in while a probe fails
 * @param silent the nodes from which nothing arrives
 */
public record Sight(Map<String, Peer> peers, List<String> masters, Map<String, Silence> silent) {
  /** The result of a failed observation. Nothing is suspected. */
  public static final Sight NOTHING = new Sight(Map.of(), List.of(), Map.of());

  /** {@code since} is the uptime at the last packet. */
  public record Silence(Contact contact, long since) {}

  public Optional<Silence> suspicion(String node) {
    return Optional.ofNullable(silent.get(node))
        .filter(silence -> silence.contact() == Contact.SUSPECTED);
  }

  public Contact contact(String node) {
    Silence silence = silent.get(node);
    Peer peer = peers.get(node);
    return silence != null
        ? silence.contact()
        : peer == null || peer.isUp() ? Contact.KUBELET : Contact.PACKETS;
  }

  /** The size of the cluster. */
  public int nodes() {
    return peers.size() + 1;
  }
}
