package dev.mainstay.operations.servers;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.Inventory.State;
import dev.mainstay.features.servers.Member;
import dev.mainstay.features.servers.ServerError;
import dev.mainstay.features.servers.ServerPlan;
import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.provider.NodeGroups;
import java.util.List;

/** Keeps an apply from starting a new cluster in the place of one that exists, or has existed. */
record RefuseSecondCluster(ProvidedCluster provided, Inventory inventory) {
  /** {@code wantsNewServers} is true if the command only creates servers, or replaces some. */
  void check(boolean wantsNewServers) throws InterruptedException {
    if (inventory.state() == State.LOST && !wantsNewServers) {
      throw mastersLost();
    }
    // All its nodes would get successors, which would start an empty cluster.
    if (inventory.state() != State.LOST && inventory.isBeingDestroyed()) {
      throw new Failure.Refused(
          ServerError.DESTROY_UNFINISHED,
          "an interrupted `destroy` has marked the servers of cluster %s for deletion"
              .formatted(provided.file().name()),
          Message.of(
              "Nothing was changed. Run %s to finish the deletion. To get the cluster back from its"
                  + " backups, then run %s.",
              mainstay("destroy"), mainstay("rebuild --identity KEY")));
    }
    boolean isEmpty = inventory.state() == State.NEW && inventory.servers().isEmpty();
    if (!hasMasters()
        && (inventory.state() == State.RUNNING
            || (isEmpty && !provided.unlistedLogins().isEmpty()))) {
      throw new Failure.Refused(
          ServerError.MASTER_SERVERS_LOST,
          "cluster %s was created earlier, but the cluster file includes none of its masters"
              .formatted(provided.file().name()),
          Message.of(
              "Nothing was changed. Keep the current masters in the file until a new group has"
                  + " joined. To start over, run %s.",
              mainstay("destroy")));
    }
    if (isEmpty && inventory.doubt().isEmpty()) {
      refuseRenaming();
    }
  }

  /** A new master can only join through an old one. Without any, it would start from scratch. */
  ServerPlan requireMaster(ServerPlan plan) {
    List<Member> staying = plan.members().stream().filter(inventory.members()::contains).toList();
    if (inventory.state() == State.RUNNING
        && !hasMasters(inventory.with(provided.file(), staying))) {
      throw new Failure.Refused(
          ServerError.MASTER_SERVERS_LOST,
          "each master of cluster %s is marked for deletion or does not respond"
              .formatted(provided.file().name()),
          Message.of(
              "Nothing was changed. Bring a master back, or remove the label `mainstay-leaving`"
                  + " from the server of one that still works. To start over, run %s.",
              mainstay("destroy")));
    }
    return plan;
  }

  private void refuseRenaming() throws InterruptedException {
    String name = provided.file().name().value();
    String id = provided.file().get(NodeGroups.KEY).id();
    List<Server> servers = id.isEmpty() ? List.of() : provided.provider().serversWithId(name, id);
    for (Server server : servers) {
      if (!server.label(Provider.CLUSTER).equals(name)) {
        throw new Failure.Refused(
            ServerError.SERVERS_NOT_PROVEN,
            "`provider.id` belongs to the cluster %s, but the cluster file has the name %s"
                .formatted(server.label(Provider.CLUSTER), name),
            "Nothing was changed. A cluster cannot be renamed, so restore `name`. For a second"
                + " cluster, also choose another `provider.id`.");
      }
    }
  }

  boolean hasMasters() {
    return hasMasters(inventory.current(provided.file()));
  }

  private static boolean hasMasters(ClusterSpec spec) {
    return spec.masters().getFirst().hasMachine();
  }

  Failure mastersLost() {
    return new Failure.Refused(
        ServerError.MASTER_SERVERS_LOST,
        "cluster %s was created earlier, but none of its masters is left"
            .formatted(provided.file().name()),
        Message.of(
            "%s If the masters are permanently lost, run %s. To start over, run %s.",
            hasMasters()
                ? "New servers are ready."
                : "Nothing was changed. Check that the credentials belong to the right project.",
            mainstay("rebuild --identity KEY"),
            mainstay("destroy")));
  }
}
