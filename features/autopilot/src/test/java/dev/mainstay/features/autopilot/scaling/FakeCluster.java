package dev.mainstay.features.autopilot.scaling;

import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.controller.api.DisruptionBudget;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.Member;
import dev.mainstay.features.servers.Prices;
import dev.mainstay.features.servers.providers.LoadBalancer;
import dev.mainstay.features.servers.providers.Offer;
import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.placement.Scheduling;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.model.provider.NodeGroups;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Mutable: the objects and the servers of a cluster with scaled groups. It has no scheduler. */
final class FakeCluster implements Load {
  static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

  final List<Node> nodes = new ArrayList<>();
  final List<Pod> pods = new ArrayList<>();
  final List<Pod> daemons = new ArrayList<>();
  final List<DisruptionBudget> budgets = new ArrayList<>();
  final List<JsonNode> claims = new ArrayList<>();
  final List<JsonNode> classes = new ArrayList<>();
  final List<Server> servers = new ArrayList<>();
  final Map<String, List<String>> data = new HashMap<>();
  final Set<String> soldOut = new HashSet<>();
  final Scaler scaler = new Scaler();
  ClusterSpec spec;
  Logbook logbook = Logbook.NONE;
  Memory memory = Memory.NONE;
  Instant now = START;
  boolean isBilledHourly;
  String doubt = "";
  Optional<LoadBalancer> balancer = Optional.empty();

  FakeCluster(String provider, String workers) {
    this(provider, workers, "autopilot: {scale: {}}");
  }

  FakeCluster(String provider, String workers, String keys) {
    ClusterFile.Decoded decoded =
        ClusterFile.decode(
            """
            name: demo
            kubernetes: 1.36.3
            provider: {id: i, command: /p, machine: {type: [small, large], locations: [a, b], image: i}%s}
            masters: {m1: 192.0.2.1}
            workers: {%s}
            %s
            """
                .formatted(provider, workers, keys),
            Path.of("/cluster.yaml"),
            Path.of("/"));
    spec =
        NodeGroups.withMembers(
            decoded.spec().orElseThrow(() -> new AssertionError(decoded.problems())), List.of());
  }

  static JsonNode yaml(String text) {
    return Manifests.documents(text).getFirst();
  }

  /** A pod of the ReplicaSet {@code workload}. Without a node, it is unschedulable. */
  Pod pod(String workload, String name, String node, String spec) {
    return GoJson.read(podObject(workload, name, node, spec), Pod.class);
  }

  ObjectNode podObject(String workload, String name, String node, String spec) {
    ObjectNode pod =
        yaml("""
        metadata: {namespace: shop, name: %s, uid: %s, labels: {app: %s}, ownerReferences: [{kind: ReplicaSet, name: %s, controller: true}]}
        spec: {%s}
        """
                .formatted(name, name, workload, workload, spec))
            .asObject();
    if (node.isEmpty()) {
      pod.withObject("/status")
          .putArray("conditions")
          .addObject()
          .put("type", "PodScheduled")
          .put("reason", "Unschedulable")
          .put("lastTransitionTime", now.toString());
    } else {
      pod.withObject("/spec").put("nodeName", node + ".demo.internal");
    }
    return pod;
  }

  static String cpu(String amount) {
    return "containers: [{resources: {requests: {cpu: '%s'}}}]".formatted(amount);
  }

  void add(String workload, int count, String node, String podSpec) {
    for (int i = 0; i < count; i++) {
      pods.add(pod(workload, workload + "-" + pods.size(), node, podSpec));
    }
  }

  Server order(String name, String type, String location, String... labels) {
    Map<String, String> all =
        new HashMap<>(
            Map.of(
                Provider.ID,
                "i",
                "mainstay-node",
                name,
                "mainstay-host-key",
                "k" + servers.size() + name));
    Stream.of(labels).forEach(label -> all.put(label, "true"));
    Server server =
        new Server(
            name,
            name,
            all,
            type,
            location,
            "10.0.%d.%d".formatted(servers.size() / 200, servers.size() % 200 + 1),
            "",
            "running",
            "");
    servers.add(server);
    return server;
  }

  /** A small node has two cores, and a large one eight. */
  void join(String name, String type, String location, String... labels) {
    NodeSpec member = Member.of(order(name, type, location, labels)).in(spec);
    spec = spec.withNodes(Stream.concat(spec.nodes().stream(), Stream.of(member)).toList());
    spec = spec.with(NodeGroups.KEY, NodeGroups.joined(spec));
    ObjectNode node =
        yaml("""
        metadata: {name: %1$s.demo.internal, creationTimestamp: '%2$s', labels: {kubernetes.io/hostname: %1$s.demo.internal, topology.kubernetes.io/zone: %3$s}}
        status: {allocatable: {pods: '110', cpu: '%4$d', memory: 4Gi}, conditions: [{type: Ready, status: 'True', lastTransitionTime: '%2$s'}]}
        """
                .formatted(name, now, location, type.equals("small") ? 2 : 8))
            .asObject();
    member.marks().labels().forEach(node.withObject("/metadata/labels")::put);
    for (String taint : member.marks().taints().orElse(List.of())) {
      node.withArray("/spec/taints")
          .addObject()
          .put("key", taint.split(":", -1)[0])
          .put("effect", "NoSchedule");
    }
    nodes.add(GoJson.read(node, Node.class));
  }

  /** Changes a field of the Node {@code name}. */
  void edit(String name, Consumer<ObjectNode> change) {
    nodes.replaceAll(node -> {
      ObjectNode tree = JsonMapper.shared().valueToTree(node);
      if (node.name().startsWith(name + ".")) {
        change.accept(tree);
      }
      return GoJson.read(tree, Node.class);
    });
  }

  /** Removes a node as autopilot does, but without evicting its pods. */
  void remove(String name) throws InterruptedException {
    assess().unneeded().stream()
        .filter(node -> node.name().value().equals(name))
        .forEach(node -> memory = node.memory());
    spec =
        spec.withNodes(
            spec.nodes().stream().filter(node -> !node.name().value().equals(name)).toList());
    nodes.removeIf(node -> node.name().startsWith(name + "."));
    servers.removeIf(server -> server.name().equals(name));
  }

  /** Lets each group have had a node of each of {@code types}. */
  FakeCluster knowing(String... types) throws InterruptedException {
    for (NodeGroup group : NodeGroups.scaled(spec)) {
      for (int i = 0; i < types.length; i++) {
        join(group.name() + (i + 1), types[i], "a");
        remove(group.name() + (i + 1));
      }
    }
    return this;
  }

  void record(List<Change> changes, Optional<String> failure) {
    logbook = logbook.scaled(changes, failure, now).numbered(logbook.sequence() + 1);
  }

  void pass(Duration time) {
    now = now.plus(time);
  }

  Assessment assess() throws InterruptedException {
    return Assessment.of(spec, logbook, this, now);
  }

  Scaler.Needs needs() throws InterruptedException {
    return scaler.next(spec, logbook, this, now);
  }

  /** The first removal within {@code limit}. */
  List<Change> awaitRemoval(Duration limit) throws InterruptedException {
    Instant end = now.plus(limit);
    while (needs().removal().isEmpty() && now.isBefore(end)) {
      pass(Duration.ofSeconds(10));
    }
    return needs().removal();
  }

  String explanation() throws InterruptedException {
    return assess().explain(Duration.ofMinutes(10)).stream()
        .map(one -> one.where() + " " + one.what())
        .collect(Collectors.joining("\n"));
  }

  @Override
  public Set<String> unschedulable() {
    return snapshot().unschedulable().stream().map(Pod::qualifiedName).collect(Collectors.toSet());
  }

  @Override
  public Snapshot snapshot() {
    ClusterVolumes volumes = ClusterVolumes.of(List.of(), claims, classes, List.of(), List.of());
    return new Snapshot(
        new Scheduling(nodes, pods, List.of(), volumes, Set.of(), Map.of()),
        daemons,
        budgets,
        Map.of(),
        memory);
  }

  @Override
  public Inventory inventory() {
    return new Inventory(
            "i",
            true,
            Inventory.State.RUNNING,
            servers.stream()
                .map(Member::of)
                .filter(member -> spec.node(member.name()).isPresent())
                .toList(),
            spec.get(NodeGroups.KEY).lastNumbers(),
            servers,
            Set.of(),
            doubt)
        .withBalancer(balancer);
  }

  @Override
  public Prices prices() {
    List<Offer> offers = new ArrayList<>();
    for (String type : List.of("small", "large")) {
      for (String location : List.of("a", "b")) {
        BigDecimal price = BigDecimal.valueOf(type.equals("small") ? 5 : 20);
        offers.add(
            new Offer(
                type,
                location,
                Optional.of(price),
                "EUR",
                !soldOut.contains(type) && !soldOut.contains(location),
                true));
      }
    }
    return new Prices(offers);
  }

  @Override
  public boolean isBilledHourly() {
    return isBilledHourly;
  }

  @Override
  public List<String> dataOn(KubernetesName node) {
    return data.getOrDefault(node.value().replaceFirst("[.].*", ""), List.of());
  }
}
