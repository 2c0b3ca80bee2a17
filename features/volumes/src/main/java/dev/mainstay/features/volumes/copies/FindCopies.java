package dev.mainstay.features.volumes.copies;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.disks.NodeDisks;
import dev.mainstay.features.volumes.disks.VolumeDirectory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the copies of volumes on the disks, and in the records of finished transfers. Pure. */
record FindCopies(ClusterVolumes volumes, List<NodeDisks> disks) {
  List<Copy> all() {
    Set<String> taken = volumes.places();
    List<Copy> copies = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (NodeDisks node : disks) {
      for (VolumeDirectory directory : node.directories()) {
        String place = directory.node() + ":" + directory.path();
        boolean isInPlace = directory.place() == VolumeDirectory.Place.IN_PLACE;
        Optional<Transfer> record = volumes.finishedWith(directory.node(), directory.path());
        if (!(isInPlace && (taken.contains(place) || (directory.isEmpty() && record.isEmpty())))) {
          directory.claim().ifPresent(claim -> copies.add(of(claim, directory, record)));
          directory.claim().ifPresent(_ -> seen.add(place));
        }
      }
    }
    // Their node may be down, or its disk may not be mounted.
    for (Transfer transfer : volumes.transfers().stream().filter(Transfer::hasFinished).toList()) {
      for (Transfer.Item item : transfer.items()) {
        String place = transfer.source() + ":" + item.old().path();
        if (!item.old().path().isEmpty() && !taken.contains(place) && seen.add(place)) {
          copies.add(Copy.of(item.claim(), item.old().path(), transfer, Optional.empty()));
        }
      }
    }
    copies.sort(Comparator.comparing(Copy::time).thenComparing(Copy::id));
    return copies;
  }

  private Copy of(ClaimName claim, VolumeDirectory directory, Optional<Transfer> record) {
    if (record.isPresent() && directory.place() == VolumeDirectory.Place.IN_PLACE) {
      return Copy.of(claim, directory.path(), record.get(), Optional.of(directory));
    }
    Copy.Kind kind =
        switch (directory.place()) {
          case KEPT -> Copy.Kind.KEPT;
          case DELETED -> Copy.Kind.DELETED;
          case IN_PLACE ->
              directory.isIncomplete()
                  ? Copy.Kind.INCOMPLETE
                  : isForeign(directory, disks) ? Copy.Kind.FOREIGN : Copy.Kind.UNNAMED;
        };
    return new Copy(
        claim,
        directory.node(),
        directory.path(),
        kind,
        directory.place() == VolumeDirectory.Place.IN_PLACE
            ? directory.since()
            : directory.changed(),
        directory.recorded("transfer"),
        directory.recorded("replaced"),
        Optional.of(directory));
  }

  /** A directory that has no record yet belongs to the cluster of its node. */
  static boolean isForeign(VolumeDirectory directory, Collection<NodeDisks> disks) {
    String cluster = directory.recorded("cluster");
    return !cluster.isEmpty() && disks.stream().noneMatch(node -> node.cluster().equals(cluster));
  }
}
