package dev.mainstay.cluster.spares;

import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.QueryError;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Finds the data on a node's own disks, from the objects that refer to the node. The node need not
 * respond. Most of the evidence remains after its pods were evicted or its Node was deleted.
 */
public record FindNodeData(Hosts hosts) {
  private static final Duration DEADLINE = Duration.ofMinutes(2);

  /**
   * A short phrase for each such data, such as {@code the local volume shop/data}; empty if there
   * is none.
   *
   * @throws Failure.Failed if a query fails on all of {@code masters}
   */
  public List<String> on(List<NodeSpec> masters, KubernetesName node) {
    NodeIdentifiers target = new NodeIdentifiers(node.value(), list(masters, "nodes"));
    NodeVolumes volumes = new NodeVolumes(target, list(masters, "persistentvolumes"));
    List<String> found = new ArrayList<>(volumes.pinned());
    for (String namespace : volumes.namespacesOfUnpinned()) {
      found.addAll(
          volumes.unpinned(namespace, list(masters, "persistentvolumeclaims,pods", namespace)));
    }
    found.addAll(
        NodeStorage.ofWorkloads(target, list(masters, "deployments.apps,statefulsets.apps")));
    for (String resource : NodeStorage.resourcesAmong(query(masters, "spares/definitions"))) {
      found.addAll(NodeStorage.ofResource(target, resource, list(masters, resource)));
    }
    return found.stream().distinct().toList();
  }

  private List<JsonNode> list(List<NodeSpec> masters, String... arguments) {
    String output = query(masters, "spares/list", arguments);
    try {
      JsonNode items = JsonMapper.shared().readTree(output).path("items");
      if (items.isArray()) {
        return items.valueStream().toList();
      }
    } catch (JacksonException _) {
      // The message would quote the objects, which may contain secrets.
    }
    throw new Failure.Failed(
        QueryError.OBSERVATION_FAILED,
        "could not check the data on the node: the list of " + arguments[0] + " is unreadable",
        "Nothing was changed. Fix the cause, then run the same command again.");
  }

  private String query(List<NodeSpec> masters, String script, String... arguments) {
    return new Queries(hosts)
        .require(masters, "the data on the node", script, List.of(arguments), DEADLINE);
  }
}
