package dev.mainstay.features.servers;

import dev.mainstay.cluster.nodes.labels.MasterZones;
import dev.mainstay.features.servers.ServerPlan.Creation;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.model.provider.Placement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Where the servers are, and where the masters will be after a plan. */
public final class PlannedZones {
  private PlannedZones() {}

  /** The value of {@link Placement#KEY}. */
  static Map<String, Placement> placements(List<Server> servers) {
    Map<String, Placement> placements = new HashMap<>();
    for (Server server : servers) {
      Labels.key(server, Labels.HOST_KEY)
          .ifPresent(key ->
              placements.merge(
                  key,
                  new Placement(server.location(), server.providerId(), server.id()),
                  // A clone has the labels of its original, and a provider ID is immutable.
                  (_, _) -> new Placement("", "", "")));
    }
    return Map.copyOf(placements);
  }

  /**
   * A warning for each zone that the quorum depends on after all of {@code plan}. An order counts
   * with its first choice. If the file asks for one location, only a new master causes the warning.
   */
  public static List<Problem> warnings(ClusterSpec file, Inventory inventory, ServerPlan plan) {
    Map<NodeName, String> locations = new HashMap<>();
    plan.members()
        .forEach(member ->
            locations.put(
                member.name(), inventory.serverOf(member).map(Server::location).orElse("")));
    plan.replacements().forEach(replacement -> locations.remove(replacement.node()));
    List<Creation> creations = plan.additions().toList();
    for (Creation creation : creations) {
      Optional<String> begun = creation.begun().map(Server::location);
      locations.put(
          creation.name(), begun.orElseGet(() -> creation.offers().getFirst().location()));
    }
    if (MasterZones.asksForOneLocation(file)
        && creations.stream().noneMatch(creation -> creation.group().template().isMaster())) {
      return List.of();
    }

    Map<NodeName, Optional<String>> masters = new TreeMap<>();
    NodeGroups.listedNodes(file).stream()
        .filter(NodeSpec::isMaster)
        .forEach(master -> masters.put(master.name(), master.zone()));
    locations.forEach((name, location) ->
        NodeGroups.groupOf(file, name)
            .map(NodeGroup::template)
            .filter(NodeSpec::isMaster)
            .ifPresent(template ->
                masters.put(
                    name,
                    Optional.ofNullable(template.marks().labels().get(NodeMarks.ZONE))
                        .or(new Placement(location, "", "")::zone))));
    return MasterZones.problems(masters);
  }
}
