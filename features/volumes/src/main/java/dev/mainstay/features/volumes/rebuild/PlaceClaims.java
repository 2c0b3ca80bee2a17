package dev.mainstay.features.volumes.rebuild;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.nodes.data.Pods;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.PersistentVolumes;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.TransferAction;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.placement.ChooseTarget;
import dev.mainstay.features.volumes.restore.RestoreVolumes;
import dev.mainstay.features.volumes.transfer.FollowData;
import dev.mainstay.model.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/**
 * Mutable: chooses the nodes for the new volumes. Claims that shared a node stay together, because
 * a pod that does not exist yet may need them all.
 */
final class PlaceClaims {
  private final VolumeContext context;
  private final List<ClaimData> due;
  private final Duration timeout;
  private final Set<TransferAction> actions = new LinkedHashSet<>();
  private final Map<ClaimName, String> failures = new LinkedHashMap<>();

  PlaceClaims(VolumeContext context, List<ClaimData> due, Duration timeout) {
    this.context = context;
    this.due = due;
    this.timeout = timeout;
  }

  /** What the last attempt has placed, and the restores that an earlier run has begun. */
  List<TransferAction> actions() {
    return List.copyOf(actions);
  }

  /** Why the last attempt has found no node for these claims. */
  Map<ClaimName, String> failures() {
    return failures;
  }

  /** It changes nothing, and is done if each claim has a node. */
  Wait.Result<Boolean> attempt() throws InterruptedException {
    actions.clear();
    failures.clear();
    ClusterVolumes cluster = context.volumes();
    Map<String, List<ClaimData>> byFormerNode = new TreeMap<>();
    for (ClaimData claim : due) {
      Optional<Transfer> open = cluster.unfinished(claim.name());
      if (open.isPresent()) {
        open.filter(one -> one.kind() == Transfer.Kind.RESTORE && !one.usesCopies())
            .ifPresent(one -> actions.add(new RestoreVolumes(one, timeout)));
      } else if (claim.lacksVolume(cluster)) {
        byFormerNode.computeIfAbsent(claim.node(), _ -> new ArrayList<>()).add(claim);
      }
    }
    if (!byFormerNode.isEmpty()) {
      ChooseTarget targets = new ChooseTarget(context, cluster);
      for (List<ClaimData> group : byFormerNode.values()) {
        place(group, cluster, targets);
      }
    }
    return failures.values().stream().findFirst().map(Wait::<Boolean>pending).orElse(Wait.done());
  }

  /** If no node suits a whole group, its pods may still fit on different ones. */
  private void place(List<ClaimData> group, ClusterVolumes cluster, ChooseTarget targets)
      throws InterruptedException {
    List<ClaimName> names = group.stream().map(ClaimData::name).toList();
    String former = group.getFirst().node();
    long bytes =
        group.stream()
            .flatMap(claim -> claim.origin().stream())
            .mapToLong(ClaimData.Origin::bytes)
            .sum();
    String node;
    try {
      node =
          targets.choose(
              new ChooseTarget.Need(names, former, bytes, List.of()), targets.candidates(former));
    } catch (Failure.Refused unsuitable) {
      List<List<ClaimName>> parts = Pods.groups(names, targets.scheduling().pods());
      if (parts.size() == 1) {
        names.forEach(name -> failures.put(name, unsuitable.what()));
        return;
      }
      for (List<ClaimName> part : parts) {
        place(
            group.stream().filter(claim -> part.contains(claim.name())).toList(), cluster, targets);
      }
      return;
    }
    // Each claim has a transfer of its own, so that a damaged backup affects no other claim.
    for (ClaimData claim : group) {
      List<Transfer.Item> item = List.of(item(claim, cluster));
      actions.add(
          claim.origin().isPresent()
              ? new RestoreVolumes(
                  Transfer.of(Transfer.Kind.RESTORE, node, targets.parent(), item, context.now()),
                  timeout)
              : new StartEmpty(
                  Transfer.of(Transfer.Kind.FOLLOW, node, targets.parent(), item, context.now()),
                  timeout));
    }
  }

  private static Transfer.Item item(ClaimData claim, ClusterVolumes cluster) {
    JsonNode volume =
        PersistentVolumes.forClaim(
            claim.name(),
            cluster,
            claim
                .origin()
                .map(one -> PersistentVolumes.Properties.of(one.snapshot()))
                .orElse(new PersistentVolumes.Properties("", "", List.of(), "")));
    return new Transfer.Item(
        PersistentVolumes.withLastBackup(
            volume,
            claim
                .origin()
                .filter(one -> one.claim().equals(claim.claim()))
                .map(ClaimData.Origin::backup)),
        "",
        "",
        claim
            .origin()
            .map(one ->
                new Transfer.Origin(one.claim(), one.backup(), one.snapshot().path(), false)));
  }

  private record StartEmpty(Transfer transfer, Duration timeout) implements TransferAction {
    @Override
    public void run(VolumeContext context, Progress progress) throws InterruptedException {
      context.run(
          transfer.target(),
          "creating an empty volume",
          "volumes/rebuild/empty",
          transfer.newDirectories(),
          StepContext.HOST_DEADLINE);
      new FollowData(transfer, timeout).run(context, progress);
    }
  }
}
