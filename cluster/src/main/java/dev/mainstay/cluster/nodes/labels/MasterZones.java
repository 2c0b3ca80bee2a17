package dev.mainstay.cluster.nodes.labels;

import dev.mainstay.cluster.observe.ClusterApi.KubeNode;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.model.provider.Placement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds the zones whose failure would cost etcd its quorum. */
public final class MasterZones {
  static final String LABEL = NodeMarks.ZONE;

  private MasterZones() {}

  /** The warnings of the status. */
  static List<Problem> problems(ClusterSpec spec, ClusterFacts facts) {
    Map<NodeName, Optional<String>> zones = new LinkedHashMap<>();
    for (NodeSpec master : spec.masters()) {
      // A cloud controller sets the label only on the Node.
      NodeMarks has = facts.kubeNode(spec, master).map(KubeNode::marks).orElse(NodeMarks.NONE);
      NodeMarks current = has.overriddenBy(ServerLabels.of(spec, master, has, NodeMarks.NONE));
      zones.put(
          master.name(),
          Optional.ofNullable(current.labels().get(LABEL))
              .or(master::zone)
              .or(() -> Placement.of(spec, master).flatMap(Placement::zone)));
    }
    return asksForOneLocation(spec) ? List.of() : problems(zones);
  }

  /**
   * Whether the cluster file gives all masters the same single location. A permanent warning would
   * then only repeat the file.
   */
  public static boolean asksForOneLocation(ClusterSpec spec) {
    return NodeGroups.listedNodes(spec).stream().noneMatch(NodeSpec::isMaster)
        && spec.get(NodeGroups.KEY).groups().stream()
                .filter(group -> group.template().isMaster() && group.count() > 0)
                .flatMap(group -> NodeGroups.machineOf(spec, group).locations().stream())
                .distinct()
                .count()
            == 1;
  }

  /**
   * A warning for each zone with at least half of the masters. A single master cannot be spread.
   */
  public static List<Problem> problems(Map<NodeName, Optional<String>> masters) {
    Map<String, List<String>> byZone = new TreeMap<>();
    masters.forEach((master, zone) ->
        zone.filter(name -> !name.isEmpty())
            .ifPresent(
                name -> byZone.computeIfAbsent(name, _ -> new ArrayList<>()).add(master.value())));
    return byZone.entrySet().stream()
        .filter(zone -> masters.size() > 1 && 2 * zone.getValue().size() >= masters.size())
        .map(zone ->
            Problem.warning(
                ZoneError.QUORUM_DEPENDS_ON_ZONE,
                "masters",
                "the zone %s has at least half of the masters (%s), so etcd loses its quorum if that zone fails"
                    .formatted(zone.getKey(), String.join(", ", zone.getValue())),
                "Spread the masters evenly across at least three zones. For a group, check"
                    + " `machine.locations`, and replace a master when another location is"
                    + " available."))
        .toList();
  }
}
