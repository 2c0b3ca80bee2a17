package dev.mainstay.features.volumes.placement;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.nodes.data.Pods;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.Disk;
import dev.mainstay.features.volumes.Sizes;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.model.Failure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Mutable: chooses the nodes for the transfers of one plan. Each choice counts for the later ones.
 */
public final class ChooseTarget {
  private static final int MOST_REASONS = 5;

  private final VolumeContext context;
  private final String parent;
  private final Map<String, Long> promised = new HashMap<>();
  private final Map<String, Integer> counts = new HashMap<>();
  private Scheduling scheduling;

  /** Queries the Nodes and the pods. */
  public ChooseTarget(VolumeContext context, ClusterVolumes volumes) throws InterruptedException {
    this.context = context;
    this.parent = context.parentDirectory();
    this.scheduling = Scheduling.query(context.lists(), volumes);
    volumes.bound().forEach(volume -> counts.merge(volume.node(), 1, Integer::sum));
  }

  /** The directory for new volumes. */
  public String parent() {
    return parent;
  }

  public Scheduling scheduling() {
    return scheduling;
  }

  /**
   * The Nodes of the cluster file: {@code preferred}, and then those with the fewest volumes. Free
   * space would not give the same plan twice.
   *
   * @param preferred may be empty
   */
  public List<String> candidates(String preferred) {
    return context.spec().nodes().stream()
        .map(node -> context.spec().kubernetesName(node).value())
        .sorted(
            Comparator.comparing((String node) -> !node.equals(preferred))
                .thenComparing(node -> !scheduling.isUntainted(node))
                .thenComparing(node -> counts.getOrDefault(node, 0)))
        .toList();
  }

  /**
   * What needs a place.
   *
   * @param source the Node that has the volumes now; may be empty
   * @param begun the directories that an interrupted transfer has filled on the only candidate
   */
  public record Need(List<ClaimName> claims, String source, long bytes, List<String> begun) {}

  /** The first suitable of {@code candidates}. Throws {@link Failure.Refused} if there is none. */
  public String choose(Need need, List<String> candidates) throws InterruptedException {
    List<String> reasons = new ArrayList<>();
    for (String node : candidates) {
      Optional<String> why = scheduling.objection(need.claims(), node);
      if (why.isEmpty()
          && candidates.size() > 1
          && !scheduling.isUntainted(node)
          && !node.equals(need.source())
          && Pods.using(need.claims(), scheduling.pods()).isEmpty()) {
        why = Optional.of("the node has a taint, and no pod shows that it is tolerated");
      }
      why = why.isPresent() ? why : lackOfSpace(need, node);
      if (why.isEmpty()) {
        promised.merge(node, need.bytes(), Long::sum);
        counts.merge(node, need.claims().size(), Integer::sum);
        scheduling = scheduling.after(need.claims(), node);
        return node;
      }
      reasons.add("\n  " + context.shortName(node) + ": " + why.get());
    }
    throw new Failure.Refused(
        VolumeError.VOLUME_CANNOT_MOVE,
        ClaimName.join(need.claims()),
        (candidates.size() == 1 ? "the target is not suitable:" : "no node is suitable:")
            + (reasons.isEmpty()
                ? " the cluster has no other node"
                : reasons.stream().limit(MOST_REASONS).collect(Collectors.joining())),
        "No pod was stopped. Fix the cause, or provide another target, and try again.");
  }

  private Optional<String> lackOfSpace(Need need, String node) throws InterruptedException {
    try {
      Disk disk =
          Disk.query(context.remote(), context.require(node), parent, need.begun(), Disk.WHOLE);
      long room = Math.max(0, disk.room() + disk.bytes() - promised.getOrDefault(node, 0L));
      return Optional.of(
              "the data needs %s, but %s has room for %s"
                  .formatted(Sizes.text(need.bytes()), parent, Sizes.text(room)))
          .filter(_ -> need.bytes() > room);
    } catch (Failure.Unreachable unreachable) {
      return Optional.of(unreachable.what());
    }
  }
}
