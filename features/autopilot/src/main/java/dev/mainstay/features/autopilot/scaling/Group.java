package dev.mainstay.features.autopilot.scaling;

import dev.mainstay.bundle.AddonCache;
import dev.mainstay.controller.api.Metadata;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.Labels;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.features.volumes.placement.Layout;
import dev.mainstay.features.volumes.placement.Requests;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.MachineSpec;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.model.provider.Placement;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * A scaled group as it is now, and the nodes that it could get.
 *
 * @param members its nodes in the applied configuration
 * @param shapes by the type of the server; a type that has had no node is missing
 */
record Group(
    ClusterSpec spec, NodeGroup limits, List<Member> members, Map<String, Memory.Shape> shapes) {
  /** A new node may need this long for its device plugins, and to lose its first taints. */
  static final Duration STARTUP = Duration.ofMinutes(10);

  /** Stand for the name and the zone of a node in the values of its labels. */
  private static final String NAME = "<name>";

  private static final String ZONE = "<zone>";

  /** A node of the group. Its Node or its server may be missing. */
  record Member(NodeName name, Optional<Node> node, Optional<Server> server) {
    Duration age(Instant now) {
      return node.map(
              one -> Duration.between(Instant.parse(one.metadata().creationTimestamp()), now))
          .orElse(Duration.ZERO);
    }

    /** Whether it counts toward the minimum of its group. */
    boolean isServing() {
      return node.filter(Node::isInService).isPresent()
          && server.filter(one -> !Labels.isLeaving(one) && !Labels.isJoining(one)).isPresent();
    }

    boolean isStarting(Instant now) {
      return node.isPresent() && age(now).compareTo(STARTUP) < 0;
    }
  }

  static Group of(
      ClusterSpec spec, NodeGroup limits, Snapshot seen, Inventory inventory, Instant now) {
    List<Member> members =
        spec.nodes().stream()
            .filter(node -> limits.has(node.name()))
            .map(node ->
                new Member(
                    node.name(),
                    seen.cluster().node(spec.kubernetesName(node).value()),
                    inventory.serverOf(node)))
            .toList();
    Group group = new Group(spec, limits, members, new HashMap<>());
    for (String type : group.machine().types()) {
      Optional<Memory.Shape> remembered =
          Optional.ofNullable(seen.memory().shapes().get(group.shapeKey(type)));
      members.stream()
          .filter(
              member -> member.server().filter(server -> server.type().equals(type)).isPresent())
          .filter(member -> member.node().filter(Node::isInService).isPresent())
          .filter(member -> remembered.isEmpty() || !member.isStarting(now))
          .findFirst()
          .map(member -> shapeOf(member.node().orElseThrow(), seen))
          .or(() -> remembered)
          .ifPresent(shape -> group.shapes.put(type, shape));
    }
    return group;
  }

  private static Memory.Shape shapeOf(Node node, Snapshot seen) {
    Map<String, String> labels = new TreeMap<>(node.metadata().labels());
    labels.keySet().removeAll(seen.labeledByHand().getOrDefault(node.name(), Set.of()));
    String zone = node.metadata().label(Node.ZONE);
    labels.replaceAll((key, value) ->
        value.equals(node.name())
            ? NAME
            : value.equals(zone) && NodeMarks.isTopology(key) ? ZONE : value);
    Requests allocatable = Requests.of(node.status().allocatable());
    for (Pod pod : seen.cluster().pods()) {
      if (pod.node().equals(node.name()) && pod.metadata().isOwnedBy("Node")) {
        allocatable = allocatable.minus(Requests.of(pod));
      }
    }
    return new Memory.Shape(labels, allocatable);
  }

  String name() {
    return limits.name();
  }

  MachineSpec machine() {
    return NodeGroups.machineOf(spec, limits);
  }

  /** Changes with the settings that decide the labels and the resources of a node. */
  String shapeKey(String type) {
    String settings =
        JsonMapper.shared()
            .writer(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .writeValueAsString(
                List.of(
                    limits.template().marks().labels(),
                    spec.settingsOf(limits.template()).kubelet(),
                    machine().image()));
    return name() + "/" + type + "/" + AddonCache.Key.digest(settings);
  }

  /** The node {@code name} on a new server. An unknown type has {@code assumed} resources. */
  Layout.Site imagine(NodeName name, String type, String location, Requests assumed) {
    Memory.Shape shape =
        shapes.getOrDefault(type, new Memory.Shape(Map.of("kubernetes.io/os", "linux"), assumed));
    String full = spec.kubernetesName(limits.node(name)).value();
    Map<String, String> own = limits.template().marks().labels();
    String zone = own.getOrDefault(Node.ZONE, new Placement(location, "", "").zone().orElse(""));
    Map<String, String> labels = new HashMap<>(shape.labels());
    labels.putAll(Map.of(LocalVolume.HOSTNAME, NAME, Node.ZONE, ZONE));
    labels.replaceAll((_, value) -> value.equals(NAME) ? full : value.equals(ZONE) ? zone : value);
    labels.putAll(own);
    List<Node.Taint> taints =
        limits.template().marks().taints().orElse(List.of()).stream().map(Group::taint).toList();
    return new Layout.Site(
        new Node(
            new Metadata(full, "", "", "", "", "", "", labels, Map.of(), List.of()),
            new Node.Spec(false, taints),
            new Node.Status(List.of(), new Node.Info(""), Map.of())),
        shape.allocatable());
  }

  private static Node.Taint taint(String text) {
    String[] parts = text.split("[=:]", -1);
    return new Node.Taint(parts[0], parts.length > 2 ? parts[1] : "", parts[parts.length - 1], "");
  }
}
