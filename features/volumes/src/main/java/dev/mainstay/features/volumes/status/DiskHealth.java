package dev.mainstay.features.volumes.status;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.Disk;
import dev.mainstay.features.volumes.Sizes;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.Volume;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.features.volumes.copies.Copy;
import dev.mainstay.features.volumes.copies.Inventory;
import dev.mainstay.features.volumes.disks.NodeDisks;
import dev.mainstay.features.volumes.disks.VolumeDirectory;
import dev.mainstay.features.volumes.repair.PlanRepairs;
import dev.mainstay.features.volumes.repair.Repair;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The problems that a comparison of the volumes with the disks shows. */
public record DiskHealth(VolumeContext context, Inventory inventory) {
  /** The status does not wait for the sizes of huge volumes. */
  private static final Duration MEASURING = Duration.ofSeconds(5);

  private static final int LARGEST = 3;

  public List<Problem> problems() throws InterruptedException {
    List<Problem> problems = new ArrayList<>();
    Set<ClaimName> repaired = new HashSet<>();
    for (Repair repair :
        new PlanRepairs(context, inventory, Duration.ZERO).forApply(_ -> false, Set.of())) {
      problems.addAll(repair.problems());
      if (repair.problems().stream().anyMatch(Problem::isError)) {
        repaired.addAll(repair.part().action().claims());
      }
    }
    ClusterVolumes volumes = inventory.volumes();
    volumes.claims().keySet().stream()
        .filter(claim -> !repaired.contains(claim) && !isSwitching(claim))
        .sorted(Comparator.comparing(ClaimName::toString))
        .flatMap(claim -> ofClaim(claim).stream())
        .forEach(problems::add);
    inventory.copies().stream()
        .filter(copy -> !repaired.contains(copy.claim()))
        .flatMap(copy -> ofCopy(copy).stream())
        .forEach(problems::add);
    inventory.unreadable().stream()
        .sorted()
        .forEach(node ->
            problems.add(
                Queries.unchecked(context.shortName(node), "the directories of its volumes")));
    for (NodeDisks node : inventory.disks()) {
      for (NodeDisks.Space space : node.spaces()) {
        ofSpace(node.node(), space).ifPresent(problems::add);
      }
    }
    return problems;
  }

  private boolean isSwitching(ClaimName claim) {
    return inventory
        .volumes()
        .unfinished(claim)
        .filter(transfer -> transfer.stage() == Transfer.Stage.SWITCHING)
        .isPresent();
  }

  private Optional<Problem> ofClaim(ClaimName claim) {
    ClusterVolumes volumes = inventory.volumes();
    Optional<LocalVolume> bound = volumes.find(claim).map(Volume::local);
    if (bound.isEmpty()) {
      boolean isLost =
          volumes.lacksVolume(claim)
              && !Fields.text(volumes.claim(claim), "/spec/volumeName").isEmpty();
      return Optional.of(
              missing(
                  claim,
                  "its PersistentVolume does not exist",
                  "Bring back the node that has its data."))
          .filter(_ -> isLost);
    }
    LocalVolume volume = bound.get();
    String node = context.shortName(volume.node());
    if (context.node(volume.node()).isEmpty()) {
      // An older cluster file may lack a node that is running.
      return Optional.of(
              missing(claim, "its node " + node + " has left the cluster", "Add that node again."))
          .filter(_ -> !volumes.nodes().contains(volume.node()));
    }
    if (inventory.isMissing(volume)) {
      return Optional.of(
          missing(
              claim,
              "its directory %s is missing on %s".formatted(volume.path(), node),
              "Check that the disk of the volume is mounted."));
    }
    return inventory.successor(volume).map(newer -> outdated(claim, node, newer));
  }

  private Problem outdated(ClaimName claim, String node, VolumeDirectory newer) {
    String options = claim + " --copy " + Transfer.copyId(newer.node(), newer.path());
    return Problem.error(
        VolumeError.VOLUME_DATA_OUTDATED,
        claim.toString(),
        "its volume on %s was replaced at %s by a directory on %s, which may have newer data"
            .formatted(node, newer.since(), context.shortName(newer.node())),
        Message.of(
            "Run %s to use that directory and keep the current one as a copy. If you do not"
                + " need it, run %s.",
            mainstay("volumes restore " + options), mainstay("volumes discard " + options)));
  }

  private static Problem missing(ClaimName claim, String why, String remedy) {
    return Problem.error(
        VolumeError.VOLUME_DIRECTORY_MISSING,
        claim.toString(),
        "its pods cannot start, because " + why,
        Message.of(
            "%s If the data is lost, run %s, or delete the claim.",
            remedy, mainstay("volumes restore " + claim)));
  }

  private Optional<Problem> ofCopy(Copy copy) {
    String options = copy.claim() + " --copy " + copy.id();
    return switch (copy.kind()) {
      case KEPT, DELETED, LEFTOVER -> Optional.empty();
      case UNNAMED, FOREIGN, INCOMPLETE ->
          Optional.of(
              Problem.warning(
                  VolumeError.VOLUME_DIRECTORY_UNNAMED,
                  copy.claim().toString(),
                  "no volume uses " + copy.describe(context),
                  Message.of(
                      "Use it with %s, or delete it with %s.",
                      mainstay("volumes restore " + options),
                      mainstay("volumes discard " + options))));
    };
  }

  private Optional<Problem> ofSpace(String node, NodeDisks.Space space)
      throws InterruptedException {
    List<Volume> volumes =
        inventory.volumes().on(node).stream()
            .filter(
                volume -> volume.local().path().matches(Pattern.quote(space.parent()) + "/[^/]+"))
            .toList();
    if (!space.isShort() || volumes.isEmpty()) {
      return Optional.empty();
    }
    Map<Volume, Long> sizes =
        Disk.measure(context, volumes, Volume::node, volume -> volume.local().path(), MEASURING);
    String largest =
        sizes.entrySet().stream()
            .sorted(Map.Entry.<Volume, Long>comparingByValue().reversed())
            .limit(LARGEST)
            .map(entry -> entry.getKey().claim() + " (" + Sizes.text(entry.getValue()) + ")")
            .collect(Collectors.joining(", "));
    String what =
        "the disk of "
            + space.parent()
            + (space.isFull()
                ? " is full"
                : " is running out of space or inodes, with "
                    + Sizes.text(space.freeBytes())
                    + " left")
            + (largest.isEmpty() ? "" : "; the largest claims are " + largest);
    Message remedy =
        Message.of(
            "Enlarge the disk, or run %s to find a volume to move or a copy to discard.",
            mainstay("volumes list"));
    return Optional.of(
        space.isFull()
            ? Problem.error(VolumeError.VOLUME_DISK_FULL, context.shortName(node), what, remedy)
            : Problem.warning(VolumeError.VOLUME_DISK_LOW, context.shortName(node), what, remedy));
  }
}
