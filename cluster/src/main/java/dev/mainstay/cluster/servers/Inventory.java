package dev.mainstay.cluster.servers;

import dev.mainstay.cluster.providers.Server;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.model.provider.NodeGroups;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
 * @param isProven whether a login or the user has shown that {@code id} is this cluster's
 * @param members those of the last stored configuration that was read, at their current addresses
 * @param last the highest node number of each group in that configuration
 * @param servers the listed servers with this ID
 * @param unreachable the members that were checked and did not respond
 * @param doubt why no server may be created or deleted now; otherwise empty
 */
public record Inventory(
    String id,
    boolean isProven,
    State state,
    List<Member> members,
    Map<String, Integer> last,
    List<Server> servers,
    Set<NodeName> unreachable,
    String doubt) {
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
  }

  /** The same, but no server may be created or deleted. */
  public Inventory doubting(String why) {
    return new Inventory(id, isProven, state, members, last, servers, unreachable, why);
  }

  /** The same for a run that creates servers with {@code otherId}. */
  public Inventory owning(String otherId) {
    return new Inventory(otherId, true, state, members, last, servers, unreachable, doubt);
  }

  public Optional<Server> serverOf(Member member) {
    return servers.stream().filter(member::runsOn).findFirst();
  }

  /** Each server on which Kubernetes may be installed. */
  public List<Member> readyServers() {
    return servers.stream().filter(Labels::isReady).map(Member::of).toList();
  }

  public boolean knows(NodeName name) {
    return unreachable.contains(name)
        || Stream.concat(members.stream().map(Member::name), servers.stream().map(Labels::node))
            .anyMatch(name::equals);
  }

  int lastOf(ClusterSpec file, NodeGroup group) {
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
            .limit(group.count())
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
    NodeGroups groups = file.get(NodeGroups.KEY);
    return NodeGroups.withMembers(file, nodes)
        .with(NodeGroups.KEY, groups.with(id, groups.groups()).after(last));
  }

  Inventory withMembers(List<Member> others) {
    return new Inventory(id, isProven, state, others, last, servers, unreachable, doubt);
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
