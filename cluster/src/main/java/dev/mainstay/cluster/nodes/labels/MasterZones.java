package dev.mainstay.cluster.nodes.labels;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds the zones whose failure would cost etcd its quorum. */
final class MasterZones {
  static final String LABEL = NodeMarks.ZONE;

  private MasterZones() {}

  /** A warning for each zone with at least half of the masters. */
  static List<Problem> problems(ClusterSpec spec, ClusterFacts facts) {
    Map<String, List<String>> byZone = new TreeMap<>();
    for (NodeSpec master : spec.masters()) {
      // A cloud controller sets the label only on the Node.
      facts
          .kubeNode(spec, master)
          .map(node -> node.marks().labels().get(LABEL))
          .or(master::zone)
          .filter(zone -> !zone.isEmpty())
          .ifPresent(zone ->
              byZone.computeIfAbsent(zone, _ -> new ArrayList<>()).add(master.name().value()));
    }
    return byZone.entrySet().stream()
        .filter(zone -> 2 * zone.getValue().size() >= spec.masters().size())
        .map(zone ->
            Problem.warning(
                ZoneError.QUORUM_DEPENDS_ON_ZONE,
                "masters",
                "the zone %s has at least half of the masters (%s), so etcd loses its quorum if that zone fails"
                    .formatted(zone.getKey(), String.join(", ", zone.getValue())),
                "Spread the masters evenly across at least three zones."))
        .toList();
  }
}
