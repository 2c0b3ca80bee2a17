package dev.mainstay.cluster.servers.removal;

import dev.mainstay.cluster.nodes.data.FindNodeData;
import dev.mainstay.cluster.providers.Provider;
import dev.mainstay.cluster.providers.Server;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.servers.Departure;
import dev.mainstay.cluster.servers.Labels;
import dev.mainstay.cluster.servers.ServerError;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * Finds what is lost with a server: the data of its node, and the disks that a user has added.
 *
 * @param masters those that may be queried; empty if the cluster does not run
 */
public record ServerData(
    Provider provider, ClusterSpec spec, RemoteScripts remote, List<NodeSpec> masters) {
  /**
   * A phrase for each such data, by the ID of the server.
   *
   * @throws Failure.Failed if no master responds
   */
  public Map<String, List<String>> on(List<Server> servers) throws InterruptedException {
    FindNodeData nodes = new FindNodeData(remote, masters);
    Iterator<List<String>> disks = FanOut.map(servers, this::addedDisks).iterator();
    Map<String, List<String>> data = new HashMap<>();
    for (Server server : servers) {
      List<String> phrases = new ArrayList<>();
      if (!masters.isEmpty() && !Labels.isUnfinished(server)) {
        phrases.addAll(
            nodes.on(
                new KubernetesName(Labels.node(server) + spec.nodeNames().suffix(spec.domain()))));
      }
      phrases.addAll(disks.next());
      data.put(server.id(), phrases);
    }
    return data;
  }

  /** A server on a dead host cannot be inspected, but its node must still be replaceable. */
  private List<String> addedDisks(Server server) throws InterruptedException {
    try {
      return provider.addedDisks(server);
    } catch (Failure _) {
      return List.of("possibly added disks, which the provider could not list");
    }
  }

  /** Refuses if the server now has data that its plan did not name. */
  public void refuseUnannounced(Departure departure) throws InterruptedException {
    Server server = departure.server().orElseThrow();
    List<String> added = new ArrayList<>(on(List.of(server)).getOrDefault(server.id(), List.of()));
    // Less evidence is left after a drain, so the same volume can become a possible one.
    departure
        .removal()
        .data()
        .forEach(known -> added.removeAll(List.of(known, "possibly " + known)));
    if (!added.isEmpty()) {
      throw new Failure.Refused(
          ServerError.SERVER_IN_USE,
          departure.node().value(),
          "the server was kept, because it has data that the plan did not name: "
              + String.join(", ", added),
          "Run the same command again to see the current plan.");
    }
  }
}
