package dev.mainstay.cluster.nodes.data;

import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the data on the nodes' own disks, from the objects that refer to them. A node need not
 * respond. Most of the evidence remains after its pods were evicted or its Node was deleted.
 *
 * <p>An instance is one observation. Its methods throw {@link Failure.Failed} if a query fails on
 * all masters.
 */
public final class FindNodeData {
  private final ListObjects objects;
  private @Nullable List<String> customResources;

  public FindNodeData(Queries queries, List<NodeSpec> masters) {
    objects = new ListObjects(queries, masters, "the data on the node");
  }

  /**
   * A short phrase for each such data, such as {@code the local volume shop/data}; empty if there
   * is none.
   */
  public List<String> on(KubernetesName node) {
    NodeIdentifiers target = new NodeIdentifiers(node.value(), objects.of("nodes"));
    NodeVolumes volumes = new NodeVolumes(target, objects.of("persistentvolumes"));
    List<String> found = new ArrayList<>(volumes.pinned());
    for (String namespace : volumes.namespacesOfUnpinned()) {
      found.addAll(
          volumes.unpinned(namespace, objects.of("persistentvolumeclaims,pods", namespace)));
    }
    found.addAll(NodeStorage.ofWorkloads(target, objects.of("deployments.apps,statefulsets.apps")));
    if (customResources == null) {
      customResources = NodeStorage.resourcesAmong(objects.definitions());
    }
    for (String resource : customResources) {
      found.addAll(NodeStorage.ofResource(target, resource, objects.of(resource)));
    }
    return found.stream().distinct().toList();
  }

  /** The pods that such data ties to the node, as {@code NAMESPACE/NAME}. */
  public Set<String> tiedPods(KubernetesName node) {
    NodeIdentifiers target = new NodeIdentifiers(node.value(), objects.of("nodes"));
    NodeVolumes volumes = new NodeVolumes(target, objects.of("persistentvolumes"));
    return objects.of("pods", "", "spec.nodeName=" + node.value()).stream()
        .filter(pod -> volumes.pins(pod) || NodeStorage.pins(target, pod))
        .map(pod ->
            pod.at("/metadata/namespace").asString("")
                + "/"
                + pod.at("/metadata/name").asString(""))
        .collect(Collectors.toSet());
  }
}
