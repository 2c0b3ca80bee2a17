package dev.mainstay.cluster.nodes.data;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.nodes.gate.Loss;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.volumes.ClaimName;
import dev.mainstay.cluster.volumes.Transfer;
import dev.mainstay.cluster.volumes.VolumeContext;
import dev.mainstay.cluster.volumes.copies.DiskLosses;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Finds the data on the nodes' own disks, from the objects that refer to them. A node need not
 * respond. Most of the evidence remains after its pods were evicted or its Node was deleted.
 *
 * <p>An instance is one observation. Its methods throw {@link Failure.Failed} if a query fails on
 * all masters.
 */
public final class FindNodeData {
  private static final String SUBJECT = "the data on the node";
  private static final String DEFINITIONS =
      "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  private static final ApiKind DEPLOYMENT =
      new ApiKind("apps/v1", "Deployment", "deployments", true);
  private static final ApiKind STATEFUL_SET =
      new ApiKind("apps/v1", "StatefulSet", "statefulsets", true);

  private final ApiLists api;
  private final Map<ApiRequest, List<JsonNode>> lists = new HashMap<>();
  private @Nullable TerminatingClaims terminating;

  private final Optional<DiskLosses> disks;

  /** Uses only the objects in the API. */
  public FindNodeData(RemoteScripts remote, List<NodeSpec> masters) {
    api = new ApiLists(SUBJECT, remote, masters);
    disks = Optional.empty();
  }

  /** Also lists the directories on the nodes. Use this before a machine is deleted or leaves. */
  public FindNodeData(VolumeContext context) {
    api = new ApiLists(SUBJECT, context.remote(), context.masters());
    disks = Optional.of(new DiskLosses(context));
  }

  /** What is lost if {@code node} leaves; empty if it has no data. */
  public List<Loss> on(KubernetesName node) {
    return on(node, Set.of());
  }

  /** The same without the claims that are {@code saved} before the node leaves. */
  public List<Loss> on(KubernetesName node, Set<ClaimName> saved) {
    NodeIdentifiers target = new NodeIdentifiers(node.value(), list("", ApiKind.NODE));
    NodeVolumes volumes =
        new NodeVolumes(
            target,
            list("", ApiKind.PERSISTENT_VOLUME).stream()
                .filter(volume ->
                    !saved.contains(ClaimName.of(new LocalVolume(volume)))
                        || Fields.text(volume, "/status/phase").equals("Released"))
                .toList());
    List<Loss> found = new ArrayList<>(volumes.pinned());
    for (Transfer transfer : transfers()) {
      boolean isKept =
          List.of(Transfer.Stage.KEPT, Transfer.Stage.INCOMPLETE).contains(transfer.stage())
              && transfer.source().equals(node.value());
      if (isKept || (transfer.needs(node.value()) && !isFinishedBy(saved, transfer, node))) {
        transfer
            .items()
            .forEach(item ->
                found.add(
                    Loss.ofClaim(
                        target.shortName(), item.claim().toString(), transfer.describe(item))));
      }
    }
    for (String namespace : volumes.namespacesOfUnpinned()) {
      found.addAll(volumes.unpinned(namespace, list(namespace, ApiKind.CLAIM, ApiKind.POD)));
    }
    disks.ifPresent(all -> found.addAll(all.on(node.value(), target.shortName())));
    found.addAll(NodeStorage.ofWorkloads(target, list("", DEPLOYMENT, STATEFUL_SET)));
    found.addAll(NodeStorage.ofPods(target, podsOn(node)));
    found.addAll(terminating().on(node));
    // The schemas of all CRDs would be large.
    for (JsonNode definition : list(ApiRequest.listMetadata(DEFINITIONS))) {
      String resource = definition.at("/metadata/name").asString("");
      if (NodeStorage.mayDescribeData(resource)) {
        found.addAll(NodeStorage.ofResource(target, resource, list("", kindOf(resource))));
      }
    }
    return found.stream().distinct().toList();
  }

  /** A transfer that needs the node, even after the claims that are {@code saved} have left it. */
  public Optional<Transfer> unfinishedTransfer(KubernetesName node, Set<ClaimName> saved) {
    return transfers().stream()
        .filter(one -> one.needs(node.value()) && !isFinishedBy(saved, one, node))
        .findFirst();
  }

  private static boolean isFinishedBy(
      Set<ClaimName> saved, Transfer transfer, KubernetesName node) {
    return (transfer.kind() == Transfer.Kind.MOVE || transfer.kind().followsLoss())
        && transfer.source().equals(node.value())
        && saved.containsAll(transfer.claims());
  }

  private List<JsonNode> podsOn(KubernetesName node) {
    return list(
        ApiRequest.get(ApiKind.POD.path(""))
            .with("fieldSelector", "spec.nodeName=" + node.value()));
  }

  private TerminatingClaims terminating() {
    if (terminating == null) {
      terminating = TerminatingClaims.query(api);
    }
    return terminating;
  }

  private List<Transfer> transfers() {
    return Transfer.parse(list(Transfer.LIST));
  }

  /** The pods that such data ties to the node, as {@code NAMESPACE/NAME}. */
  public Set<String> tiedPods(KubernetesName node) {
    NodeIdentifiers target = new NodeIdentifiers(node.value(), list("", ApiKind.NODE));
    NodeVolumes volumes = new NodeVolumes(target, list("", ApiKind.PERSISTENT_VOLUME));
    return podsOn(node).stream()
        .filter(pod -> volumes.pins(pod) || NodeStorage.pins(target, pod))
        .map(pod ->
            pod.at("/metadata/namespace").asString("")
                + "/"
                + pod.at("/metadata/name").asString(""))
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

  /** The objects of {@code kinds} in one namespace, or in all if it is empty. Each has its kind. */
  private List<JsonNode> list(String namespace, ApiKind... kinds) {
    List<JsonNode> objects = new ArrayList<>();
    for (ApiKind kind : kinds) {
      for (JsonNode item : list(ApiRequest.get(kind.path(namespace)))) {
        objects.add(((ObjectNode) item).put("kind", kind.kind()));
      }
    }
    return objects;
  }

  private List<JsonNode> list(ApiRequest request) {
    return lists.computeIfAbsent(request, api::items);
  }
}
