package dev.mainstay.operations.servers;

import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.Labels;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.features.servers.removal.LastBackup;
import dev.mainstay.features.servers.removal.ServerData;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.Volume;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.file.VolumeBackupKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a destruction saves, and what it loses.
 *
 * @param saved the volumes that get a last backup
 * @param byServer the losses, by the ID of the server
 */
record DestroyedData(List<Volume> saved, Map<String, List<Loss>> byServer) {
  private static final String UNKNOWN = "unknown-data";

  /**
   * An unhealthy cluster can be destroyed too, but its data is then unknown. Throws a {@link
   * Failure} if the volumes of a running cluster are to be saved, and cannot be listed.
   */
  static DestroyedData find(ProvidedCluster provided, Inventory inventory, boolean backsUp)
      throws InterruptedException {
    try {
      DestroyedData found = provided.data(inventory, data -> query(data, inventory, backsUp));
      return inventory.state() == Inventory.State.RUNNING
          ? found
          : unknown(inventory, found.byServer());
    } catch (Failure failed) {
      if (savesVolumes(provided.file(), inventory, backsUp)) {
        throw new Failure.Failed(
            failed.code(),
            failed.host(),
            "the volumes cannot be backed up: " + failed.what(),
            "Nothing was deleted. Fix the cause, or pass `--no-backup` to destroy the cluster"
                + " without a last backup.");
      }
      return unknown(inventory, Map.of());
    }
  }

  private static boolean savesVolumes(ClusterSpec spec, Inventory inventory, boolean backsUp) {
    return backsUp
        && inventory.state() == Inventory.State.RUNNING
        && VolumeBackupKeys.of(spec).isPresent();
  }

  private static DestroyedData query(ServerData data, Inventory inventory, boolean backsUp)
      throws InterruptedException {

    List<Volume> saved = new ArrayList<>();
    Map<String, List<Loss>> byServer = new HashMap<>();
    if (savesVolumes(data.spec(), inventory, backsUp)) {
      ClusterVolumes volumes =
          ClusterVolumes.query(new ApiLists("the volumes", data.remote(), data.masters()));
      for (Server server : inventory.servers()) {
        NodeName node = Labels.node(server);
        List<Volume> its =
            volumes.on(data.nodeOf(server).value()).stream()
                .filter(volume -> !inventory.isDown(node) && LastBackup.canSave(volume))
                .toList();
        saved.addAll(its);
        byServer.put(
            server.id(),
            its.stream()
                .filter(LastBackup::isDumped)
                .map(volume ->
                    Loss.ofClaim(
                        node,
                        volume.claim().toString(),
                        "the changes after the last dump of " + volume.claim()))
                .toList());
      }
    }
    Set<ClaimName> claims = saved.stream().map(Volume::claim).collect(Collectors.toSet());
    data.on(inventory.servers(), _ -> claims).forEach((id, losses) -> add(byServer, id, losses));
    return new DestroyedData(saved.stream().distinct().toList(), byServer);
  }

  /** A server has the mark of a removal only after its data was saved or given up. */
  private static DestroyedData unknown(Inventory inventory, Map<String, List<Loss>> known) {
    Map<String, List<Loss>> byServer = new HashMap<>(known);
    for (Server server : inventory.servers()) {
      if (inventory.state() != Inventory.State.NEW
          && !Labels.isUnfinished(server)
          && !Labels.isLeaving(server)) {
        add(
            byServer,
            server.id(),
            List.of(
                new Loss(
                    UNKNOWN,
                    Loss.POSSIBLY + "volumes that the cluster could not list",
                    Optional.of(Labels.node(server)),
                    true,
                    Loss.Kind.DATA)));
      }
    }
    return new DestroyedData(List.of(), byServer);
  }

  private static void add(Map<String, List<Loss>> byServer, String id, List<Loss> losses) {
    byServer.merge(
        id, losses, (first, second) -> Stream.concat(first.stream(), second.stream()).toList());
  }

  List<Loss> on(Server server) {
    return byServer.getOrDefault(server.id(), List.of());
  }

  List<Loss> losses() {
    return byServer.values().stream()
        .flatMap(List::stream)
        .distinct()
        .sorted(Comparator.comparing(Loss::text))
        .toList();
  }

  List<ClaimName> savedClaims() {
    return saved.stream()
        .map(Volume::claim)
        .sorted(Comparator.comparing(ClaimName::toString))
        .toList();
  }
}
