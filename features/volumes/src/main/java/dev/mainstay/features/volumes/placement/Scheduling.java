package dev.mainstay.features.volumes.placement;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.api.Selectors;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.nodes.data.Pods;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.features.volumes.ClusterVolumes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Predicts whether the scheduler would put pods on a node. It knows the filters of the default
 * scheduler, except for device claims and the limits of CSI drivers. Pure.
 *
 * @param pods those that have not exited
 */
public record Scheduling(
    List<JsonNode> nodes, List<JsonNode> pods, List<JsonNode> namespaces, ClusterVolumes volumes) {
  private static final String REQUIRED = "/requiredDuringSchedulingIgnoredDuringExecution";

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

  public Optional<JsonNode> node(String name) {
    return nodes.stream().filter(node -> Fields.name(node).equals(name)).findFirst();
  }

  /** The same after the pods of {@code claims} have moved to {@code node}. */
  Scheduling after(List<ClaimName> claims, String node) {
    List<JsonNode> moving = Pods.using(claims, pods);
    return with(pods.stream().map(pod -> moving.contains(pod) ? on(pod, node) : pod).toList());
  }

  private Scheduling with(List<JsonNode> others) {
    return new Scheduling(nodes, others, namespaces, volumes);
  }

  private static JsonNode on(JsonNode pod, String node) {
    ObjectNode copy = (ObjectNode) pod.deepCopy();
    copy.withObject("/spec").put("nodeName", node);
    return copy;
  }

  /** Why the pods of {@code claims} could not run on the Node {@code name}, as a clause. */
  public Optional<String> objection(List<ClaimName> claims, String name) {
    JsonNode node = node(name).orElse(MissingNode.getInstance());
    if (!Pods.isReady(node) || node.at("/spec/unschedulable").asBoolean(false)) {
      return Optional.of(Pods.isReady(node) ? "the node is cordoned" : "the node is not Ready");
    }
    if (!Selectors.label(node, LocalVolume.HOSTNAME).asString("").equals(name)) {
      return Optional.of("the node's label " + LocalVolume.HOSTNAME + " differs from its name");
    }
    List<JsonNode> moving = Pods.using(claims, pods);
    List<JsonNode> placed =
        pods.stream()
            .filter(pod -> !moving.contains(pod) && !Pods.node(pod).isEmpty())
            .collect(Collectors.toCollection(ArrayList::new));
    // A terminating pod may already have its successor.
    for (JsonNode pod :
        moving.stream()
            .filter(
                one -> !Pods.isTerminating(one) || moving.stream().allMatch(Pods::isTerminating))
            .toList()) {
      Scheduling others = with(placed);
      Optional<String> why =
          others
              .ofNode(pod, node)
              .or(() -> others.ofVolumes(pod, node, claims))
              .or(() -> others.ofPods(pod, node));
      if (why.isPresent()) {
        return Optional.of("the pod " + Fields.qualifiedName(pod) + " " + why.get());
      }
      placed.add(on(pod, name));
    }
    return Optional.empty();
  }

  /** Whether a pod without tolerations may run on the Node {@code name}. */
  boolean isUntainted(String name) {
    return node(name).flatMap(node -> untolerated(MissingNode.getInstance(), node)).isEmpty();
  }

  private Optional<String> ofNode(JsonNode pod, JsonNode node) {
    // A binding by the scheduler leaves no entry in the managed fields.
    if (pod.at("/metadata/managedFields")
        .valueStream()
        .anyMatch(entry -> entry.at("/fieldsV1/f:spec").has("f:nodeName"))) {
      return Optional.of("has a fixed nodeName");
    }
    if (!selects(pod, node)) {
      return Optional.of("has a node selector or a node affinity that excludes the node");
    }
    List<JsonNode> neighbors =
        pods.stream().filter(other -> Pods.node(other).equals(Fields.name(node))).toList();
    return untolerated(pod, node)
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

  private static boolean selects(JsonNode pod, JsonNode node) {
    return Selectors.hasLabels(pod.at("/spec/nodeSelector"), node)
        && Selectors.selectsNode(pod.at("/spec/affinity/nodeAffinity" + REQUIRED), node);
  }

  private static Optional<String> untolerated(JsonNode pod, JsonNode node) {
    List<Pod.Toleration> tolerations =
        pod.at("/spec/tolerations")
            .valueStream()
            .map(one -> GoJson.read(one, Pod.Toleration.class))
            .toList();
    return node.at("/spec/taints")
        .valueStream()
        .map(taint -> GoJson.read(taint, Node.Taint.class))
        .filter(taint ->
            !taint.effect().equals("PreferNoSchedule")
                && tolerations.stream().noneMatch(toleration -> toleration.tolerates(taint)))
        .map(Node.Taint::key)
        .findFirst();
  }

  private static Stream<String> hostPorts(JsonNode pod) {
    return pod.at("/spec/containers").findParents("hostPort").stream()
        .map(port ->
            Fields.text(port, "/hostPort")
                + "/"
                + Fields.text(port, "/protocol")
                + (port.has("hostIP") ? " on " + Fields.text(port, "/hostIP") : ""));
  }

  private Optional<String> ofVolumes(JsonNode pod, JsonNode node, List<ClaimName> moving) {
    return ClaimName.usedBy(pod).stream()
        .filter(claim -> !moving.contains(claim))
        .filter(claim ->
            volumes
                .object(Fields.text(volumes.claim(claim), "/spec/volumeName"))
                .filter(volume ->
                    !Selectors.selectsNode(volume.at("/spec/nodeAffinity/required"), node))
                .isPresent())
        .findFirst()
        .map(claim -> "also uses " + claim + ", which is not available on the node");
  }

  private Optional<String> ofPods(JsonNode pod, JsonNode node) {
    for (JsonNode other : pods) {
      if (repels(pod, other, node, other) || repels(other, pod, node, other)) {
        return Optional.of("has an anti-affinity with " + Fields.qualifiedName(other));
      }
    }
    for (JsonNode term : pod.at("/spec/affinity/podAffinity" + REQUIRED)) {
      List<JsonNode> partners = pods.stream().filter(other -> matches(term, pod, other)).toList();
      if (partners.isEmpty()
          ? !matches(term, pod, pod)
          : partners.stream().noneMatch(other -> isNear(term, node, other))) {
        return Optional.of("has an affinity to pods that run elsewhere");
      }
    }
    return pod.at("/spec/topologySpreadConstraints")
        .valueStream()
        .filter(rule ->
            Fields.text(rule, "/whenUnsatisfiable").equals("DoNotSchedule")
                && isTooSkewed(rule, pod, node))
        .findFirst()
        .map(rule ->
            "would violate its topology spread constraint for "
                + Fields.text(rule, "/topologyKey"));
  }

  /**
   * Whether {@code owner} must not be near {@code subject}. The one that is not {@code placed}
   * would be on {@code node}.
   */
  private boolean repels(JsonNode owner, JsonNode subject, JsonNode node, JsonNode placed) {
    return owner
        .at("/spec/affinity/podAntiAffinity" + REQUIRED)
        .valueStream()
        .anyMatch(term -> matches(term, owner, subject) && isNear(term, node, placed));
  }

  private boolean matches(JsonNode term, JsonNode owner, JsonNode subject) {
    JsonNode namespace = subject.at("/metadata/namespace");
    boolean isInScope =
        (term.path("namespaces").isEmpty() && !term.has("namespaceSelector"))
            ? namespace.equals(owner.at("/metadata/namespace"))
            : term.path("namespaces").valueStream().anyMatch(namespace::equals)
                || namespaces.stream()
                    .anyMatch(one ->
                        one.at("/metadata/name").equals(namespace)
                            && Selectors.selects(term.path("namespaceSelector"), one));
    return isInScope && Selectors.selects(term.path("labelSelector"), subject);
  }

  private boolean isNear(JsonNode term, JsonNode node, JsonNode placed) {
    JsonNode domain = domain(term, node);
    return !domain.isMissingNode()
        && node(Pods.node(placed)).filter(other -> domain(term, other).equals(domain)).isPresent();
  }

  private static JsonNode domain(JsonNode term, JsonNode node) {
    return Selectors.label(node, Fields.text(term, "/topologyKey"));
  }

  private boolean isTooSkewed(JsonNode rule, JsonNode pod, JsonNode node) {
    Map<String, JsonNode> domains = new HashMap<>();
    nodes.stream()
        .filter(one -> !domain(rule, one).isMissingNode())
        .filter(
            one -> Fields.text(rule, "/nodeAffinityPolicy").equals("Ignore") || selects(pod, one))
        .filter(one ->
            !Fields.text(rule, "/nodeTaintsPolicy").equals("Honor")
                || untolerated(pod, one).isEmpty())
        .forEach(one -> domains.put(Fields.name(one), domain(rule, one)));
    Map<JsonNode, Integer> counts = new HashMap<>();
    domains.values().forEach(domain -> counts.put(domain, 0));
    pods.stream()
        .filter(other -> matches(rule, pod, other) && !Pods.isTerminating(other))
        .flatMap(other -> Stream.ofNullable(domains.get(Pods.node(other))))
        .forEach(domain -> counts.merge(domain, 1, Integer::sum));
    Integer here = counts.get(domain(rule, node));
    if (here == null) {
      return true;
    }
    int fewest =
        counts.size() < rule.path("minDomains").asInt(1) ? 0 : Collections.min(counts.values());
    return here + (matches(rule, pod, pod) ? 1 : 0) - fewest > rule.path("maxSkew").asInt(1);
  }
}
