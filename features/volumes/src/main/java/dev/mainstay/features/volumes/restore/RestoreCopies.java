package dev.mainstay.features.volumes.restore;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.engine.Disruption;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.features.volumes.VolumePlan;
import dev.mainstay.features.volumes.copies.Copy;
import dev.mainstay.features.volumes.copies.Inventory;
import dev.mainstay.features.volumes.disks.VolumeDirectory;
import dev.mainstay.features.volumes.transfer.BindCopies;
import dev.mainstay.features.volumes.transfer.FollowData;
import dev.mainstay.model.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Plans the restore of directories that are still on a node, which needs no bucket. */
record RestoreCopies(VolumeContext context, Inventory inventory, Duration timeout) {
  /**
   * The directory that was deleted with {@code claim}, or that has lost its volume, if it has one.
   */
  Optional<Copy> latest(ClaimName claim) {
    return inventory.copies(claim).reversed().stream()
        .filter(copy -> copy.kind() == Copy.Kind.DELETED || copy.kind() == Copy.Kind.UNNAMED)
        .findFirst();
  }

  /** One pod may need several of the claims, so those that go to the same node switch together. */
  List<VolumePlan.Part> parts(List<Copy> copies) throws InterruptedException {
    Map<List<Object>, Map<Copy, Transfer.Item>> groups = new LinkedHashMap<>();
    for (Copy copy : copies) {
      LocalVolume volume = volume(copy);
      boolean isInPlace = volume.node().equals(copy.node()) && volume.path().equals(copy.path());
      groups
          .computeIfAbsent(
              List.of(volume.node(), copy.node(), isInPlace), _ -> new LinkedHashMap<>())
          .put(copy, Transfer.Item.of(volume.object(), copy.path()));
    }
    List<VolumePlan.Part> parts = new ArrayList<>();
    for (Map.Entry<List<Object>, Map<Copy, Transfer.Item>> group : groups.entrySet()) {
      List<Copy> members = List.copyOf(group.getValue().keySet());
      boolean isInPlace = group.getKey().contains(true);
      Transfer transfer =
          Transfer.toExisting(
              isInPlace ? Transfer.Kind.FOLLOW : Transfer.Kind.RESTORE,
              members.getFirst().node(),
              List.copyOf(group.getValue().values()),
              context.now());
      parts.add(
          isInPlace
              ? new VolumePlan.Part(
                  context.shortName(transfer.target()),
                  "bring back " + Copy.describe(context, members),
                  Disruption.NONE,
                  new FollowData(transfer, timeout))
              : new BindCopies(transfer, timeout).checked(context).part(context, members));
    }
    return parts;
  }

  private LocalVolume volume(Copy copy) {
    VolumeDirectory directory =
        copy.directory()
            .orElseThrow(() ->
                new Failure.Refused(
                    VolumeError.VOLUME_NOT_FOUND,
                    copy.claim().toString(),
                    "%s does not respond, or does not have the copy %s"
                        .formatted(context.shortName(copy.node()), copy.id()),
                    "Nothing was changed. Bring the node back, and check that its disk is"
                        + " mounted."));
    return new LocalVolume(inventory.volumes().volumeFor(copy.claim(), directory.properties()));
  }
}
