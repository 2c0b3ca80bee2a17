package dev.mainstay.cluster.nodes.drain;

import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.model.Failure;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Gatherers;
import tools.jackson.databind.JsonNode;

/** Lists the pods of some nodes, without those of the rest of the cluster. */
final class NodePods {
  /** Limits the size of one batch of responses, which the master keeps in memory. */
  private static final int NODES_PER_BATCH = 20;

  private NodePods() {}

  /**
   * Passes the pods of each node to {@code consumer}, sorted by namespace and name.
   *
   * @param list the request for all pods
   * @param selector a field selector that the pods must also match
   * @throws Failure.Failed if a query fails
   */
  static void forEach(
      ApiLists api,
      List<String> nodes,
      ApiRequest list,
      String selector,
      BiConsumer<String, Pod> consumer) {
    for (List<String> batch :
        nodes.stream().gather(Gatherers.windowFixed(NODES_PER_BATCH)).toList()) {
      // The API server's cache has an index by node, whereas etcd would have to return every pod.
      Iterator<List<JsonNode>> lists =
          api.itemsOfEach(
                  batch.stream()
                      .map(node ->
                          list.with("resourceVersion", "0")
                              .with("fieldSelector", "spec.nodeName=" + node + "," + selector))
                      .toList())
              .iterator();
      for (String node : batch) {
        GoJson.each(lists.next(), Pod.class).stream()
            .sorted(Comparator.comparing(Pod::qualifiedName))
            .forEach(pod -> consumer.accept(node, pod));
      }
    }
  }
}
