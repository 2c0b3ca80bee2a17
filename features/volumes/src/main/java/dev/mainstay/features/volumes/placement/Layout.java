package dev.mainstay.features.volumes.placement;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.controller.api.Affinity;
import dev.mainstay.controller.api.Metadata;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.NodeSelector;
import dev.mainstay.controller.api.Pod;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Mutable: nodes and the pods on them. It predicts the filters of the default scheduler, except for
 * device claims, storage capacity and the limits of CSI drivers.
 */
public final class Layout {
  private static final Object ANY = "";

  private final Map<String, Occupied> nodes = new LinkedHashMap<>();
  private final Map<String, Metadata> namespaces = new HashMap<>();
  private final Map<Pod, Requests> requests;

  /** The pods by each of their labels, and all of them under {@link #ANY}. */
  private final Map<Object, List<Placed>> byLabel = new HashMap<>();

  /** The pods with an anti-affinity, by a label that each of its terms requires. */
  private final Map<Object, List<Placed>> byRepelledLabel = new HashMap<>();

  /** A node, which may not exist yet, and what it has for pods. */
  public record Site(Node node, Requests allocatable) {
    public static Site of(Node node) {
      return new Site(node, Requests.of(node.status().allocatable()));
    }

    public String name() {
      return node.name();
    }
  }

  /** A pod on a node. */
  record Placed(Pod pod, Occupied on) {
    Node node() {
      return on.site.node();
    }
  }

  /** Mutable: one node with its pods. */
  private static final class Occupied {
    final Site site;
    final List<Pod> pods = new ArrayList<>();

    final List<Pod.Port> ports = new ArrayList<>();
    Requests used = Requests.NONE;

    Occupied(Site site) {
      this.site = site;
    }
  }

  private Layout(Map<Pod, Requests> requests) {
    this.requests = requests;
  }

  /** A layout that changes independently of this one. */
  public Layout copy() {
    Layout copy = new Layout(requests);
    copy.namespaces.putAll(namespaces);
    nodes.values().forEach(one -> copy.reset(one.site, one.pods));
    return copy;
  }

  public Layout(List<Node> nodes, List<Metadata> namespaces) {
    this(new IdentityHashMap<>());

    nodes.forEach(node -> add(Site.of(node)));
    namespaces.forEach(namespace -> this.namespaces.put(namespace.name(), namespace));
  }

  public void add(Site site) {
    nodes.put(site.name(), new Occupied(site));
  }

  /** Removes a node together with its pods. */
  public void remove(String node) {
    nodes.remove(node);
  }

  /** A pod on an unknown node is ignored. */
  public void place(Pod pod, String node) {
    Occupied target = nodes.get(node);
    if (target != null) {
      target.pods.add(pod);
      target.used = target.used.plus(requests(pod));
      target.ports.addAll(hostPorts(pod));
      Placed placed = new Placed(pod, target);
      labels(pod)
          .forEach(label -> byLabel.computeIfAbsent(label, _ -> new ArrayList<>()).add(placed));
      for (Affinity.Term term : pod.spec().affinity().podAntiAffinity().required()) {
        byRepelledLabel.computeIfAbsent(requiredLabel(term), _ -> new ArrayList<>()).add(placed);
      }
    }
  }

  private static Stream<Object> labels(Pod pod) {
    return Stream.concat(Stream.of(ANY), pod.metadata().labels().entrySet().stream());
  }

  /** One label that every pod has which {@code term} selects. */
  private static Object requiredLabel(Affinity.Term term) {
    return term.labelSelector().stream()
        .<Object>flatMap(selector ->
            Stream.concat(
                selector.matchLabels().entrySet().stream(),
                selector.matchExpressions().stream()
                    .filter(rule -> rule.operator().equals("In") && rule.values().size() == 1)
                    .map(rule -> Map.entry(rule.key(), rule.values().getFirst()))))
        .findFirst()
        .orElse(ANY);
  }

  /** At least the pods that {@code term} selects. */
  Stream<Placed> candidates(Affinity.Term term) {
    return current(byLabel, requiredLabel(term));
  }

  /** At least the pods whose anti-affinity selects {@code pod}. */
  Stream<Placed> mayRepel(Pod pod) {
    return labels(pod).flatMap(label -> current(byRepelledLabel, label));
  }

  /** The indexes keep the pods of a node that was removed or reset. */
  private Stream<Placed> current(Map<Object, List<Placed>> index, Object label) {
    return index.getOrDefault(label, List.of()).stream()
        .filter(placed -> placed.on.equals(nodes.get(placed.on.site.name())));
  }

  Stream<Node> nodes() {
    return nodes.values().stream().map(one -> one.site.node());
  }

  Optional<Metadata> namespace(String name) {
    return Optional.ofNullable(namespaces.get(name));
  }

  /** Puts {@code site} in the place of the node of its name, with only these {@code pods}. */
  public void reset(Site site, List<Pod> pods) {
    add(site);
    pods.forEach(pod -> place(pod, site.name()));
  }

  public List<Pod> podsOn(String node) {
    return List.copyOf(occupied(node).pods);
  }

  /**
   * The scheduler prefers the node for which this is lowest: the used parts of its cores and its
   * memory.
   */
  public double loadWith(Pod pod, Site site) {
    Requests used = occupied(site.name()).used;
    Requests added = requests(pod);
    double load = 0;
    for (String resource : List.of("cpu", "memory")) {
      load +=
          (used.get(resource) + added.get(resource))
              / (double) Math.max(1, site.allocatable().get(resource));
    }
    return load;
  }

  private Occupied occupied(String node) {
    return Objects.requireNonNull(nodes.get(node));
  }

  /** The nodes that are Ready, and not cordoned. */
  public List<Site> schedulable() {
    return nodes.values().stream()
        .map(one -> one.site)
        .filter(site -> site.node().isInService() && !site.node().spec().unschedulable())
        .toList();
  }

  public Requests requests(Pod pod) {
    return requests.computeIfAbsent(pod, Requests::of);
  }

  /**
   * Why {@code pod} could not run on a site, as a clause. The site takes the place of the node of
   * its name. The result must not be used after the layout has changed.
   *
   * @param volumes the nodes on which each of its claims is available
   */
  public Function<Site, Optional<String>> filterFor(Pod pod, Map<ClaimName, NodeSelector> volumes) {
    Requests needed = requests(pod);
    List<Pod.Port> ports = hostPorts(pod);
    PodTopology topology = new PodTopology(pod, this);
    Function<String, String> lacks =
        resource -> "requests more " + resource + " than the node has left";
    return site -> {
      Occupied target = occupied(site.name());
      Optional<String> why = objection(pod, site.node());
      if (why.isEmpty()) {
        why = needed.missing(target.used, site.allocatable()).map(lacks);
      }
      if (why.isPresent()) {
        return why;
      }
      return takenPort(ports, target.ports)
          .or(() ->
              volumes.entrySet().stream()
                  .filter(claim -> !claim.getValue().selects(site.node()))
                  .findFirst()
                  .map(claim ->
                      "also uses " + claim.getKey() + ", which is not available on the node"))
          .or(() -> topology.objection(site.node()));
    };
  }

  /** Why the labels or the taints of {@code node} exclude {@code pod}. */
  public static Optional<String> objection(Pod pod, Node node) {
    return selects(pod, node)
        ? untolerated(pod.spec().tolerations(), node).map("does not tolerate the taint "::concat)
        : Optional.of("has a node selector or a node affinity that excludes the node");
  }

  static boolean selects(Pod pod, Node node) {
    return (pod.spec().nodeSelector().isEmpty()
            || node.metadata().hasLabels(pod.spec().nodeSelector()))
        && pod.spec().affinity().nodeAffinity().required().selects(node);
  }

  static Optional<String> untolerated(List<Pod.Toleration> tolerations, Node node) {
    for (Node.Taint taint : node.spec().taints()) {
      if (!taint.effect().equals("PreferNoSchedule")
          && tolerations.stream().noneMatch(toleration -> toleration.tolerates(taint))) {
        return Optional.of(taint.key());
      }
    }
    return Optional.empty();
  }

  private static List<Pod.Port> hostPorts(Pod pod) {
    return Stream.concat(
            pod.spec().containers().stream(),
            pod.spec().initContainers().stream().filter(one -> !one.restartPolicy().isEmpty()))
        .flatMap(container -> container.ports().stream())
        .filter(port -> port.hostPort() != 0)
        .toList();
  }

  private static Optional<String> takenPort(List<Pod.Port> needed, List<Pod.Port> used) {
    for (Pod.Port port : needed) {
      if (used.stream().anyMatch(other -> collide(port, other))) {
        return Optional.of(
            "needs the host port %d/%s, which is in use"
                .formatted(port.hostPort(), port.protocol()));
      }
    }
    return Optional.empty();
  }

  private static boolean collide(Pod.Port one, Pod.Port other) {
    return one.hostPort() == other.hostPort()
        && one.protocol().equals(other.protocol())
        && (one.hostIp().equals(other.hostIp())
            || Stream.of(one.hostIp(), other.hostIp()).anyMatch(List.of("", "0.0.0.0")::contains));
  }
}
