package dev.mainstay.features.servers.removal;

import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.gate.AnnouncedLosses;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.FanOut;
import dev.mainstay.features.servers.Departure;
import dev.mainstay.features.servers.Labels;
import dev.mainstay.features.servers.Member;
import dev.mainstay.features.servers.ServerError;
import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.Disk;
import dev.mainstay.features.volumes.LossPolicy;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.data.FindVolumeData;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeSpec;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds what is lost with a server: the data of its node, and the disks that a user has added.
 *
 * @param masters those that may be queried; empty if the cluster does not run
 */
public record ServerData(
    Provider provider, ClusterSpec spec, RemoteScripts remote, List<NodeSpec> masters) {
  /**
   * The losses by the ID of the server.
   *
   * @param saved the claims that leave a server before it is deleted
   * @throws Failure.Failed if no master responds
   */
  public Map<String, List<Loss>> on(List<Server> servers, Function<Server, Set<ClaimName>> saved)
      throws InterruptedException {
    // A restore of etcd can make the cluster forget a node that has volumes.
    List<NodeSpec> strays =
        servers.stream()
            .filter(server ->
                spec.has(BuiltInAddon.LOCAL_STORAGE)
                    && Labels.isReady(server)
                    && !server.hasState("off")
                    && spec.node(Labels.node(server)).isEmpty())
            .map(server -> Member.of(server).in(spec))
            .toList();
    return on(
        new FindVolumeData(new VolumeContext(spec, remote, masters, strays, Clock.systemUTC())),
        servers,
        saved);
  }

  private Map<String, List<Loss>> on(
      FindVolumeData nodes, List<Server> servers, Function<Server, Set<ClaimName>> saved)
      throws InterruptedException {
    Iterator<List<Loss>> disks = FanOut.map(servers, this::addedDisks).iterator();
    Map<String, List<Loss>> data = new HashMap<>();
    for (Server server : servers) {
      List<Loss> losses = new ArrayList<>();
      if (!masters.isEmpty() && !Labels.isUnfinished(server)) {
        losses.addAll(nodes.on(nodeOf(server), saved.apply(server)));
      }
      losses.addAll(disks.next());
      data.put(server.id(), losses);
    }
    return data;
  }

  /**
   * The claims that an apply takes off each server: those that move, and those that follow their
   * own policy because their node is dead.
   *
   * @param moves the result of {@link #moves}
   * @param dead the servers of the nodes that are down
   */
  public Function<Server, Set<ClaimName>> saved(
      Map<String, Map<String, Long>> moves, List<Server> dead) {
    if (masters.isEmpty() || !spec.has(BuiltInAddon.LOCAL_STORAGE)) {
      return _ -> Set.of();
    }
    ClusterVolumes volumes = ClusterVolumes.query(new ApiLists("the volumes", remote, masters));
    return server -> {
      String node = nodeOf(server).value();
      Set<ClaimName> claims = new HashSet<>(moved(server, moves));
      volumes.on(node).stream()
          .filter(volume -> dead.contains(server) && volume.policy().kind() != LossPolicy.Kind.WAIT)
          .forEach(volume -> claims.add(volume.claim()));
      volumes.transfers().stream()
          .filter(transfer ->
              transfer.kind().followsLoss()
                  && transfer.needs(node)
                  && transfer.source().equals(node))
          .forEach(transfer -> claims.addAll(transfer.claims()));
      return claims;
    };
  }

  /** The size of each volume that can move away, by the ID of the server and the claim. */
  public Map<String, Map<String, Long>> moves(List<Server> servers) throws InterruptedException {
    if (servers.isEmpty() || masters.isEmpty() || !spec.has(BuiltInAddon.LOCAL_STORAGE)) {
      return Map.of();
    }
    ClusterVolumes volumes = ClusterVolumes.query(new ApiLists("the volumes", remote, masters));
    Iterator<Map<String, Long>> sizes =
        FanOut.map(servers, server -> measure(server, volumes)).iterator();
    return servers.stream().collect(Collectors.toMap(Server::id, _ -> sizes.next()));
  }

  /** Nothing can move from a node that does not respond. */
  private Map<String, Long> measure(Server server, ClusterVolumes volumes)
      throws InterruptedException {
    Map<String, String> directories = volumes.movableFrom(nodeOf(server).value());
    Optional<NodeSpec> node = spec.node(Labels.node(server));
    if (directories.isEmpty() || node.isEmpty()) {
      return Map.of();
    }
    try {
      Iterator<Disk.Directory> measured =
          Disk.query(remote, node.get(), List.copyOf(directories.values()))
              .directories()
              .iterator();
      return directories.keySet().stream()
          .collect(Collectors.toMap(claim -> claim, _ -> measured.next().bytes()));
    } catch (Failure.Unreachable _) {
      return Map.of();
    }
  }

  private static Set<ClaimName> moved(Server server, Map<String, Map<String, Long>> moves) {
    return moves.getOrDefault(server.id(), Map.of()).keySet().stream()
        .map(ClaimName::parse)
        .collect(Collectors.toSet());
  }

  public KubernetesName nodeOf(Server server) {
    return new KubernetesName(Labels.node(server) + spec.nodeNames().suffix(spec.domain()));
  }

  /** A server on a dead host cannot be inspected, but its node must still be replaceable. */
  private List<Loss> addedDisks(Server server) throws InterruptedException {
    List<String> disks;
    try {
      disks = provider.addedDisks(server);
    } catch (Failure _) {
      disks = List.of(Loss.POSSIBLY + "added disks, which the provider could not list");
    }
    return disks.stream().map(disk -> Loss.ofNode(Labels.node(server), "disks", disk)).toList();
  }

  /** Refuses if the server now has data that its plan did not name, or a move still needs it. */
  public void refuseUnannounced(Departure departure) throws InterruptedException {
    refuseUnannounced(departure, false);
  }

  /** {@code isBeforeMoves} says whether its volumes are still to be moved. */
  public void refuseUnannounced(Departure departure, boolean isBeforeMoves)
      throws InterruptedException {
    Server server = departure.server().orElseThrow();
    Set<ClaimName> saved = isBeforeMoves ? moved(server, moves(List.of(server))) : Set.of();
    if (!masters.isEmpty() && !Labels.isUnfinished(server)) {
      Optional<Transfer> open =
          new FindVolumeData(remote, masters).unfinishedTransfer(nodeOf(server), saved);
      if (open.isPresent()) {
        throw open.get().refusal(spec);
      }
    }
    // The plan has inspected the disks. By now, the node has left the cluster file.
    List<Loss> added =
        new AnnouncedLosses(departure.removal().data())
            .missing(
                on(new FindVolumeData(remote, masters), List.of(server), _ -> saved)
                    .getOrDefault(server.id(), List.of()));
    if (!added.isEmpty()) {
      throw new Failure.Refused(
          ServerError.SERVER_IN_USE,
          departure.node().value(),
          "the server was kept, because it has data that the plan did not name: "
              + Loss.join(added),
          "Run the same command again to see the current plan.");
    }
  }
}
