package dev.mainstay.cluster.nodes.labels;

import dev.mainstay.cluster.health.cloud.CloudNodes;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.provider.Placement;
import java.util.Map;
import java.util.Optional;

/**
 * Gives the Node of a group the location of its server as its zone. The label follows a server that
 * is migrated, but never replaces a zone from the cluster file, a person or a cloud controller.
 */
public final class ServerLabels {
  /** The zone that Mainstay has set last. A label that differs from it was set by someone else. */
  public static final String LAST_ZONE = "mainstay.dev/zone";

  private ServerLabels() {}

  /**
   * The label and the annotation that Mainstay adds to those in the cluster file.
   *
   * @param has what the Node has, or inherits from a former Node
   * @param old what the cluster file specified at the last apply
   */
  static NodeMarks of(ClusterSpec spec, NodeSpec node, NodeMarks has, NodeMarks old) {
    String current = has.labels().get(NodeMarks.ZONE);
    return Placement.of(spec, node)
        .flatMap(Placement::zone)
        .filter(
            _ -> !CloudNodes.areUsed(spec) && !node.marks().labels().containsKey(NodeMarks.ZONE))
        .filter(zone ->
            current == null
                || current.equals(zone)
                || current.equals(has.annotations().get(LAST_ZONE))
                || old.labels().containsKey(NodeMarks.ZONE))
        .map(zone ->
            new NodeMarks(Map.of(NodeMarks.ZONE, zone), Map.of(LAST_ZONE, zone), Optional.empty()))
        .orElse(NodeMarks.NONE);
  }
}
