package dev.mainstay.features.servers;

import dev.mainstay.features.servers.providers.Server;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * Whose servers a command sees: those with this ID in their labels. They may be changed or deleted
 * only if the ID is proven, because two cluster files can have the same name and SSH key.
 *
 * @param id empty if nothing has been created yet
 */
record Ownership(String id, boolean isProven) {
  /**
   * The first of these that exists:
   *
   * <pre>
   * 1. The key provider.id.                                                (proven)
   * 2. The ID that this directory has proven, as by creating the servers.  (proven)
   * 3. The only ID that the provider has for the cluster's name.           (a guess)
   * 4. The previous guess, if the provider lists nothing.                  (a guess)
   * </pre>
   *
   * @param listed the IDs that the provider has for the cluster's name
   */
  static Ownership of(String given, Inventory remembered, Set<String> listed) {
    // A first run may have created nothing, because another one was faster.
    boolean isAbandoned =
        remembered.members().isEmpty() && !listed.isEmpty() && !listed.contains(remembered.id());
    if (!given.isEmpty()) {
      return new Ownership(given, true);
    }
    if (remembered.isProven() && !isAbandoned) {
      return new Ownership(remembered.id(), true);
    }
    if (listed.size() == 1) {
      return new Ownership(listed.iterator().next(), false);
    }
    return new Ownership(
        listed.isEmpty() && !remembered.members().isEmpty() ? remembered.id() : "", false);
  }

  /**
   * The address of a master in the cluster file also proves which cluster is meant. A cluster that
   * gets its first provider uses its own ID.
   *
   * @param stored the ID in that master's stored configuration; may be empty
   */
  Ownership byListedMaster(String stored, String clusterId) {
    return new Ownership(!stored.isEmpty() ? stored : isProven ? id : clusterId, true);
  }

  List<Server> among(List<Server> listing) {
    return listing.stream()
        .filter(server -> Labels.belongsTo(server, id))
        .sorted(Comparator.comparing(Server::name).thenComparing(Server::id))
        .toList();
  }
}
