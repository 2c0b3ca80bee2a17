package dev.mainstay.cluster.nodes.data;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.controller.api.AnyObject;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.PersistentVolume;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * Finds the data on the nodes' own disks, from the objects that refer to them. A node need not
 * respond. Most of the evidence remains after its pods were evicted or its Node was deleted.
 *
 * <p>An instance is one observation. Its methods throw {@link Failure.Failed} if a query fails on
 * all masters.
 */
public final class FindNodeData {
  public static final String SUBJECT = "the data on the node";
  private static final String DEFINITIONS =
      "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  private static final ApiKind DEPLOYMENT =
      new ApiKind("apps/v1", "Deployment", "deployments", true);
  private static final ApiKind STATEFUL_SET =
      new ApiKind("apps/v1", "StatefulSet", "statefulsets", true);

  private final ApiLists api;
  private final Map<ApiRequest, List<JsonNode>> lists = new HashMap<>();

  public FindNodeData(RemoteScripts remote, List<NodeSpec> masters) {
    api = new ApiLists(SUBJECT, remote, masters);
  }

  /** What is lost if {@code node} leaves, except for the claims that are {@code saved} first. */
  public List<Loss> on(KubernetesName node, Set<ClaimName> saved) {
    NodeIdentifiers target = new NodeIdentifiers(node.value(), list("", ApiKind.NODE, Node.class));
    NodeVolumes volumes =
        new NodeVolumes(
            target,
            list("", ApiKind.PERSISTENT_VOLUME, PersistentVolume.class).stream()
                .filter(volume ->
                    !saved.contains(ClaimName.of(volume.spec().claimRef()))
                        || volume.status().phase().equals("Released"))
                .toList());
    List<Loss> found = new ArrayList<>(volumes.pinned());

    for (String namespace : volumes.namespacesOfUnpinned()) {
      found.addAll(
          volumes.unpinned(
              namespace,
              list(namespace, ApiKind.CLAIM, AnyObject.class),
              list(namespace, ApiKind.POD, Pod.class)));
    }

    for (ApiKind kind : List.of(DEPLOYMENT, STATEFUL_SET)) {
      found.addAll(NodeStorage.ofWorkloads(target, list("", kind, NodeStorage.Workload.class)));
    }
    found.addAll(NodeStorage.ofPods(target, podsOn(node)));

    // The schemas of all CRDs would be large.
    for (JsonNode definition : list(ApiRequest.listMetadata(DEFINITIONS))) {
      String resource = Fields.name(definition);
      if (NodeStorage.mayDescribeData(resource)) {
        found.addAll(
            NodeStorage.ofResource(
                target, resource, list(ApiRequest.get(kindOf(resource).path("")))));
      }
    }
    return found.stream().distinct().toList();
  }

  private List<Pod> podsOn(KubernetesName node) {
    return GoJson.each(
        list(
            ApiRequest.get(ApiKind.POD.path(""))
                .with("fieldSelector", "spec.nodeName=" + node.value())),
        Pod.class);
  }

  /** The name of {@code node} in the cluster file. */
  public static NodeName shortName(KubernetesName node) {
    return new NodeIdentifiers(node.value(), List.of()).shortName();
  }

  /** The pods that such data ties to the node, as {@code NAMESPACE/NAME}. */
  public Set<String> tiedPods(KubernetesName node) {
    NodeIdentifiers target = new NodeIdentifiers(node.value(), list("", ApiKind.NODE, Node.class));
    NodeVolumes volumes =
        new NodeVolumes(target, list("", ApiKind.PERSISTENT_VOLUME, PersistentVolume.class));
    return podsOn(node).stream()
        .filter(pod -> volumes.pins(pod) || NodeStorage.pins(target, pod))
        .map(Pod::qualifiedName)
        .collect(Collectors.toSet());
  }

  /**
   * Prefers the stored version, which needs no conversion webhook. That may run on the dead node.
   */
  private ApiKind kindOf(String resource) {
    for (JsonNode definition :
        list(ApiRequest.get(DEFINITIONS).with("fieldSelector", "metadata.name=" + resource))) {
      List<String> stored =
          definition
              .at("/spec/versions")
              .valueStream()
              .filter(version -> version.path("storage").asBoolean(false))
              .map(version -> version.path("name").asString(""))
              .toList();
      List<ApiKind> served = ApiKind.definedBy(KubeObject.of(definition));
      if (!served.isEmpty()) {
        return served.stream()
            .filter(kind -> stored.contains(kind.version()))
            .findFirst()
            .orElseGet(served::getLast);
      }
    }
    throw Queries.failed(SUBJECT, "the API server does not serve " + resource);
  }

  /** The objects of {@code kind} in one namespace, or in all if it is empty. */
  private <T> List<T> list(String namespace, ApiKind kind, Class<T> type) {
    return GoJson.each(list(ApiRequest.get(kind.path(namespace))), type);
  }

  private List<JsonNode> list(ApiRequest request) {
    return lists.computeIfAbsent(request, api::items);
  }
}
