package dev.mainstay.features.volumes.copies;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.controller.api.Node;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.Volume;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.disks.Directories;
import dev.mainstay.features.volumes.disks.VolumeDirectory;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/** Mutable: one observation of the data on the nodes' disks that no object in the API shows. */
public final class DiskLosses {
  private final VolumeContext context;
  private @Nullable Inventory inventory;

  public DiskLosses(VolumeContext context) {
    this.context = context;
  }

  /**
   * What is lost with the Node {@code node}. Throws {@link Failure.Failed} if no master responds.
   *
   * @param name its name in the cluster file
   */
  public List<Loss> on(String node, NodeName name) {
    try {
      return query(node, name);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new CancellationException();
    }
  }

  private List<Loss> query(String node, NodeName name) throws InterruptedException {
    if (inventory == null) {
      if (!context.spec().has(BuiltInAddon.LOCAL_STORAGE) && hasNoVolumes(node)) {
        return List.of();
      }
      inventory = Inventory.query(context);
    }
    if (inventory.unreadable().contains(node)
        || (inventory.unknown().contains(node) && isRunning(node))) {
      return List.of(
          Loss.ofNode(
              name,
              "directories",
              Loss.POSSIBLY + "directories of volumes, which could not be listed"));
    }
    return of(inventory, node, name);
  }

  /**
   * Only its SSH server is unavailable. A Node stays Ready for a while after its machine has died.
   */
  private boolean isRunning(String node) throws InterruptedException {
    if (context.findNode(node).filter(Node::isInService).isEmpty()) {
      return false;
    }
    try {
      return KubeClient.checking("the kubelet", context.remote(), context.masters())
          .within(Duration.ofSeconds(3))
          .read(ApiRequest.get(ApiKind.NODE.path("", node) + "/proxy/healthz"))
          .isSuccess();
    } catch (Failure.Failed timedOut) {
      // The API server has just responded, so it is the kubelet that does not.
      return false;
    }
  }

  /**
   * The directories of deleted claims that the nodes delete immediately if they keep them for
   * {@code time}.
   */
  public List<Loss> olderThan(Duration time) throws InterruptedException {
    return Inventory.query(context).copies().stream()
        .filter(copy ->
            copy.kind() == Copy.Kind.DELETED && copy.time().plus(time).isBefore(context.now()))
        .map(copy ->
            Loss.of(
                copy.claim().toString(), phrase(copy) + " on " + context.shortName(copy.node())))
        .toList();
  }

  private static String phrase(Copy copy) {
    return "the %s copy %s of %s".formatted(copy.kind().word(), copy.id(), copy.claim());
  }

  /** The directories outlive the add-on. */
  private boolean hasNoVolumes(String node) throws InterruptedException {
    try {
      return context.node(node).isEmpty()
          || new Directories(context, node)
              .scan(List.of()).directories().stream().allMatch(one -> one.claim().isEmpty());
    } catch (Failure failure) {
      return !(failure instanceof Failure.Failed);
    }
  }

  private static List<Loss> of(Inventory inventory, String node, NodeName name) {
    ClusterVolumes volumes = inventory.volumes();
    Set<String> inspected = inventory.byNode().keySet();
    if (!inspected.contains(node)) {
      return volumes.bound().stream()
          .map(Volume::local)
          .filter(volume ->
              inspected.contains(volume.node())
                  && inventory.isMissing(volume)
                  && inventory.successor(volume).isEmpty())
          .map(volume ->
              Loss.ofClaim(
                  name,
                  volume.claim(),
                  Loss.POSSIBLY + "the missing directory of " + volume.claim()))
          .toList();
    }
    return inventory.copies().stream()
        .filter(copy -> copy.node().equals(node) && copy.directory().isPresent())
        .filter(copy ->
            volumes
                .finishedWith(node, copy.path())
                .filter(record ->
                    record.stage() != Transfer.Stage.LEFTOVER
                        || isDispensable(inventory, copy, record))
                .isEmpty())
        .map(copy -> {
          Loss loss = Loss.ofClaim(name, copy.claim().toString(), phrase(copy));
          return copy.kind() == Copy.Kind.DELETED && !isNeeded(inventory, copy)
              ? loss.onlyNamed()
              : loss;
        })
        .toList();
  }

  /**
   * A canceled transfer could not check whether a claim had used its directory, if that node was
   * down.
   */
  private static boolean isDispensable(Inventory inventory, Copy copy, Transfer record) {
    return !isNeeded(inventory, copy)
        && (record.isLeftByMove()
            || copy.directory().flatMap(VolumeDirectory::activated).isEmpty());
  }

  /** A restore of etcd may have brought back its claim, or an outdated record. */
  private static boolean isNeeded(Inventory inventory, Copy copy) {
    return inventory
        .volumes()
        .find(copy.claim())
        .map(Volume::local)
        .filter(inventory::isMissing)
        .isPresent();
  }
}
