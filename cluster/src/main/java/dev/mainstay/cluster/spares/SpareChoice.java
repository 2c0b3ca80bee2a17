package dev.mainstay.cluster.spares;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import dev.mainstay.model.provider.NodeGroups;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the spare that replaces a node. Among the spares whose roles and pools allow it, the
 * preferences are, in this order:
 *
 * <ol>
 *   <li>A spare in the zone of the dead node.
 *   <li>For a master, a spare in the zone with the fewest other masters.
 *   <li>A spare that cannot take the other role, so that a worker leaves the masters their spares.
 *   <li>A spare that is limited to pools, because the others can replace more nodes.
 *   <li>The first one in the cluster file.
 * </ol>
 */
public final class SpareChoice {
  private SpareChoice() {}

  /** The best of the {@code ready} spares; empty if none of them may replace {@code dead}. */
  public static Optional<NodeName> of(ClusterSpec spec, NodeSpec dead, List<NodeName> ready) {
    return spec.spares().stream()
        .filter(spare -> ready.contains(spare.name()) && spare.replacement().accepts(dead))
        .filter(spare ->
            NodeGroups.groupOf(spec, spare.name()).equals(NodeGroups.groupOf(spec, dead.name())))
        .sorted(
            Comparator.comparing((NodeSpec spare) -> !shareZone(spare, dead))
                .thenComparingLong(spare -> dead.isMaster() ? mastersBeside(spec, spare, dead) : 0)
                .thenComparingInt(spare -> spare.replacement().roles().size())
                .thenComparing(spare -> spare.replacement().pools().isEmpty()))
        .map(NodeSpec::name)
        .findFirst();
  }

  static boolean canBeMaster(NodeSpec spare) {
    return spare.replacement().roles().contains(Role.MASTER);
  }

  private static long mastersBeside(ClusterSpec spec, NodeSpec spare, NodeSpec dead) {
    return spec.masters().stream()
        .filter(master -> !master.name().equals(dead.name()) && shareZone(master, spare))
        .count();
  }

  private static boolean shareZone(NodeSpec one, NodeSpec other) {
    return one.zone().isPresent() && one.zone().equals(other.zone());
  }
}
