package dev.mainstay.features.volumes.copies;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.engine.FanOut;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.PersistentVolumes;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.features.volumes.disks.Directories;
import dev.mainstay.features.volumes.disks.NodeDisks;
import dev.mainstay.features.volumes.disks.VolumeDirectory;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The volumes in the API, and the directories on the nodes. Pure, except for its queries.
 *
 * @param unknown the Nodes of the cluster file whose disks could not be inspected
 * @param unreadable those of them that have responded with an error
 * @param copies oldest first. The directories of unfinished transfers are not copies yet
 */
public record Inventory(
    ClusterVolumes volumes,
    Map<String, NodeDisks> byNode,
    Set<String> unknown,
    Set<String> unreadable,
    List<Copy> copies) {
  public Inventory {
    unknown = Set.copyOf(unknown);
    unreadable = Set.copyOf(unreadable);
  }

  /** Throws {@link Failure.Failed} if no master responds. */
  public static Inventory query(VolumeContext context) throws InterruptedException {
    return query(context, context.volumes(), _ -> true);
  }

  /** Queries only the machines that are {@code reachable}. */
  public static Inventory query(
      VolumeContext context, ClusterVolumes volumes, Predicate<NodeSpec> reachable)
      throws InterruptedException {
    Set<String> unknown = new HashSet<>(context.nodeNames());
    List<String> paths = volumes.paths();
    Set<String> unreadable = ConcurrentHashMap.newKeySet();
    List<NodeDisks> disks =
        FanOut.present(
            unknown.stream().filter(node -> reachable.test(context.require(node))).toList(),
            node -> {
              try {
                return Optional.of(new Directories(context, node).scan(paths));
              } catch (Failure failure) {
                if (failure instanceof Failure.Failed) {
                  unreadable.add(node);
                }
                return Optional.empty();
              }
            });
    disks.forEach(one -> unknown.remove(one.node()));
    Map<String, NodeDisks> byNode =
        disks.stream().collect(Collectors.toMap(NodeDisks::node, one -> one));
    return new Inventory(
        volumes, byNode, unknown, unreadable, new FindCopies(volumes, disks).all());
  }

  /** Those of the nodes that have responded, sorted by name. */
  public List<NodeDisks> disks() {
    return byNode.values().stream().sorted(Comparator.comparing(NodeDisks::node)).toList();
  }

  /** The directory that {@code volume} mounts, if it was seen. */
  public Optional<VolumeDirectory> directory(LocalVolume volume) {
    return Optional.ofNullable(byNode.get(volume.node()))
        .flatMap(one -> one.inPlace(volume.path()));
  }

  /** Whether its node has responded without its directory, or has left the cluster file. */
  public boolean isMissing(LocalVolume volume) {
    return !unknown.contains(volume.node()) && directory(volume).isEmpty();
  }

  public List<Copy> copies(ClaimName claim) {
    return copies.stream().filter(copy -> copy.claim().equals(claim)).toList();
  }

  /** Throws {@link Failure.Usage} unless {@code claim} has a copy with that ID. */
  public Copy require(ClaimName claim, String id) {
    return copies(claim).stream()
        .filter(copy -> copy.id().equals(id))
        .findFirst()
        .orElseThrow(() ->
            new Failure.Usage(
                VolumeError.VOLUME_NOT_FOUND,
                claim + " has no copy with the ID \"" + id + "\" on a node that responds",
                Message.of("Run %s to see the copies.", mainstay("volumes list"))));
  }

  /** The directories of this cluster that a claim has used last, or that were deleted with it. */
  public Stream<VolumeDirectory> used(ClaimName claim) {
    return byNode.values().stream()
        .flatMap(node ->
            node.directories().stream().filter(one -> !FindCopies.isForeign(one, byNode.values())))
        .filter(one ->
            one.claim().equals(Optional.of(claim))
                && one.place() != VolumeDirectory.Place.KEPT
                && !one.isIncomplete())
        .filter(one ->
            one.activated().isPresent() || volumes.finishedWith(one.node(), one.path()).isEmpty());
  }

  /**
   * The directory that replaced that of {@code volume}, although the API does not know it. A
   * transfer marks a directory before it creates the volume. Any later mark is thus from a time
   * that a restore of etcd has erased.
   */
  public Optional<VolumeDirectory> successor(LocalVolume volume) {
    return successor(volume, PersistentVolumes.created(volume).orElse(Instant.EPOCH));
  }

  /** The same as {@link #successor(LocalVolume)} for a volume that was {@code created} then. */
  public Optional<VolumeDirectory> successor(LocalVolume volume, Instant created) {
    Instant limit =
        directory(volume)
            .flatMap(VolumeDirectory::activated)
            .filter(created::isBefore)
            .orElse(created);
    return used(ClaimName.of(volume))
        .filter(one -> one.volume().equals(volume.name()) && one.since().isAfter(limit))
        .filter(one -> !one.node().equals(volume.node()) || !one.path().equals(volume.path()))
        .max(Comparator.comparing(VolumeDirectory::since));
  }
}
