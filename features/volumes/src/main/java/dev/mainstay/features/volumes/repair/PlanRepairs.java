package dev.mainstay.features.volumes.repair;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.engine.Disruption;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.PersistentVolumes;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.Volume;
import dev.mainstay.features.volumes.VolumeAction;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.features.volumes.VolumePlan;
import dev.mainstay.features.volumes.copies.Copy;
import dev.mainstay.features.volumes.copies.Inventory;
import dev.mainstay.features.volumes.disks.VolumeDirectory;
import dev.mainstay.features.volumes.transfer.FollowData;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Gatherers;

/**
 * Plans the repairs of volumes. The status reports the same list.
 *
 * @param timeout the limit of each wait for pods
 */
public record PlanRepairs(VolumeContext context, Inventory inventory, Duration timeout) {
  /** The provisioner needs a few seconds to delete a volume. */
  private static final Duration DELETION = Duration.ofMinutes(1);

  /** The record of a transfer must fit into a ConfigMap. */
  private static final int MOST_CLAIMS = 100;

  /** The plan that follows a restore of etcd. It names each volume that differs from the backup. */
  public VolumePlan afterRestore() {
    List<VolumePlan.Part> parts =
        new ArrayList<>(new FindData(inventory, true).all().stream().map(this::follow).toList());
    Set<String> responding = inventory.byNode().keySet();
    inventory.copies().stream()
        .filter(copy -> copy.directory().isEmpty() && responding.contains(copy.node()))
        .forEach(copy ->
            parts.add(
                part(
                    copy.node(),
                    "forget " + copy.describe(context) + ", which no longer exists",
                    new RepairActions.ForgetCopy(copy))));
    return VolumePlan.of("volumes/follow", "keep each volume where its newest data is", parts)
        .with(
            inventory.unknown().stream()
                .sorted()
                .map(node ->
                    Message.of(
                        "%s does not respond, so its volumes were not checked. Run %s when it is"
                            + " back.",
                        context.shortName(node), mainstay("apply")))
                .toList(),
            List.of());
  }

  /** {@code isLeaving} tells whether the plan removes or resets a Node. */
  public List<Repair> forApply(Predicate<String> isLeaving, Set<ClaimName> leftOut)
      throws InterruptedException {
    List<Repair> repairs = new ArrayList<>();
    Set<ClaimName> handled = new HashSet<>(leftOut);
    for (Transfer transfer : inventory.volumes().transfers()) {
      if (transfer.kind() == Transfer.Kind.FOLLOW && !transfer.hasFinished()) {
        String what = "finish " + transfer.describe();
        VolumePlan.Part finish = part(transfer.target(), what, new FollowData(transfer, timeout));
        repairs.add(new Repair(List.of(), finish, true));
      }
    }
    for (FindData.Finding finding : new FindData(inventory, false).all()) {
      if (!isLeaving.test(finding.node()) && handled.add(ClaimName.of(finding.volume()))) {
        Problem problem =
            Problem.error(
                VolumeError.VOLUME_DIRECTORY_MISSING,
                finding.volume().claim(),
                "its pods cannot start, because its volume does not refer to its data on "
                    + context.shortName(finding.node()),
                Message.of("Run %s to bind it to that data.", mainstay("apply")));
        repairs.add(new Repair(List.of(problem), follow(finding), true));
      }
    }
    repairs.addAll(protections(isLeaving, handled));
    inventory.copies().stream()
        .filter(copy -> !isLeaving.test(copy.node()))
        .flatMap(copy -> retirement(copy).stream())
        .forEach(repairs::add);
    permission().ifPresent(repairs::add);
    inventory.volumes().local().stream()
        .filter(volume ->
            isStuck(volume)
                && !inventory.unknown().contains(volume.node())
                && !isLeaving.test(volume.node()))
        .map(volume ->
            repair(
                volume.claim(),
                "the provisioner has not deleted the volume "
                    + volume.name()
                    + " of this deleted claim",
                volume.node(),
                "delete the released volume of "
                    + volume.claim()
                    + ", and keep its directory for the usual time",
                new RepairActions.DeleteReleased(volume)))
        .forEach(repairs::add);
    return repairs;
  }

  private VolumePlan.Part follow(FindData.Finding finding) {
    LocalVolume volume = finding.volume();
    String node = context.shortName(finding.node());
    boolean stopsPods = !volume.path().isEmpty() && !finding.isInPlace();
    String what =
        stopsPods
            ? "restart the pods of %s with its newest data in %s on %s; the volume still refers to %s on %s"
                .formatted(
                    volume.claim(),
                    finding.path(),
                    node,
                    volume.path(),
                    context.shortName(volume.node()))
            : (volume.claimUid().isEmpty()
                    ? "reserve the data in %2$s on %3$s for %1$s, which does not exist now"
                    : "bind %s to its data in %s on %s")
                .formatted(volume.claim(), finding.path(), node);
    return new VolumePlan.Part(
        node,
        what,
        stopsPods ? Disruption.NODE : Disruption.NONE,
        followData(finding.node(), List.of(Transfer.Item.of(volume.object(), finding.path()))));
  }

  private FollowData followData(String node, List<Transfer.Item> items) {
    return new FollowData(
        Transfer.toExisting(Transfer.Kind.FOLLOW, node, items, context.now()), timeout);
  }

  /**
   * The source of a PersistentVolume is immutable, so each one is recreated. Its pods keep running.
   */
  private List<Repair> protections(Predicate<String> isLeaving, Set<ClaimName> handled) {
    ClusterVolumes all = inventory.volumes();
    Map<String, List<LocalVolume>> byNode = new TreeMap<>();
    for (Volume volume : all.bound()) {
      if (PersistentVolumes.startsEmpty(volume.local())
          && !handled.contains(volume.claim())
          && all.unfinished(volume.claim()).isEmpty()
          && !Fields.isTerminating(all.claim(volume.claim()))) {
        byNode.computeIfAbsent(volume.node(), _ -> new ArrayList<>()).add(volume.local());
      }
    }
    return byNode.values().stream()
        .flatMap(ofNode -> ofNode.stream().gather(Gatherers.windowFixed(MOST_CLAIMS)))
        .map(volumes -> protection(volumes, isLeaving))
        .toList();
  }

  private Repair protection(List<LocalVolume> volumes, Predicate<String> isLeaving) {
    String node = volumes.getFirst().node();
    String claims = ClaimName.join(volumes.stream().map(ClaimName::of).toList());
    List<Transfer.Item> items =
        volumes.stream().map(volume -> Transfer.Item.of(volume.object(), volume.path())).toList();
    Repair repair =
        repair(
            claims,
            "a pod would start with an empty directory if the directory of its volume were missing",
            node,
            "recreate the volumes of "
                + claims
                + " so that no pod can start without their data; the pods keep running",
            followData(node, items));
    boolean isUrgent = isLeaving.test(node) || volumes.stream().anyMatch(inventory::isMissing);
    return new Repair(repair.problems(), repair.part(), isUrgent);
  }

  /** Its node was down during the transfer, or an earlier release has left it. */
  private Optional<Repair> retirement(Copy copy) {
    Optional<LocalVolume> current = inventory.volumes().find(copy.claim()).map(Volume::local);
    return inventory
        .volumes()
        .finishedWith(copy.node(), copy.path())
        .filter(_ ->
            copy.kind() == Copy.Kind.KEPT
                && copy.directory()
                    .filter(one -> one.place() == VolumeDirectory.Place.IN_PLACE)
                    .isPresent()
                && current
                    .filter(volume ->
                        inventory.directory(volume).isPresent()
                            && inventory.successor(volume).isEmpty())
                    .isPresent())
        .map(record ->
            repair(
                copy.claim().toString(),
                "after a restore of etcd, a pod could start with its outdated copy " + copy.id(),
                copy.node(),
                "set aside " + copy.describe(context),
                new RepairActions.RetireCopy(copy, record)));
  }

  private Optional<Repair> permission() throws InterruptedException {
    return context
        .find(RepairActions.AllowHelpers.NAMESPACE)
        .map(namespace ->
            namespace.at("/metadata/labels").path(RepairActions.AllowHelpers.LABEL).asString(""))
        .filter(level -> !level.equals("privileged"))
        .map(level ->
            new Repair(
                List.of(
                    new Problem(
                        level.isEmpty() ? Problem.Severity.WARNING : Problem.Severity.ERROR,
                        VolumeError.VOLUME_NEEDS_REPAIR,
                        "addons.local-storage",
                        "its namespace does not have the Pod Security level `privileged`, which the"
                            + " provisioner needs to create and delete volumes",
                        Message.of("Run %s.", mainstay("apply")))),
                new VolumePlan.Part(
                    "",
                    "set the Pod Security level of the provisioner's namespace to privileged",
                    Disruption.NONE,
                    new RepairActions.AllowHelpers()),
                true));
  }

  private boolean isStuck(LocalVolume volume) {
    String since = Fields.text(volume.object(), "/status/lastPhaseTransitionTime");
    return RepairActions.DeleteReleased.awaitsDeletion(volume)
        && (since.isEmpty() || Instant.parse(since).plus(DELETION).isBefore(context.now()));
  }

  private Repair repair(
      String where, String problem, String node, String what, VolumeAction action) {
    return new Repair(
        List.of(
            Problem.warning(
                VolumeError.VOLUME_NEEDS_REPAIR,
                where,
                problem,
                Message.of("Run %s.", mainstay("apply")))),
        part(node, what, action),
        false);
  }

  private VolumePlan.Part part(String node, String what, VolumeAction action) {
    return new VolumePlan.Part(context.shortName(node), what, Disruption.NONE, action);
  }
}
