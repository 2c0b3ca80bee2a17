package dev.mainstay.features.servers;

import dev.mainstay.cluster.discovery.FindNodes;
import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.cluster.logbook.LogbookStore;
import dev.mainstay.cluster.logbook.LoggedSpec;
import dev.mainstay.features.servers.Inventory.State;
import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the servers and the members of a cluster. It changes nothing.
 *
 * <pre>
 * 1. List the servers. If that fails, continue with the members that this machine remembers.
 * 2. Decide which of them belong to this cluster. See {@link Ownership}.
 * 3. Read the stored configuration from any master. It names the members and their host keys.
 * 4. Look for each member that is not listed, so that a wrong listing is noticed.
 * 5. Without a stored configuration, the cluster is new only if every host shows that it is empty.
 * </pre>
 *
 * @param timeout how long the listing may take; if empty, as long as the provider allows
 */
public record TakeInventory(
    ClusterSpec file, Provider provider, Hosts hosts, Optional<Duration> timeout) {
  /** {@code suspects} are members whose response to a login also matters. */
  public Inventory take(Inventory remembered, Set<NodeName> suspects) throws InterruptedException {
    Listing listing = Listing.query(provider, file.name(), timeout);
    Ownership owner = Ownership.of(file.get(NodeGroups.KEY).id(), remembered, listing.ids());
    Inventory known = remembered.id().equals(owner.id()) ? remembered : Inventory.NONE;
    Inventory guess = Inventory.of(owner, listing, known.members(), known.last());

    Optional<StoredCluster> stored = StoredCluster.ofAny(file, hosts, possibleMasters(guess));
    if (stored.isPresent()) {
      return running(stored.get(), owner, listing, known, suspects);
    }
    if (owner.id().isEmpty() && listing.ids().size() > 1) {
      throw new Failure.Refused(
          ServerError.SERVERS_NOT_PROVEN,
          "the provider has several clusters named %s, with the IDs %s"
              .formatted(file.name(), String.join(" and ", listing.ids())),
          "Set `provider.id` to the label mainstay-id of your cluster's servers.");
    }
    Set<NodeName> doubtful = new HashSet<>(suspects);
    if (known.state() == State.LOST) {
      doubtful.addAll(known.unreachable());
    }
    return new InferInventory(file, hosts).from(guess, doubtful);
  }

  /** A guessed cluster must not respond in the place of a master that the file lists. */
  private List<NodeSpec> possibleMasters(Inventory guess) {
    List<NodeSpec> listed =
        NodeGroups.listedNodes(file).stream().filter(NodeSpec::isMaster).toList();
    if (!guess.isProven() && !listed.isEmpty()) {
      return listed;
    }
    // The role of a member is unknown if its group was deleted from the file.
    return guess.machines(file).stream()
        .filter(node ->
            node.isMaster()
                || (file.node(node.name()).isEmpty() && !NodeGroups.isInGroup(file, node.name())))
        .toList();
  }

  private Inventory running(
      StoredCluster stored,
      Ownership guess,
      Listing listing,
      Inventory known,
      Set<NodeName> suspects)
      throws InterruptedException {
    NodeGroups groups = stored.spec().get(NodeGroups.KEY);
    // A master of a group has shown that the guess is a running cluster. Its stored ID is ignored,
    // because a restored backup may have the ID of other servers.
    Ownership owner =
        NodeGroups.listedNodes(file).contains(stored.master())
            ? guess.byListedMaster(groups.id(), stored.clusterId())
            : guess;
    Inventory inventory =
        Inventory.of(
                owner,
                listing,
                stored.members(file).stream().map(known::withServerId).toList(),
                groups.after(known.last()).lastNumbers())
            .running(stored.spec());
    return withRecentChanges(
        listing.doubt().isEmpty() ? verified(inventory, suspects) : inventory, stored.master());
  }

  private Inventory verified(Inventory inventory, Set<NodeName> suspects)
      throws InterruptedException {
    Set<NodeName> unlisted = inventory.unlisted();
    Set<NodeName> unreachable =
        new FindNodes(hosts)
            .check(
                file,
                inventory.members().stream()
                    .filter(member ->
                        unlisted.contains(member.name()) || suspects.contains(member.name()))
                    .map(member -> member.in(file))
                    .toList())
            .missing();
    Inventory checked = inventory.withUnreachable(unreachable);
    for (Member member : inventory.members()) {
      Optional<String> doubt =
          !unlisted.contains(member.name())
              ? Optional.empty()
              : unreachable.contains(member.name())
                  ? whyItMayExist(member)
                  : Optional.of(member.name() + " responds, but the provider does not list it");
      if (doubt.isPresent()) {
        return checked.doubting(doubt.get());
      }
    }
    return inventory.servers().isEmpty() && !suspects.containsAll(unlisted)
        ? checked.doubting(
            "the provider lists none of the cluster's servers; if they are gone, name each with"
                + " `--replace`")
        : checked;
  }

  /** A server that is off does not respond, so only the provider can confirm its deletion. */
  private Optional<String> whyItMayExist(Member member) throws InterruptedException {
    try {
      return member.serverId().isEmpty()
          ? Optional.empty()
          : provider
              .get(member.serverId())
              .filter(member::runsOn)
              .map(_ ->
                  "the server of " + member.name() + " exists, but the provider does not list it");
    } catch (Failure unknown) {
      return Optional.of(unknown.what());
    }
  }

  /**
   * The stored configuration lags during a replacement or an upgrade by autopilot, and after the
   * restore of an older backup.
   */
  private Inventory withRecentChanges(Inventory inventory, NodeSpec master)
      throws InterruptedException {
    List<Server> unused =
        inventory.unused(file).stream()
            .filter(server -> Labels.isReady(server) && server.hasState("running"))
            .toList();
    if (unused.isEmpty()) {
      return inventory;
    }
    Logbook logbook = new LogbookStore(hosts).read(List.of(master)).logbook();
    Set<String> retired = logbook.retired();
    Optional<ClusterSpec> logged = LoggedSpec.tryDecode(logbook);
    Set<NodeName> gone = inventory.unlisted();
    gone.retainAll(inventory.unreachable());
    // A newcomer in a complete cluster is left to the plan.
    List<Member> candidates =
        unused.stream()
            .map(Member::of)
            .filter(member ->
                !retired.contains(member.name().value())
                    && !inventory.hasMember(member.name())
                    && NodeGroups.isInGroup(file, member.name())
                    && (!gone.isEmpty()
                        || inventory.hasUsed(file, member.name())
                        || logged.flatMap(spec -> spec.node(member.name())).isPresent()))
            .toList();
    Map<NodeName, Integer> generations =
        new FindNodes(hosts)
            .check(file, candidates.stream().map(member -> member.in(file)).toList())
            .present();
    List<Member> nodes =
        candidates.stream()
            .filter(member -> generations.getOrDefault(member.name(), 0) > 0)
            .toList();
    return inventory.withMembers(
        Stream.concat(
                inventory.members().stream()
                    .filter(member ->
                        !retired.contains(member.name().value())
                            && (nodes.isEmpty() || !gone.contains(member.name()))),
                nodes.stream())
            .toList());
  }
}
