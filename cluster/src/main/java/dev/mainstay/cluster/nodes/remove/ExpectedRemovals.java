package dev.mainstay.cluster.nodes.remove;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostsFile;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.nodes.NodeError;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.observe.NodeRemoval.Cause;
import dev.mainstay.cluster.stored.ClusterDescription;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Role;
import dev.mainstay.model.SshSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Determines which nodes should be removed from a cluster, without contacting their machines. Pure.
 *
 * <p>The last address of a node comes from the stored configuration, from its Node object and from
 * /etc/hosts on the other nodes. The last two also cover the leftovers of a failed join or an
 * interrupted removal, which the stored configuration does not list.
 */
public final class ExpectedRemovals {
  private ExpectedRemovals() {}

  /**
   * The expected removals, ordered by name; empty without an API.
   *
   * @param replaced the names of the file that {@code --replace} names
   * @param notes receives warnings for the user
   */
  public static List<NodeRemoval> of(
      ClusterSpec spec, ClusterFacts facts, Set<NodeName> replaced, List<Problem> notes) {
    if (facts.api().isEmpty()) {
      return List.of();
    }
    ClusterApi api = facts.api().get();
    List<NodeRemoval> removals = new ArrayList<>();
    lastKnown(spec, facts, api)
        .forEach((name, last) -> {
          Optional<NodeSpec> now = spec.node(name);
          if (now.isEmpty()) {
            Set<String> members = membersOf(spec, last, api);
            removals.add(
                new NodeRemoval(
                    // a hosts block does not tell the role, a member does
                    members.isEmpty() ? last : as(Role.MASTER, last),
                    Cause.REMOVED,
                    api.node(spec.kubernetesName(last)).isPresent(),
                    members));
          } else {
            RoleChanges.removal(spec, facts, now.get(), last)
                .or(() ->
                    replaced.contains(name)
                        ? replacement(spec, facts, api, now.get(), last, notes)
                        : Optional.empty())
                .ifPresent(removals::add);
          }
        });
    return removals;
  }

  static NodeSpec as(Role role, NodeSpec node) {
    return new NodeSpec(node.name(), role, node.address(), node.ssh());
  }

  private static Optional<NodeRemoval> replacement(
      ClusterSpec spec,
      ClusterFacts facts,
      ClusterApi api,
      NodeSpec now,
      NodeSpec last,
      List<Problem> notes) {
    HostFacts host =
        facts.host(now.name()).orElseThrow(() -> new IllegalArgumentException("no host"));
    Optional<ClusterApi.KubeNode> kube = api.node(spec.kubernetesName(now));
    Set<String> members = membersOf(spec, last, api);
    boolean isItsMachine =
        host.isNode()
            || kube.map(node -> node.machineId().equals(host.machine().machineId())).orElse(false);
    if (!isItsMachine) {
      return kube.isEmpty() && members.isEmpty()
          ? Optional.empty()
          : Optional.of(new NodeRemoval(last, Cause.REPLACED, kube.isPresent(), members));
    }
    // A Node stays Ready for a while after a reset.
    boolean isWell =
        !host.wasReset()
            && kube.map(ClusterApi.KubeNode::ready).orElse(false)
            && (!now.isMaster()
                || api.members().stream()
                    .anyMatch(member -> members.contains(member.id()) && member.healthy()));
    if (host.stage() == Stage.JOINED) {
      notes.add(
          Problem.warning(
              NodeError.REPLACEMENT_SKIPPED,
              now.name().value(),
              "the node will not be replaced, because the machine at %s has already joined; this run completes its setup"
                  .formatted(now.address()),
              Message.of(
                  "To remove the node instead, delete it from the cluster file and run %s.",
                  mainstay("apply --remove " + now.name()))));
      return Optional.empty();
    }
    if (isWell) {
      notes.add(
          Problem.warning(
              NodeError.REPLACEMENT_SKIPPED,
              now.name().value(),
              "the node will not be replaced: it is healthy and still runs on its original machine at %s"
                  .formatted(now.address()),
              Message.of(
                  "To move the node to another machine, put that machine's address in the cluster"
                      + " file. To recreate it on the same machine, delete it from the cluster file"
                      + " and run %s. Then add it back and run %s.",
                  mainstay("apply --remove " + now.name()), mainstay("apply"))));
      return Optional.empty();
    }
    return Optional.of(
        new NodeRemoval(
            now, Cause.REBUILT, Optional.of(host), Optional.empty(), kube.isPresent(), members));
  }

  /** Every node that the cluster knows, with its last known address, by name. */
  private static Map<NodeName, NodeSpec> lastKnown(
      ClusterSpec spec, ClusterFacts facts, ClusterApi api) {
    Map<NodeName, NodeSpec> known = new TreeMap<>();
    SshSpec ssh = spec.masters().getFirst().ssh().ofAnotherHost();
    String suffix = spec.nodeNames().suffix(spec.domain());
    Set<String> members = new HashSet<>();
    api.members().forEach(member -> members.add(member.name()));
    // a host that failed to join may be unknown to all others
    spec.nodes().stream()
        .filter(node -> RoleChanges.isPending(spec, facts, node))
        .forEach(node -> known.put(node.name(), node));
    // newer blocks override older ones
    List<HostsFile> blocks = blocks(facts.hosts().values().stream().filter(HostFacts::isNode));
    blocks.forEach(block ->
        block
            .addresses()
            .forEach((name, address) ->
                learn(known, name, address, members.contains(name + suffix), ssh)));
    for (ClusterApi.KubeNode node : api.nodes()) {
      spec.nodeNameOf(node.name())
          .ifPresent(name ->
              learn(known, name.value(), node.internalIp(), members.contains(node.name()), ssh));
    }
    for (NodeSpec node : ClusterDescription.nodesIn(api.description(), ssh)) {
      NodeSpec seen = known.get(node.name());
      known.put(
          node.name(),
          seen == null ? node : new NodeSpec(node.name(), node.role(), seen.address(), node.ssh()));
    }
    return known;
  }

  /** The different hosts blocks of {@code hosts}, the newest last. */
  private static List<HostsFile> blocks(Stream<HostFacts> hosts) {
    Set<List<Object>> seen = new HashSet<>();
    return hosts
        .map(host -> host.network().hostsFile())
        .filter(file ->
            file.block().text().isEmpty()
                || seen.add(List.of(file.generation(), file.block(), file.addresses().size())))
        .sorted(Comparator.comparingInt(HostsFile::generation))
        .toList();
  }

  /**
   * The names of nodes in the newest hosts blocks. Older blocks do not count: a host that was off
   * while a node was removed still has its name.
   */
  static Set<String> namesInHostsFiles(ClusterFacts facts) {
    List<HostsFile> blocks =
        blocks(facts.hosts().values().stream().filter(HostFacts::isProvisioned));
    Set<String> names = new HashSet<>();
    blocks.stream()
        .filter(block -> block.generation() == blocks.getLast().generation())
        .forEach(block -> names.addAll(block.addresses().keySet()));
    return names;
  }

  private static void learn(
      Map<NodeName, NodeSpec> known, String name, String address, boolean isMaster, SshSpec ssh) {
    Optional<Address> parsed = Address.parse(address);
    if (NodeName.isValid(name) && parsed.isPresent()) {
      NodeName short_ = new NodeName(name);
      known.put(
          short_, new NodeSpec(short_, isMaster ? Role.MASTER : Role.WORKER, parsed.get(), ssh));
    }
  }

  /** The ids of the etcd members of a node; one that never started has no name, only an address. */
  static Set<String> membersOf(ClusterSpec spec, NodeSpec node, ClusterApi api) {
    String name = spec.kubernetesName(node).value();
    String byAddress = "https://" + node.address().withPort(2380);
    boolean isItsAddress =
        spec.nodes().stream()
            .noneMatch(other ->
                !other.name().equals(node.name()) && other.address().equals(node.address()));
    Set<String> ids = new HashSet<>();
    for (ClusterApi.Member member : api.members()) {
      if (member.name().equals(name)
          || (member.name().isEmpty() && isItsAddress && member.peerUrls().contains(byAddress))) {
        ids.add(member.id());
      }
    }
    return ids;
  }

  /** The node of the file that now has the address of {@code leaving}. */
  static Optional<NodeSpec> tenant(ClusterSpec spec, NodeSpec leaving) {
    return spec.nodes().stream()
        .filter(other -> other.address().equals(leaving.address()))
        .findFirst();
  }

  /** A warning for each node that is in the cluster but not in the cluster file. */
  public static List<Problem> missingFromFile(ClusterSpec spec, ClusterFacts facts) {
    List<Problem> problems = new ArrayList<>();
    of(spec, facts, Set.of(), problems).stream()
        .filter(removal -> removal.cause() == NodeRemoval.Cause.REMOVED)
        .filter(removal -> removal.hasNode() || !removal.memberIds().isEmpty())
        .map(removal -> removal.node().name().value())
        .forEach(name ->
            problems.add(
                Problem.warning(
                    StatusError.NODE_MISSING_FROM_FILE,
                    name,
                    "is in the cluster but not in the cluster file",
                    Message.of(
                        "To remove the node, run %s.", mainstay("apply --remove " + name)))));
    return problems;
  }
}
