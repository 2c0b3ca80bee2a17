package dev.mainstay.features.volumes.placement;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.nodes.data.Pods;
import dev.mainstay.controller.api.Affinity;
import dev.mainstay.controller.api.AnyObject;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Metadata;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.PersistentVolume;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.features.volumes.ClusterVolumes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Predicts whether the scheduler would put pods on a node. It knows the filters of the default
 * scheduler, except for device claims and the limits of CSI drivers. Pure.
 *
 * @param pods those that have not exited
 * @param fixed the names of the pods whose specification names their node
 * @param moved the assumed node of some pods, by their name
 */
public record Scheduling(
    List<Node> nodes,
    List<Pod> pods,
    List<Metadata> namespaces,
    ClusterVolumes volumes,
    Set<String> fixed,
    Map<String, String> moved) {
  public Scheduling(
      List<JsonNode> nodes,
      List<JsonNode> pods,
      List<JsonNode> namespaces,
      ClusterVolumes volumes) {
    this(
        GoJson.each(nodes, Node.class),
        GoJson.each(pods, Pod.class),
        namespaces.stream().map(AnyObject::metadata).toList(),
        volumes,
        pods.stream()
            .filter(Scheduling::namesItsNode)
            .map(Fields::qualifiedName)
            .collect(Collectors.toSet()),
        Map.of());
  }

  public static Scheduling query(ApiLists api, ClusterVolumes volumes) {
    List<List<JsonNode>> lists =
        api.itemsOfEach(
            List.of(
                ApiRequest.get(ApiKind.NODE.path("")),
                ApiRequest.get(ApiKind.POD.path(""))
                    .with("fieldSelector", "status.phase!=Succeeded,status.phase!=Failed"),
                ApiRequest.listMetadata("/api/v1/namespaces")));
    return new Scheduling(lists.get(0), lists.get(1), lists.get(2), volumes);
  }

  /** A binding by the scheduler leaves no entry in the managed fields. */
  private static boolean namesItsNode(JsonNode pod) {
    return pod.at("/metadata/managedFields")
        .valueStream()
        .anyMatch(entry -> entry.at("/fieldsV1/f:spec").has("f:nodeName"));
  }

  public Optional<Node> node(String name) {
    return nodes.stream().filter(node -> node.name().equals(name)).findFirst();
  }

  private String nodeOf(Pod pod) {
    return moved.getOrDefault(pod.qualifiedName(), pod.node());
  }

  /** The same after the pods of {@code claims} have moved to {@code node}. */
  Scheduling after(List<ClaimName> claims, String node) {
    Map<String, String> all = new HashMap<>(moved);
    Pods.using(claims, pods).forEach(pod -> all.put(pod.qualifiedName(), node));
    return new Scheduling(nodes, pods, namespaces, volumes, fixed, all);
  }

  /** Why the pods of {@code claims} could not run on the Node {@code name}, as a clause. */
  public Optional<String> objection(List<ClaimName> claims, String name) {
    Node node = node(name).filter(Node::isInService).orElse(null);
    if (node == null || node.spec().unschedulable()) {
      return Optional.of(node == null ? "the node is not Ready" : "the node is cordoned");
    }
    if (!node.metadata().label(LocalVolume.HOSTNAME).equals(name)) {
      return Optional.of("the node's label " + LocalVolume.HOSTNAME + " differs from its name");
    }
    List<Pod> moving = Pods.using(claims, pods);
    List<Pod> placed =
        pods.stream()
            .filter(pod -> !moving.contains(pod) && !nodeOf(pod).isEmpty())
            .collect(Collectors.toCollection(ArrayList::new));
    Map<String, String> afterwards = after(claims, name).moved();
    // A terminating pod may already have its successor.
    for (Pod pod :
        moving.stream()
            .filter(one -> !one.isTerminating() || moving.stream().allMatch(Pod::isTerminating))
            .toList()) {
      Scheduling others = new Scheduling(nodes, placed, namespaces, volumes, fixed, afterwards);
      Optional<String> why =
          others
              .ofNode(pod, node)
              .or(() -> others.ofVolumes(pod, node, claims))
              .or(() -> others.ofPods(pod, node));
      if (why.isPresent()) {
        return Optional.of("the pod " + pod.qualifiedName() + " " + why.get());
      }
      placed.add(pod);
    }
    return Optional.empty();
  }

  /** Whether a pod without tolerations may run on the Node {@code name}. */
  boolean isUntainted(String name) {
    return node(name).flatMap(node -> untolerated(List.of(), node)).isEmpty();
  }

  private Optional<String> ofNode(Pod pod, Node node) {
    if (fixed.contains(pod.qualifiedName())) {
      return Optional.of("has a fixed nodeName");
    }
    if (!selects(pod, node)) {
      return Optional.of("has a node selector or a node affinity that excludes the node");
    }
    List<Pod> neighbors = pods.stream().filter(other -> nodeOf(other).equals(node.name())).toList();
    return untolerated(pod.spec().tolerations(), node)
        .map("does not tolerate the taint "::concat)
        .or(() ->
            Requests.missing(pod, node, neighbors)
                .map(resource -> "requests more " + resource + " than the node has left"))
        .or(() ->
            hostPorts(pod)
                .filter(port ->
                    neighbors.stream().flatMap(Scheduling::hostPorts).anyMatch(port::equals))
                .findFirst()
                .map(port -> "needs the host port " + port + ", which is in use"));
  }

  private static boolean selects(Pod pod, Node node) {
    return node.metadata().hasLabels(pod.spec().nodeSelector())
        && pod.spec().affinity().nodeAffinity().required().selects(node);
  }

  private static Optional<String> untolerated(List<Pod.Toleration> tolerations, Node node) {
    return node.spec().taints().stream()
        .filter(taint ->
            !taint.effect().equals("PreferNoSchedule")
                && tolerations.stream().noneMatch(toleration -> toleration.tolerates(taint)))
        .map(Node.Taint::key)
        .findFirst();
  }

  private static Stream<String> hostPorts(Pod pod) {
    return pod.spec().containers().stream()
        .flatMap(container -> container.ports().stream())
        .filter(port -> port.hostPort() != 0)
        .map(port ->
            port.hostPort()
                + "/"
                + port.protocol()
                + (port.hostIp().isEmpty() ? "" : " on " + port.hostIp()));
  }

  private Optional<String> ofVolumes(Pod pod, Node node, List<ClaimName> moving) {
    return ClaimName.usedBy(pod).stream()
        .filter(claim -> !moving.contains(claim))
        .filter(claim ->
            volumes
                .object(Fields.text(volumes.claim(claim), "/spec/volumeName"))
                .filter(
                    volume -> !GoJson.read(volume, PersistentVolume.class).affinity().selects(node))
                .isPresent())
        .findFirst()
        .map(claim -> "also uses " + claim + ", which is not available on the node");
  }

  private Optional<String> ofPods(Pod pod, Node node) {
    for (Pod other : pods) {
      if (repels(pod, other, node, other) || repels(other, pod, node, other)) {
        return Optional.of("has an anti-affinity with " + other.qualifiedName());
      }
    }
    for (Affinity.Term term : pod.spec().affinity().podAffinity().required()) {
      List<Pod> partners = pods.stream().filter(other -> matches(term, pod, other)).toList();
      if (partners.isEmpty()
          ? !matches(term, pod, pod)
          : partners.stream().noneMatch(other -> isNear(term, node, other))) {
        return Optional.of("has an affinity to pods that run elsewhere");
      }
    }
    return pod.spec().topologySpreadConstraints().stream()
        .filter(rule ->
            rule.whenUnsatisfiable().equals("DoNotSchedule") && isTooSkewed(rule, pod, node))
        .findFirst()
        .map(rule -> "would violate its topology spread constraint for " + rule.topologyKey());
  }

  /**
   * Whether {@code owner} must not be near {@code subject}. The one that is not {@code placed}
   * would be on {@code node}.
   */
  private boolean repels(Pod owner, Pod subject, Node node, Pod placed) {
    return owner.spec().affinity().podAntiAffinity().required().stream()
        .anyMatch(term -> matches(term, owner, subject) && isNear(term, node, placed));
  }

  private boolean matches(Affinity.Term term, Pod owner, Pod subject) {
    String namespace = subject.metadata().namespace();
    boolean isInScope =
        (term.namespaces().isEmpty() && term.namespaceSelector().isEmpty())
            ? namespace.equals(owner.metadata().namespace())
            : term.namespaces().contains(namespace)
                || namespaces.stream()
                    .anyMatch(one ->
                        one.name().equals(namespace)
                            && term.namespaceSelector()
                                .filter(selector -> selector.selects(one))
                                .isPresent());
    return isInScope
        && term.labelSelector()
            .filter(selector -> selector.selects(subject.metadata()))
            .isPresent();
  }

  private boolean isNear(Affinity.Term term, Node node, Pod placed) {
    Optional<String> domain = domain(term, node);
    return domain.isPresent()
        && node(nodeOf(placed)).flatMap(other -> domain(term, other)).equals(domain);
  }

  private static Optional<String> domain(Affinity.Term term, Node node) {
    return Optional.ofNullable(node.metadata().labels().get(term.topologyKey()));
  }

  private boolean isTooSkewed(Affinity.Term rule, Pod pod, Node node) {
    Map<String, String> domains = new HashMap<>();
    nodes.stream()
        .filter(one -> rule.nodeAffinityPolicy().equals("Ignore") || selects(pod, one))
        .filter(one ->
            !rule.nodeTaintsPolicy().equals("Honor")
                || untolerated(pod.spec().tolerations(), one).isEmpty())
        .forEach(one -> domain(rule, one).ifPresent(domain -> domains.put(one.name(), domain)));
    Map<String, Integer> counts = new HashMap<>();
    domains.values().forEach(domain -> counts.put(domain, 0));
    pods.stream()
        .filter(other -> matches(rule, pod, other) && !other.isTerminating())
        .flatMap(other -> Stream.ofNullable(domains.get(nodeOf(other))))
        .forEach(domain -> counts.merge(domain, 1, Integer::sum));
    Integer here = domain(rule, node).map(counts::get).orElse(null);
    if (here == null) {
      return true;
    }
    int fewest = counts.size() < rule.minDomains() ? 0 : Collections.min(counts.values());
    return here + (matches(rule, pod, pod) ? 1 : 0) - fewest > rule.maxSkew();
  }
}
