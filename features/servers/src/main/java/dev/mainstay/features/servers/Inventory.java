package dev.mainstay.features.servers;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.mainstay.features.servers.providers.LoadBalancer;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.PoolSpec;
import dev.mainstay.model.SshSpec;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.model.provider.Placement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the provider and the cluster say about the servers.
 *
 * @param id empty if nothing has been created yet
 * @param isProven see {@link Ownership}
 * @param members those of the last stored configuration that was read, at their current addresses
 * @param last the highest node number of each group in that configuration
 * @param servers the listed servers with this ID
 * @param unreachable the members that were checked and did not respond
 * @param doubt why no server may be created or deleted now; otherwise empty
 * @param stored the stored configuration, if it was just read
 * @param balancer the load balancer when it was last seen
 */
public record Inventory(
    String id,
    boolean isProven,
    State state,
    List<Member> members,
    Map<String, Integer> last,
    List<Server> servers,
    Set<NodeName> unreachable,
    String doubt,
    @JsonIgnore Optional<ClusterSpec> stored,
    Optional<LoadBalancer> balancer) {
  public static final Inventory NONE =
      new Inventory("", false, State.NEW, List.of(), Map.of(), List.of(), Set.of(), "");

  /** The state of the cluster. */
  public enum State {
    /** Every host has shown that it is not a node. */
    NEW,
    /** A master has provided the stored configuration. */
    RUNNING,
    /** The cluster has existed, but the servers of its masters are gone. */
    LOST,
    UNKNOWN
  }

  public Inventory {
    members = List.copyOf(members);
    last = Map.copyOf(last);
    servers = List.copyOf(servers);
    unreachable = Set.copyOf(unreachable);
    stored = Objects.requireNonNullElse(stored, Optional.empty());
    balancer = Objects.requireNonNullElse(balancer, Optional.empty());
  }

  /** An inventory without a stored configuration. */
  public Inventory(
      String id,
      boolean isProven,
      State state,
      List<Member> members,
      Map<String, Integer> last,
      List<Server> servers,
      Set<NodeName> unreachable,
      String doubt) {
    this(
        id,
        isProven,
        state,
        members,
        last,
        servers,
        unreachable,
        doubt,
        Optional.empty(),
        Optional.empty());
  }

  /** The servers of {@code owner}, and the {@code members} at the addresses in the listing. */
  static Inventory of(
      Ownership owner, Listing listing, List<Member> members, Map<String, Integer> last) {
    List<Server> own = owner.among(listing.servers());
    return new Inventory(
        owner.id(),
        owner.isProven(),
        State.UNKNOWN,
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
        listing.doubt());
  }

  Inventory running(ClusterSpec applied) {
    return new Inventory(
        id,
        isProven,
        State.RUNNING,
        members,
        last,
        servers,
        unreachable,
        doubt,
        Optional.of(applied),
        balancer);
  }

  Inventory withUnreachable(Set<NodeName> others) {
    return new Inventory(
        id, isProven, state, members, last, servers, others, doubt, stored, balancer);
  }

  public Inventory withBalancer(Optional<LoadBalancer> other) {
    return new Inventory(
        id, isProven, state, members, last, servers, unreachable, doubt, stored, other);
  }

  /** The same, but no server may be created or deleted. */
  public Inventory doubting(String why) {
    return new Inventory(
        id, isProven, state, members, last, servers, unreachable, why, stored, balancer);
  }

  /** The same for a run that creates servers with {@code otherId}. */
  public Inventory owning(String otherId) {
    return new Inventory(
        otherId, true, state, members, last, servers, unreachable, doubt, stored, balancer);
  }

  public Optional<Server> serverOf(Member member) {
    return servers.stream().filter(member::runsOn).findFirst();
  }

  /** The server of a node of a group. */
  public Optional<Server> serverOf(NodeSpec node) {
    return serverOf(Member.of(node));
  }

  public boolean hasMember(NodeName name) {
    return members.stream().map(Member::name).anyMatch(name::equals);
  }

  /** Release 0.2.0 has stored no server IDs, but an earlier inventory may have seen the server. */
  Member withServerId(Member member) {
    String serverId =
        Stream.concat(Stream.of(member), Stream.concat(members.stream(), readyServers().stream()))
            .filter(
                one -> one.name().equals(member.name()) && one.hostKey().equals(member.hostKey()))
            .map(Member::serverId)
            .filter(known -> !known.isEmpty())
            .findFirst()
            .orElse("");
    return new Member(
        member.name(), member.address(), member.sshAddress(), member.hostKey(), serverId);
  }

  /** Each server on which Kubernetes may be installed. */
  public List<Member> readyServers() {
    return servers.stream().filter(Labels::isReady).map(Member::of).toList();
  }

  /** Whether an interrupted destroy has marked the server of a member. */
  public boolean isBeingDestroyed() {
    return members.stream()
        .flatMap(member -> serverOf(member).stream())
        .anyMatch(Labels::isMarkedByDestroy);
  }

  /** Whether the member does not respond, or its server is off. */
  public boolean isDown(NodeName name) {
    return unreachable.contains(name)
        || members.stream()
            .filter(member -> member.name().equals(name))
            .flatMap(member -> serverOf(member).stream())
            .anyMatch(server -> server.hasState("off"));
  }

  public boolean knows(NodeName name) {
    return unreachable.contains(name)
        || hasMember(name)
        || servers.stream().map(Labels::node).anyMatch(name::equals);
  }

  /** Whether {@code name} belongs to a group whose numbers have reached it. */
  public boolean hasUsed(ClusterSpec file, NodeName name) {
    return NodeGroups.groupOf(file, name)
        .filter(group -> group.numberOf(name) <= lastOf(file, group))
        .isPresent();
  }

  /** The highest number that a node of {@code group} has had. */
  public int lastOf(ClusterSpec file, NodeGroup group) {
    return Math.max(
        file.get(NodeGroups.KEY).lastNumbers().getOrDefault(group.name(), 0),
        last.getOrDefault(group.name(), 0));
  }

  /** The servers that are neither members nor machines that {@code file} lists. */
  List<Server> unused(ClusterSpec file) {
    List<NodeSpec> listed =
        file.machines().stream().filter(node -> !NodeGroups.isInGroup(file, node.name())).toList();
    return servers.stream()
        .filter(server -> members.stream().noneMatch(member -> member.runsOn(server)))
        .filter(server ->
            listed.stream()
                .noneMatch(node ->
                    node.name().equals(Labels.node(server))
                        || List.of(server.address(), server.sshAddress())
                            .contains(node.address().value())))
        .toList();
  }

  /** The unused servers that have never been nodes, one for each name. */
  List<Server> newcomers(ClusterSpec file, NodeGroup group) {
    Map<Integer, Server> byNumber = new TreeMap<>();
    unused(file).stream()
        .filter(server -> group.numberOf(Labels.node(server)) > lastOf(file, group))
        .forEach(server ->
            byNumber.merge(
                group.numberOf(Labels.node(server)),
                server,
                (one, other) -> Labels.isReady(one) ? one : other));
    return List.copyOf(byNumber.values());
  }

  /**
   * {@code file} with the nodes that it has now. Without a stored configuration, the listing
   * supplies them.
   */
  public ClusterSpec current(ClusterSpec file) {
    List<Member> nodes = new ArrayList<>(members);
    if (state == State.LOST) {
      nodes.removeIf(member -> unreachable.contains(member.name()));
    }
    for (NodeGroup group : file.get(NodeGroups.KEY).groups()) {
      if (state != State.RUNNING && nodes.stream().map(Member::name).noneMatch(group::has)) {
        newcomers(file, group).stream()
            .filter(server ->
                Labels.isReady(server)
                    && (state != State.LOST || !unreachable.contains(Labels.node(server))))
            .sorted(Comparator.comparing(server -> server.hasState("off")))
            .limit(group.max())
            .map(Member::of)
            .forEach(nodes::add);
      }
    }
    return with(file, nodes);
  }

  /**
   * {@code file} with these members in its groups. If that leaves no master, no node has a server.
   */
  public ClusterSpec with(ClusterSpec file, List<Member> wanted) {
    List<NodeSpec> nodes =
        wanted.stream()
            .filter(member -> NodeGroups.isInGroup(file, member.name()))
            .map(member -> member.in(file))
            .toList();
    if (Stream.concat(NodeGroups.listedNodes(file).stream(), nodes.stream())
        .noneMatch(NodeSpec::isMaster)) {
      return NodeGroups.withoutServers(file);
    }
    return withHistory(NodeGroups.withMembers(file, nodes))
        .with(Placement.KEY, PlannedZones.placements(servers));
  }

  /** {@code file} with the ID, the load balancer, and what only the stored configuration has. */
  public ClusterSpec withHistory(ClusterSpec file) {
    NodeGroups groups = file.get(NodeGroups.KEY);
    return file.with(
            NodeGroups.KEY, groups.with(id, groups.groups()).after(last).inheriting(applied()))
        .with(LoadBalancer.KEY, balancer);
  }

  private NodeGroups applied() {
    return stored.map(spec -> spec.get(NodeGroups.KEY)).orElse(NodeGroups.KEY.absent());
  }

  /** The highest count that the group had at the last apply. */
  int appliedCount(NodeGroup group) {
    return applied().groups().stream()
        .filter(other -> other.name().equals(group.name()))
        .mapToInt(NodeGroup::max)
        .findFirst()
        .orElse(group.max());
  }

  /**
   * Like {@link #with}, but also with the members that {@code file} no longer asks for. Their
   * groups, pools and counts stay as they were applied, so that a later plan still sees why they
   * leave.
   */
  public ClusterSpec keeping(ClusterSpec file, List<Member> wanted) {
    NodeGroups groups = file.get(NodeGroups.KEY);
    Map<String, NodeGroup> all = new LinkedHashMap<>();
    groups.groups().forEach(group -> all.put(group.name(), group));
    Map<String, PoolSpec> pools = new HashMap<>(file.pools());
    for (NodeGroup old : applied().groups()) {
      int staying =
          (int) Math.min(old.max(), wanted.stream().map(Member::name).filter(old::has).count());
      NodeGroup group = all.get(old.name());
      if (group != null) {
        all.put(old.name(), group.holding(staying));
      } else if (wanted.stream().map(Member::name).anyMatch(old::has)) {
        NodeSpec template = old.template();
        SshSpec login = file.masters().getFirst().ssh().ofAnotherHost();
        all.put(old.name(), new NodeGroup(template, staying, staying).with(login));
        template
            .pool()
            .ifPresent(pool ->
                stored
                    .map(spec -> spec.pools().get(pool))
                    .ifPresent(settings -> pools.putIfAbsent(pool, settings)));
      }
    }
    return with(
        file.withPools(pools)
            .with(NodeGroups.KEY, groups.with(groups.id(), List.copyOf(all.values()))),
        wanted);
  }

  Inventory withMembers(List<Member> others) {
    return new Inventory(
        id, isProven, state, others, last, servers, unreachable, doubt, stored, balancer);
  }

  /** The failure for a change of the servers while there is a {@link #doubt}. */
  public Failure refusal() {
    return new Failure.Failed(
        ServerError.SERVERS_UNKNOWN,
        "provider",
        "no server can be created or deleted, because " + doubt,
        "Fix the cause, and check that the credentials belong to the right project. Other commands"
            + " keep working.");
  }

  /** The failure for any change of a cluster that this cluster file may not mean. */
  public Optional<Failure> unproven(ClusterSpec file) {
    return isProven || (servers.isEmpty() && members.isEmpty())
        ? Optional.empty()
        : Optional.of(
            new Failure.Refused(
                ServerError.SERVERS_NOT_PROVEN,
                "provider",
                "a cluster named %s exists, but nothing shows that this cluster file means it"
                    .formatted(file.name()),
                "Mainstay does not change that cluster. If it is the right one, set `provider.id` to %s. Otherwise, choose another `name`."
                    .formatted(id)));
  }

  /** The members without a listed server, in a new set. */
  public Set<NodeName> unlisted() {
    return members().stream()
        .filter(member -> serverOf(member).isEmpty())
        .map(Member::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Every machine that may be a node. */
  List<NodeSpec> machines(ClusterSpec file) {
    Map<NodeName, NodeSpec> all = new LinkedHashMap<>();
    NodeGroups.listedNodes(file).forEach(node -> all.put(node.name(), node));
    Stream.concat(members().stream(), unused(file).stream().filter(Labels::isReady).map(Member::of))
        .forEach(member -> all.putIfAbsent(member.name(), member.in(file)));
    return List.copyOf(all.values());
  }
}
