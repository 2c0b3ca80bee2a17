package dev.mainstay.features.volumes.placement;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.nodes.data.Pods;
import dev.mainstay.controller.api.AnyObject;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Metadata;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.NodeSelector;
import dev.mainstay.controller.api.PersistentVolume;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.features.volumes.ClusterVolumes;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * One observation of what the scheduler knows. It predicts where the pods of claims can run. Pure.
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
  /** The requests for the nodes, the pods and the namespaces. */
  public static final List<ApiRequest> LISTS =
      List.of(
          ApiRequest.get(ApiKind.NODE.path("")),
          ApiRequest.get(ApiKind.POD.path(""))
              .with("fieldSelector", "status.phase!=Succeeded,status.phase!=Failed"),
          ApiRequest.listMetadata("/api/v1/namespaces"));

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
    List<List<JsonNode>> lists = api.itemsOfEach(LISTS);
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
    return moved.isEmpty() ? pod.node() : moved.getOrDefault(pod.qualifiedName(), pod.node());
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
    Layout layout = layout(pod -> !moving.contains(pod));
    // A terminating pod may already have its successor.
    for (Pod pod :
        moving.stream()
            .filter(one -> !one.isTerminating() || moving.stream().allMatch(Pod::isTerminating))
            .toList()) {
      Map<ClaimName, NodeSelector> others = new HashMap<>(boundVolumes(pod));
      claims.forEach(others::remove);
      Optional<String> why =
          fixed.contains(pod.qualifiedName())
              ? Optional.of("has a fixed nodeName")
              : layout.filterFor(pod, others).apply(Layout.Site.of(node));
      if (why.isPresent()) {
        return Optional.of("the pod " + pod.qualifiedName() + " " + why.get());
      }
      layout.place(pod, name);
    }
    return Optional.empty();
  }

  /** Whether a pod without tolerations may run on the Node {@code name}. */
  boolean isUntainted(String name) {
    return node(name).flatMap(node -> Layout.untolerated(List.of(), node)).isEmpty();
  }

  /** All nodes, with those of their pods that are {@code included}. */
  public Layout layout(Predicate<Pod> included) {
    Layout layout = new Layout(nodes, namespaces);
    pods.stream().filter(included).forEach(pod -> layout.place(pod, nodeOf(pod)));
    return layout;
  }

  /** The nodes on which each bound claim of {@code pod} is available. */
  public Map<ClaimName, NodeSelector> boundVolumes(Pod pod) {
    Map<ClaimName, NodeSelector> all = new LinkedHashMap<>();
    for (ClaimName claim : ClaimName.usedBy(pod)) {
      volumes
          .object(Fields.text(volumes.claim(claim), "/spec/volumeName"))
          .ifPresent(
              volume -> all.put(claim, GoJson.read(volume, PersistentVolume.class).affinity()));
    }
    return all;
  }
}
