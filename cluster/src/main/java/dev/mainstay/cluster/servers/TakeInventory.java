package dev.mainstay.cluster.servers;

import dev.mainstay.cluster.autopilot.logbook.LogbookStore;
import dev.mainstay.cluster.discovery.FindNodes;
import dev.mainstay.cluster.providers.Provider;
import dev.mainstay.cluster.providers.Server;
import dev.mainstay.cluster.servers.Inventory.State;
import dev.mainstay.cluster.stored.RecallDescription;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.ssh.Hosts;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the servers and the members of a cluster. It changes nothing.
 *
 * <pre>
 * 1. List the servers. If that fails, continue with the members that this machine remembers.
 * 2. Read the stored configuration from any master. It names the members and their host keys.
 * 3. Try to log in to each member that is not listed, so that a wrong listing is noticed.
 * 4. Without a stored configuration, the cluster is new only if every host shows that it is empty.
 * </pre>
 */
public record TakeInventory(ClusterSpec file, Provider provider, Hosts hosts) {
  private record Stored(NodeSpec master, String clusterId, ClusterSpec spec) {}

  /** {@code suspects} are members whose response to a login also matters. */
  public Inventory take(Inventory remembered, Set<NodeName> suspects) throws InterruptedException {
    List<Server> listing = List.of();
    Set<String> ids = new TreeSet<>();
    String doubt = "";
    try {
      listing =
          provider.servers(file.name().value()).stream()
              .filter(server -> server.label(Provider.CLUSTER).equals(file.name().value()))
              .toList();
      listing.forEach(server -> ids.add(server.label(Provider.ID)));
      if (ids.isEmpty()) {
        provider.resources(file.name().value()).forEach(resource -> ids.add(resource.clusterId()));
      }
      ids.removeIf(id -> !NodeName.isValid(id));
    } catch (Failure unknown) {
      doubt = unknown.what();
    }
    String given = file.get(NodeGroups.KEY).id();
    boolean isRemembered =
        remembered.isProven()
            && (given.isEmpty() || given.equals(remembered.id()))
            && (!remembered.members().isEmpty() || ids.isEmpty() || ids.contains(remembered.id()));
    Inventory known =
        isRemembered ? remembered : given.isEmpty() ? Inventory.NONE : Inventory.NONE.owning(given);
    String id = known.isProven() || ids.size() != 1 ? known.id() : ids.iterator().next();
    Inventory guess =
        listed(id, known.isProven(), State.UNKNOWN, known.members(), known.last(), listing, doubt);
    Optional<Stored> stored =
        recall(
            guess.machines(file).stream()
                .filter(node ->
                    node.isMaster()
                        || (file.node(node.name()).isEmpty()
                            && !NodeGroups.isInGroup(file, node.name())))
                .toList());
    if (stored.isPresent()) {
      return corrected(
          verified(running(stored.get(), guess, listing), suspects), stored.get().master());
    }
    if (id.isEmpty() && ids.size() > 1) {
      throw new Failure.Refused(
          ServerError.SERVERS_NOT_PROVEN,
          "the provider has several clusters named %s, with the IDs %s"
              .formatted(file.name(), String.join(" and ", ids)),
          "Set `provider.id` to the label mainstay-id of your cluster's servers.");
    }
    return new InferInventory(file, hosts)
        .from(
            guess,
            remembered.state() == State.LOST && remembered.id().equals(id)
                ? Stream.concat(suspects.stream(), remembered.unreachable().stream())
                    .collect(Collectors.toSet())
                : suspects);
  }

  private static Inventory listed(
      String id,
      boolean isProven,
      State state,
      List<Member> members,
      Map<String, Integer> last,
      List<Server> listing,
      String doubt) {
    List<Server> own =
        listing.stream()
            .filter(server -> Labels.belongsTo(server, id))
            .sorted(Comparator.comparing(Server::name).thenComparing(Server::id))
            .toList();
    return new Inventory(
        id,
        isProven,
        state,
        members.stream()
            .map(member ->
                own.stream()
                    .filter(server -> member.runsOn(server) && Labels.isReady(server))
                    .findFirst()
                    .map(Member::of)
                    .orElse(member))
            .toList(),
        last,
        own,
        Set.of(),
        doubt);
  }

  /** The first response counts, so a dead master causes no delay. */
  private Optional<Stored> recall(List<NodeSpec> masters) throws InterruptedException {
    if (masters.isEmpty()) {
      return Optional.empty();
    }
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      return Optional.of(
          threads.invokeAny(
              masters.stream()
                  .<Callable<Stored>>map(master ->
                      () -> {
                        RecallDescription.Recalled recalled =
                            new RecallDescription(hosts).recall(master);
                        return new Stored(
                            master,
                            recalled.clusterId(),
                            ClusterFile.decodeStored(
                                    recalled.file(), Path.of("stored"), Path.of("/"))
                                .filter(spec -> spec.name().equals(file.name()))
                                .orElseThrow());
                      })
                  .toList()));
    } catch (ExecutionException _) {
      return Optional.empty();
    }
  }

  private Inventory running(Stored stored, Inventory guess, List<Server> listing) {
    NodeGroups groups = stored.spec().get(NodeGroups.KEY);
    // A restored backup may have the ID of other servers. A cluster that gets its first provider
    // uses its own ID.
    boolean hasAnswered = NodeGroups.isInGroup(file, stored.master().name());
    String id =
        Stream.of(
                hasAnswered ? guess.id() : "",
                groups.id(),
                guess.isProven() ? guess.id() : "",
                stored.clusterId())
            .filter(text -> !text.isEmpty())
            .findFirst()
            .orElseThrow();
    List<Member> members =
        stored.spec().nodes().stream()
            .filter(NodeSpec::hasKnownAddress)
            .filter(node ->
                NodeGroups.isInGroup(file, node.name())
                    || (NodeGroups.isInGroup(stored.spec(), node.name())
                        && file.machine(node.name()).isEmpty()))
            .map(Member::of)
            .toList();
    members.stream()
        .filter(member -> member.hostKey().isEmpty())
        .findFirst()
        .ifPresent(member -> {
          throw new Failure.Refused(
              ServerError.SERVERS_NOT_PROVEN,
              member.name() + " is a listed node of the cluster, but a group now claims its name",
              "Keep listing the node, and give the group another name.");
        });
    Map<String, Integer> last = groups.after(guess.last()).lastNumbers();
    return listed(id, true, State.RUNNING, members, last, listing, guess.doubt());
  }

  private Inventory verified(Inventory inventory, Set<NodeName> suspects)
      throws InterruptedException {
    if (!inventory.doubt().isEmpty()) {
      return inventory;
    }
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
    String doubt =
        unlisted.stream()
            .filter(name -> !unreachable.contains(name))
            .findFirst()
            .map(name -> name + " responds, but the provider does not list it")
            .orElse(
                inventory.servers().isEmpty() && !suspects.containsAll(unlisted)
                    ? "the provider lists none of the cluster's servers; if they are gone, name"
                        + " each with `--replace`"
                    : "");
    return new Inventory(
        inventory.id(),
        true,
        State.RUNNING,
        inventory.members(),
        inventory.last(),
        inventory.servers(),
        unreachable,
        doubt);
  }

  /**
   * The stored configuration lags during a replacement by autopilot, and after the restore of an
   * older backup.
   */
  private Inventory corrected(Inventory inventory, NodeSpec master) throws InterruptedException {
    List<Server> unused =
        inventory.unused(file).stream()
            .filter(server -> Labels.isReady(server) && server.hasState("running"))
            .toList();
    if (unused.isEmpty()) {
      return inventory;
    }
    Set<String> retired = new LogbookStore(hosts).read(List.of(master)).logbook().retired();
    Set<NodeName> gone = inventory.unlisted();
    gone.retainAll(inventory.unreachable());
    // A newcomer in a complete cluster is left to the plan.
    List<Member> candidates =
        unused.stream()
            .map(Member::of)
            .filter(member ->
                !retired.contains(member.name().value())
                    && inventory.members().stream()
                        .map(Member::name)
                        .noneMatch(member.name()::equals)
                    && NodeGroups.groupOf(file, member.name())
                        .filter(group ->
                            !gone.isEmpty()
                                || group.numberOf(member.name()) <= inventory.lastOf(file, group))
                        .isPresent())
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
