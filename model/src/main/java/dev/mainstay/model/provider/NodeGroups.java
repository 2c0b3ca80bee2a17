package dev.mainstay.model.provider;

import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.MachineSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.PoolSpec;
import dev.mainstay.model.Setting;
import dev.mainstay.model.SshSpec;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The servers that a cluster file asks for. This is separate from {@link ProviderAccess} and refers
 * to no local file, so that a pending edit does not block autopilot.
 *
 * @param id marks everything that belongs to the cluster at its provider; empty until it is known
 * @param lastNumbers the highest node number of each group, including the groups that were removed
 */
public record NodeGroups(
    String id,
    MachineSpec machine,
    List<Cidr> allow,
    LoginKeys keys,
    Optional<Integer> maxMonthly,
    Map<String, Integer> lastNumbers,
    List<NodeGroup> groups) {
  public static final Setting<NodeGroups> KEY =
      Setting.of(
          "node groups",
          new NodeGroups(
              "",
              MachineSpec.NONE,
              List.of(),
              LoginKeys.NONE,
              Optional.empty(),
              Map.of(),
              List.of()));

  public NodeGroups {
    allow = List.copyOf(allow);
    lastNumbers = Collections.unmodifiableMap(new TreeMap<>(lastNumbers));
    groups = List.copyOf(groups);
  }

  /** The group of a node or spare; empty if the cluster file lists that machine. */
  public static Optional<NodeGroup> groupOf(ClusterSpec spec, NodeName node) {
    return spec.get(KEY).groups.stream().filter(group -> group.has(node)).findFirst();
  }

  public static boolean isInGroup(ClusterSpec spec, NodeName node) {
    return groupOf(spec, node).isPresent();
  }

  /** Whether autopilot may remove {@code node} when it is idle. */
  public static boolean isScaled(ClusterSpec spec, NodeName node) {
    return groupOf(spec, node).filter(NodeGroup::isScaled).isPresent();
  }

  public static List<NodeGroup> scaled(ClusterSpec spec) {
    return spec.get(KEY).groups.stream().filter(NodeGroup::isScaled).toList();
  }

  /** How many schedulable nodes the cluster has if each scaled group is at its minimum. */
  public static long leastSchedulable(ClusterSpec spec) {
    return spec.nodes().stream()
            .filter(node -> node.isSchedulable() && !isScaled(spec, node.name()))
            .count()
        + scaled(spec).stream()
            .filter(group -> group.template().isSchedulable())
            .mapToInt(NodeGroup::count)
            .sum();
  }

  /** The nodes that belong to no group. */
  public static List<NodeSpec> listedNodes(ClusterSpec spec) {
    return spec.nodes().stream().filter(node -> groupOf(spec, node.name()).isEmpty()).toList();
  }

  public static MachineSpec machineOf(ClusterSpec spec, NodeGroup group) {
    return spec.get(KEY)
        .machine
        .overriddenBy(
            group
                .template()
                .pool()
                .map(spec.pools()::get)
                .map(PoolSpec::machine)
                .orElse(MachineSpec.NONE));
  }

  /** {@code spec} with its listed nodes and {@code members}. */
  public static ClusterSpec withMembers(ClusterSpec spec, List<NodeSpec> members) {
    return spec.withNodes(mastersFirst(listedNodes(spec), members));
  }

  /** {@code spec} as a cluster file gives it, before any server is known. */
  public static ClusterSpec withoutServers(ClusterSpec spec) {
    return withMembers(spec, spec.get(KEY).placeholders())
        .withSpares(
            spec.spares().stream().filter(spare -> groupOf(spec, spare.name()).isEmpty()).toList());
  }

  /**
   * {@code spec} without what scaling changes, and without the history that only some inventories
   * have. It serves only for comparisons.
   */
  public static ClusterSpec withoutScaledNodes(ClusterSpec spec) {
    NodeGroups all = spec.get(KEY);
    return spec.withNodes(
            spec.nodes().stream().filter(node -> !isScaled(spec, node.name())).toList())
        .with(
            KEY,
            new NodeGroups(
                all.id,
                all.machine,
                all.allow,
                LoginKeys.NONE,
                all.maxMonthly,
                Map.of(),
                all.groups));
  }

  public static List<NodeSpec> mastersFirst(List<NodeSpec> listed, List<NodeSpec> members) {
    return Stream.concat(listed.stream(), members.stream())
        .sorted(Comparator.comparing(node -> !node.isMaster()))
        .toList();
  }

  /** As many nodes without an address as the groups ask for. */
  public List<NodeSpec> placeholders() {
    return groups.stream()
        .flatMap(group ->
            IntStream.rangeClosed(1, group.count()).mapToObj(group::nodeName).map(group::node))
        .toList();
  }

  public NodeGroups with(String otherId, List<NodeGroup> otherGroups) {
    return new NodeGroups(otherId, machine, allow, keys, maxMonthly, lastNumbers, otherGroups);
  }

  /** The same, after the groups have also used these numbers. */
  public NodeGroups after(Map<String, Integer> numbers) {
    Map<String, Integer> highest = new HashMap<>(lastNumbers);
    numbers.forEach((group, number) -> highest.merge(group, number, Math::max));
    return new NodeGroups(id, machine, allow, keys, maxMonthly, highest, groups);
  }

  /** The same, with the history that only the stored configuration has. */
  public NodeGroups inheriting(NodeGroups stored) {
    return after(stored.lastNumbers).withAdministrators(stored.keys.administrators());
  }

  /** The lines for authorized_keys of a new server, besides the key that orders it. */
  public List<String> sshKeys() {
    return List.copyOf(keys.lines().values());
  }

  private NodeGroups withAdministrators(List<SshPublicKey> more) {
    return new NodeGroups(
        id, machine, allow, keys.withAdministrators(more), maxMonthly, lastNumbers, groups);
  }

  /** {@code spec} with more administrators, if it has a provider. */
  public static ClusterSpec withAdministrators(ClusterSpec spec, List<SshPublicKey> more) {
    return spec.get(ProviderAccess.KEY).isEmpty()
        ? spec
        : spec.with(KEY, spec.get(KEY).withAdministrators(more));
  }

  /**
   * {@code applied} with groups that log in as {@code login} does. A stored configuration has no
   * key file.
   */
  public static ClusterSpec withLogin(ClusterSpec applied, SshSpec login) {
    NodeGroups all = joined(applied);
    return applied.with(
        KEY,
        all.with(
            all.id, all.groups.stream().map(group -> group.with(login.ofAnotherHost())).toList()));
  }

  /** The groups of {@code spec}, after its nodes have joined. */
  public static NodeGroups joined(ClusterSpec spec) {
    Map<String, Integer> numbers = new HashMap<>();
    for (NodeSpec node : spec.nodes()) {
      groupOf(spec, node.name())
          .filter(_ -> node.hasKnownAddress())
          .ifPresent(group -> numbers.merge(group.name(), group.numberOf(node.name()), Math::max));
    }
    return spec.get(KEY).after(numbers);
  }
}
