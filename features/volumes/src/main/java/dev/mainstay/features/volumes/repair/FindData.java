package dev.mainstay.features.volumes.repair;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.PersistentVolumes;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.Volume;
import dev.mainstay.features.volumes.copies.Inventory;
import dev.mainstay.features.volumes.disks.VolumeDirectory;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which directory each claim must use. Pure.
 *
 * <pre>
 * 1. The directory that replaced the one of its volume, as the disks show.
 * 2. The directory of its volume, if that was set aside with a claim that has come back.
 * 3. After a restore of etcd: the directory of a later claim with the same name.
 * </pre>
 *
 * <p>An apply changes only a claim that has no data now, because a pod may be using the other
 * directory. No directory is overwritten or deleted.
 *
 * @param isAfterRestore whether the API has just returned to an earlier time
 */
public record FindData(Inventory inventory, boolean isAfterRestore) {
  /** A claim, and the place of its data. {@code volume} has no path if the claim has none. */
  public record Finding(LocalVolume volume, String node, String path) {
    static Finding at(LocalVolume volume, VolumeDirectory directory) {
      return new Finding(volume, directory.node(), directory.path());
    }

    static Finding inPlace(LocalVolume volume) {
      return new Finding(volume, volume.node(), volume.path());
    }

    boolean isInPlace() {
      return equals(inPlace(volume));
    }
  }

  /** The claims whose volumes must be recreated, sorted by name. */
  public List<Finding> all() {
    return Stream.concat(
            inventory.volumes().claims().keySet().stream(),
            inventory.disks().stream()
                .flatMap(node -> node.directories().stream())
                .flatMap(directory -> directory.claim().stream()))
        .distinct()
        .sorted(Comparator.comparing(ClaimName::toString))
        .flatMap(claim -> of(claim).stream())
        .toList();
  }

  private Optional<Finding> of(ClaimName claim) {
    ClusterVolumes volumes = inventory.volumes();
    Optional<Transfer> open = volumes.unfinished(claim);
    if (Fields.isTerminating(volumes.claim(claim))
        || (!isAfterRestore
            && open.filter(transfer -> transfer.kind().isAutomatic()).isPresent())) {
      return Optional.empty();
    }
    Optional<LocalVolume> live =
        volumes
            .find(claim)
            .map(Volume::local)
            .or(() -> volumes.reserved(claim).flatMap(one -> LocalVolume.of(one.object())));
    Optional<LocalVolume> recorded =
        open.stream()
            .flatMap(transfer -> transfer.items().stream())
            .map(Transfer.Item::old)
            .filter(old ->
                ClaimName.of(old).equals(claim)
                    && !old.path().isEmpty()
                    && old.belongsTo(volumes.claim(claim)))
            .findFirst();
    if (live.isEmpty() && recorded.isEmpty()) {
      return isAfterRestore || open.isEmpty() ? withoutVolume(claim) : Optional.empty();
    }
    LocalVolume found = live.or(() -> recorded).orElseThrow();
    // A transfer sets Retain for a while.
    LocalVolume volume =
        recorded
            .filter(_ -> open.orElseThrow().stage() == Transfer.Stage.SWITCHING)
            .map(old ->
                new LocalVolume(
                    PersistentVolumes.withReclaimPolicy(
                        found.object(), PersistentVolumes.reclaimPolicy(old))))
            .orElse(found);
    Instant created =
        PersistentVolumes.created(volume)
            .orElseGet(() -> Instant.ofEpochSecond(open.orElseThrow().started() - 1));
    boolean endsTransfer =
        isAfterRestore && open.filter(transfer -> !transfer.kind().followsLoss()).isPresent();
    return elsewhere(volume, created)
        .map(directory -> Finding.at(volume, directory))
        .or(() -> Optional.of(Finding.inPlace(volume)).filter(_ -> endsTransfer));
  }

  private Optional<VolumeDirectory> elsewhere(LocalVolume volume, Instant created) {
    if (!inventory.isMissing(volume)) {
      return inventory
          .successor(volume, created)
          .filter(_ -> isAfterRestore && inventory.directory(volume).isPresent());
    }
    ClaimName claim = ClaimName.of(volume);
    return inventory
        .successor(volume, created)
        .or(() ->
            inventory
                .used(claim)
                .filter(one -> one.node().equals(volume.node()) && one.path().equals(volume.path()))
                .findFirst())
        .or(() ->
            unnamed(claim)
                .filter(one ->
                    isAfterRestore
                        && inventory.unknown().isEmpty()
                        && one.since().isAfter(created)));
  }

  private Optional<Finding> withoutVolume(ClaimName claim) {
    ClusterVolumes volumes = inventory.volumes();
    if (volumes.claims().containsKey(claim)
        ? !volumes.lacksVolume(claim)
        : volumes.reserved(claim).isPresent()) {
      return Optional.empty();
    }
    String lost = Fields.text(volumes.claim(claim), "/spec/volumeName");
    return inventory
        .used(claim)
        .filter(one -> !lost.isEmpty() && one.volume().equals(lost))
        .max(Comparator.comparing(VolumeDirectory::since))
        .or(() -> unnamed(claim).filter(_ -> isAfterRestore))
        .map(directory ->
            Finding.at(
                new LocalVolume(PersistentVolumes.forClaim(claim, volumes, directory.properties())),
                directory));
  }

  private Optional<VolumeDirectory> unnamed(ClaimName claim) {
    List<LocalVolume> volumes = inventory.volumes().local();
    return inventory
        .used(claim)
        .filter(one -> one.place() == VolumeDirectory.Place.IN_PLACE && !one.isEmpty())
        .filter(one ->
            volumes.stream()
                .noneMatch(
                    volume -> volume.node().equals(one.node()) && volume.path().equals(one.path())))
        .max(Comparator.comparing(VolumeDirectory::since));
  }
}
