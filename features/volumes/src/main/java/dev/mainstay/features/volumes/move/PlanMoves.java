package dev.mainstay.features.volumes.move;

import dev.mainstay.bundle.addons.AddonSupply;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.nodes.data.Pods;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.engine.Disruption;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.Disk;
import dev.mainstay.features.volumes.PersistentVolumes;
import dev.mainstay.features.volumes.Sizes;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.Volume;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.features.volumes.VolumePlan;
import dev.mainstay.features.volumes.placement.ChooseTarget;
import dev.mainstay.features.volumes.transfer.ClaimPods;
import dev.mainstay.features.volumes.transfer.DeleteCopy;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Mutable: observes the cluster, and plans moves. It refuses a move that could not finish. */
public final class PlanMoves {
  public static final String PHASE = "volumes/move";
  public static final String TITLE = "move volumes, one at a time";

  private final VolumeContext context;
  private final ClusterVolumes volumes;
  private final AddonSupply tools;
  private final Duration timeout;
  private final ChooseTarget targets;

  /** {@code timeout} is the limit of each wait for pods. */
  public PlanMoves(
      VolumeContext context, ClusterVolumes volumes, AddonSupply tools, Duration timeout)
      throws InterruptedException {
    this.context = context;
    this.volumes = volumes;
    this.tools = tools;
    this.timeout = timeout;
    this.targets = new ChooseTarget(context, volumes);
  }

  /**
   * Moves {@code claim}, and the other volumes of its pods. The plan is empty if it is already on
   * {@code node}.
   */
  public VolumePlan toNode(ClaimName claim, NodeSpec node) throws InterruptedException {
    String target = context.spec().kubernetesName(node).value();
    Optional<Transfer> open = volumes.unfinished(claim);
    if (open.isPresent()) {
      if (open.get().kind() != Transfer.Kind.MOVE || !open.get().target().equals(target)) {
        throw open.get().refusal(context.spec());
      }
      return VolumePlan.of(PHASE, TITLE, List.of(resume(open.get())));
    }
    String source = volumes.require(claim).node();
    if (source.equals(target)) {
      return VolumePlan.of(
          PHASE,
          TITLE,
          volumes.transfers().stream()
              .filter(copy -> copy.isLeftByMove() && copy.claims().contains(claim))
              .map(copy -> new DeleteCopy(copy).part(context))
              .toList());
    }
    List<ClaimName> group =
        groupsOn(source).stream().filter(one -> one.contains(claim)).findFirst().orElseThrow();
    VolumePlan.Part part = move(group, source, List.of(target));
    new ClaimPods(context, ((MoveVolumes) part.action()).transfer())
        .awaitEvictable(Duration.ZERO, _ -> {});
    return VolumePlan.of(PHASE, TITLE, List.of(part));
  }

  /**
   * Moves all volumes away from the Node {@code source}. Budgets are left to the steps, because an
   * operator may release a pod once its node is cordoned.
   *
   * @param successor the preferred target; may be empty
   * @param excluded the Nodes that leave
   */
  public List<VolumePlan.Part> awayFrom(String source, String successor, Set<String> excluded)
      throws InterruptedException {
    List<VolumePlan.Part> parts = new ArrayList<>();
    for (Transfer transfer : volumes.transfers()) {
      if (transfer.kind() == Transfer.Kind.MOVE
          && transfer.source().equals(source)
          && (!transfer.hasFinished() || transfer.isLeftByMove())) {
        parts.add(
            transfer.hasFinished() ? new DeleteCopy(transfer).part(context) : resume(transfer));
      }
    }
    // A later pod may need several of the claims that have none now.
    Map<String, List<ClaimName>> groups = new LinkedHashMap<>();
    for (List<ClaimName> group : groupsOn(source)) {
      if (group.stream().anyMatch(claim -> volumes.unfinished(claim).isEmpty())) {
        boolean hasPod = !Pods.using(group, targets.scheduling().pods()).isEmpty();
        groups
            .computeIfAbsent(
                hasPod ? group.getFirst().toString() : group.getFirst().namespace(),
                _ -> new ArrayList<>())
            .addAll(group);
      }
    }
    for (List<ClaimName> group : groups.values()) {
      parts.add(
          move(
              group,
              source,
              targets.candidates(successor).stream()
                  .filter(node -> !excluded.contains(node))
                  .toList()));
    }
    return parts;
  }

  private List<List<ClaimName>> groupsOn(String node) {
    return Pods.groups(
        volumes.on(node).stream().map(Volume::claim).toList(), targets.scheduling().pods());
  }

  private VolumePlan.Part move(List<ClaimName> claims, String source, List<String> candidates)
      throws InterruptedException {
    for (ClaimName claim : claims) {
      Failure.throwIfPresent(volumes.unfinished(claim).map(open -> open.refusal(context.spec())));
    }
    List<Volume> group = claims.stream().map(volumes::require).toList();
    Disk disk = measure(source, group.stream().map(volume -> volume.local().path()).toList());
    List<Transfer.Item> items = new ArrayList<>();
    for (Volume volume : group) {
      String identity = disk.identities().get(items.size());
      if (identity.isEmpty()) {
        throw new Failure.Refused(
            VolumeError.VOLUME_CANNOT_MOVE,
            volume.claim().toString(),
            "its directory %s is missing on %s"
                .formatted(volume.local().path(), context.shortName(source)),
            "No pod was stopped. Check that the disk of the volume is mounted.");
      }
      items.add(
          new Transfer.Item(
              PersistentVolumes.withLastBackup(volume.local().object(), volume.lastBackup()),
              identity,
              "",
              Optional.empty()));
    }
    String target =
        targets.choose(new ChooseTarget.Need(claims, source, disk.bytes(), List.of()), candidates);
    Transfer transfer =
        Transfer.of(Transfer.Kind.MOVE, target, targets.parent(), items, context.now());
    new ClaimPods(context, transfer).requireRestartable();
    return part(transfer, "move", disk.bytes());
  }

  /**
   * A run that has stopped the pods must start even if a node is down, so that it can give the old
   * volumes back.
   */
  private VolumePlan.Part resume(Transfer transfer) throws InterruptedException {
    if (transfer.stage() != Transfer.Stage.COPYING) {
      return part(transfer, "finish moving", -1);
    }
    long bytes = measure(transfer.source(), transfer.oldDirectories()).bytes();
    targets.choose(
        new ChooseTarget.Need(
            transfer.claims(), transfer.source(), bytes, transfer.newDirectories()),
        List.of(transfer.target()));
    return part(transfer, "finish moving", bytes);
  }

  /** Also downloads rsync, so that a step does not fail for that reason. */
  private Disk measure(String node, List<String> directories) throws InterruptedException {
    Disk disk = Disk.query(context.remote(), context.require(node), directories);
    RsyncCopy.archive(tools, disk);
    return disk;
  }

  /** {@code bytes} is negative if the size is unknown. */
  private VolumePlan.Part part(Transfer transfer, String verb, long bytes) {
    String claims = ClaimName.join(transfer.claims());
    List<String> pods =
        Pods.using(transfer.claims(), targets.scheduling().pods()).stream()
            .map(Pod::qualifiedName)
            .toList();
    return new VolumePlan.Part(
        context.shortName(transfer.source()),
        "%s %s to %s%s, and delete the old copy"
            .formatted(
                verb,
                claims,
                context.shortName(transfer.target()),
                pods.isEmpty() ? "" : ", with a pause of its pods"),
        bytes < 0
            ? ""
            : "%s has %s. %s"
                .formatted(
                    claims,
                    Sizes.text(bytes),
                    pods.isEmpty()
                        ? "No pod uses it."
                        : "These pods pause while the last changes are copied: "
                            + String.join(", ", pods)
                            + "."),
        Disruption.NODE,
        new MoveVolumes(transfer, tools, timeout));
  }
}
