package dev.mainstay.ssh;

import dev.mainstay.model.Address;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import java.util.List;
import java.util.Map;

/**
 * The result of {@link Hosts#findKeys}. Each node is in exactly one of the maps.
 *
 * @param addresses where a host proved that it has the node's pinned key; may be an empty list
 * @param failed why the search for a node could not run
 */
public record KeyMatches(Map<NodeName, List<Address>> addresses, Map<NodeName, Failure> failed) {
  public KeyMatches {
    addresses = Map.copyOf(addresses);
    failed = Map.copyOf(failed);
  }
}
