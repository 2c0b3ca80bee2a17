package dev.mainstay.cluster.observe;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.ClusterIds;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostsBlock;
import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.remote.Logins;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Everything that was observed about a cluster at one point in time.
 *
 * @param hosts the hosts that responded
 * @param unreachable the hosts that did not respond, with the reason
 * @param api the state that the API reports; empty if there is no cluster or it does not respond
 * @param removals the machines to remove from the cluster
 */
public record ClusterFacts(
    Map<NodeName, HostFacts> hosts,
    Map<NodeName, Failure> unreachable,
    Optional<ClusterApi> api,
    List<NodeRemoval> removals) {
  /** What is said of those whom {@link #estranged} names. */
  public static final String ESTRANGED =
      "this master is in a different etcd cluster than the one that serves the API (split brain);"
          + " either this master missed a recovery or restore, or a recovery was interrupted";

  public static final Message ESTRANGED_ADVICE =
      Message.of(
          "If %s was interrupted, run it again. Otherwise run %s and compare the revisions. The"
              + " masters with the lower revision have old data. Power them off immediately, or"
              + " reinstall each of them with %s.",
          mainstay("etcd recover"), mainstay("etcd members"), mainstay("apply --replace NAME"));

  /** What is said of those of them that have the newer data. */
  public static final String NEWER =
      "this master has newer etcd data than the masters that serve the API (split brain); those"
          + " masters missed a recovery or restore";

  public static final Message NEWER_ADVICE =
      Message.of(
          "Keep this master. Run %s to find the masters with the lower revision. Power off and wipe"
              + " those masters immediately, because they are serving old data to the nodes. Then"
              + " make sure that the API server on this master responds.",
          mainstay("etcd members"));

  /** What to do where {@link #doubled} says something. */
  public static final Message DOUBLED_ADVICE =
      Message.of(
          "Both machines run the same pods. If the machine at the address in the cluster file is"
              + " the right one, power off and wipe the other machine, then run %s. Otherwise"
              + " correct the cluster file.",
          mainstay("apply"));

  public ClusterFacts {
    hosts = Map.copyOf(hosts);
    unreachable = Map.copyOf(unreachable);
    removals = List.copyOf(removals);
  }

  /** Facts of a cluster that is to lose nobody. */
  public ClusterFacts(
      Map<NodeName, HostFacts> hosts,
      Map<NodeName, Failure> unreachable,
      Optional<ClusterApi> api) {
    this(hosts, unreachable, api, List.of());
  }

  /** These facts, with {@code removals} and the hosts that these leave. */
  public ClusterFacts leaving(Map<NodeName, HostFacts> hosts, List<NodeRemoval> removals) {
    return new ClusterFacts(hosts, unreachable, api, removals);
  }

  /**
   * Throws {@link Failure.Unreachable} unless every host responded. {@code purpose} is a verb
   * phrase.
   */
  public void requireAllReachable(String purpose) {
    if (!unreachable.isEmpty()) {
      throw Logins.unreachable(
          ObservationError.HOSTS_UNREACHABLE,
          List.copyOf(new TreeMap<>(unreachable).values()),
          "Nothing was changed. All hosts must be reachable to %s.".formatted(purpose),
          true);
    }
  }

  /**
   * Throws {@link Failure.Failed} if the cluster was released, or if no node is adopted yet.
   * Callers would otherwise treat its masters as lost. If both apply, the release is the cause of
   * the failure.
   */
  public void requireManaged(ClusterSpec spec) {
    if (clusterExists()) {
      return;
    }
    Optional<Failure> released =
        spec.nodes().stream()
            .filter(node -> hostMatches(node, host -> host.traces().isReleased()))
            .findFirst()
            .map(ClusterFacts::released)
            .map(ClusterFacts::failure);
    pendingAdoption(spec)
        .map(ClusterFacts::failure)
        .ifPresent(pending -> {
          released.ifPresent(pending::initCause);
          throw pending;
        });
    Failure.throwIfPresent(released);
  }

  private static Failure failure(Problem problem) {
    return new Failure.Failed(problem.code(), problem.where(), problem.what(), problem.remedy());
  }

  /** The error for a node of a released cluster. */
  public static Problem released(NodeSpec node) {
    return Problem.error(
        ObservationError.CLUSTER_RELEASED,
        node.label(),
        "is a node of a released cluster, which Mainstay no longer manages",
        Message.of(
            "Use kubeadm and kubectl instead. To return to Mainstay, move the cluster file and run"
                + " %s.",
            mainstay("adopt ADDRESS")));
  }

  /** A warning if any node of a kubeadm cluster is still to be adopted. */
  public Optional<Problem> pendingAdoption(ClusterSpec spec) {
    List<String> pending =
        hosts.values().stream()
            .filter(host -> host.awaitsAdoption(spec))
            .map(host -> host.node().value())
            .sorted()
            .toList();
    if (pending.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        Problem.warning(
            ObservationError.ADOPTION_PENDING,
            spec.name().value(),
            "Mainstay does not manage these kubeadm nodes: " + String.join(", ", pending),
            Message.of(
                "Run %s to adopt them. If you have released the cluster, remove the key `adopt`"
                    + " from the cluster file instead.",
                mainstay("apply"))));
  }

  /** How far its host is, also where {@link #leaving} says that it has to begin anew. */
  public Stage stageSeen(NodeName name) {
    return removalsOf(name, NodeRemoval.Cause.REBUILT)
        .flatMap(one -> one.host().stream())
        .findFirst()
        .or(() -> host(name))
        .map(HostFacts::stage)
        .orElse(Stage.EMPTY);
  }

  /**
   * That another machine than {@code node}'s host runs under its name, as one does that was
   * replaced while it was off and came back: the Node is reported from elsewhere, by somebody else.
   * Both report in turn, so that it is not seen at each look. One that merely moved is the same
   * machine.
   */
  public Optional<String> doubled(ClusterSpec spec, NodeSpec node) {
    return host(node.name())
        .filter(HostFacts::isNode)
        .flatMap(host ->
            kubeNode(spec, node)
                .filter(kube ->
                    !kube.machineId().isEmpty()
                        && !kube.machineId().equals(host.machine().machineId()))
                // of one that nobody reports any more it is merely old
                .filter(ClusterApi.KubeNode::ready)
                .filter(kube -> !host.bindings().local().contains(kube.internalIp()))
                .filter(kube -> !kube.internalIp().equals(node.address().value()))
                .map(kube ->
                    "a second machine is running as %s: the one at %s has the machine ID %s, and the one at %s has %s"
                        .formatted(
                            node.name(),
                            kube.internalIp(),
                            kube.machineId(),
                            node.address(),
                            host.machine().machineId())));
  }

  /**
   * The finished masters whose etcd is not of the cluster that the API is of, as far as that is
   * known. Of those that are {@link ClusterApi#newer} the API is the old one's.
   */
  public List<NodeName> estranged(ClusterSpec spec) {
    if (api.isEmpty()) {
      return List.of();
    }
    Set<String> members =
        api.get().members().stream().map(ClusterApi.Member::name).collect(Collectors.toSet());
    return spec.masters().stream()
        .filter(master ->
            hostMatches(
                master,
                host ->
                    host.isProvisioned()
                        && !host.wasReset()
                        && !host.traces().isRetired()
                        && !host.traces().isHeld()
                        && !host.hasOtherRole(master)))
        .filter(master ->
            !members.contains(spec.kubernetesName(master).value())
                || api.get().strangers().contains(spec.kubernetesName(master).value()))
        .map(NodeSpec::name)
        .toList();
  }

  /** Whether one of those has newer data than the masters whose API answers. */
  public boolean isNewer(ClusterSpec spec, NodeName master) {
    return api.isPresent()
        && spec.node(master)
            .filter(node -> api.get().newer().contains(spec.kubernetesName(node).value()))
            .isPresent();
  }

  public Optional<HostFacts> host(NodeName name) {
    return Optional.ofNullable(hosts.get(name));
  }

  /** Whether the node's host was observed and meets {@code condition}. */
  public boolean hostMatches(NodeSpec node, Predicate<HostFacts> condition) {
    return host(node.name()).filter(condition).isPresent();
  }

  public boolean anyHost(Predicate<HostFacts> condition) {
    return hosts.values().stream().anyMatch(condition);
  }

  /** Those of {@code nodes} whose hosts were observed, in the same order. */
  public List<NodeSpec> reachable(List<NodeSpec> nodes) {
    return nodes.stream().filter(node -> hosts.containsKey(node.name())).toList();
  }

  /** Those of {@code nodes} that are not {@link #reachable}, in their order. */
  public List<NodeSpec> uninspected(List<NodeSpec> nodes) {
    return nodes.stream().filter(node -> !hosts.containsKey(node.name())).toList();
  }

  /** The observed hosts of {@code nodes}, in the same order. */
  public Stream<HostFacts> hostsOf(List<NodeSpec> nodes) {
    return nodes.stream().flatMap(node -> host(node.name()).stream());
  }

  public boolean isProvisioned(NodeSpec node) {
    return hostMatches(node, HostFacts::isProvisioned);
  }

  /** Whether a node of this name is removed, replaced or rebuilt. */
  public boolean isLeaving(NodeSpec node) {
    return removals.stream().anyMatch(one -> one.node().name().equals(node.name()));
  }

  /** Whether the node is reset and joins again on the same machine. */
  public boolean isRebuilt(NodeName name) {
    return removalsOf(name, NodeRemoval.Cause.REBUILT).findAny().isPresent();
  }

  /** Whether the node leaves, and joins again with the other role. */
  public boolean changesRole(NodeSpec node) {
    return removalsOf(node.name(), NodeRemoval.Cause.ROLE_CHANGED).findAny().isPresent();
  }

  private Stream<NodeRemoval> removalsOf(NodeName name, NodeRemoval.Cause cause) {
    return removals.stream().filter(one -> one.cause() == cause && one.node().name().equals(name));
  }

  /** The stored configuration; empty if there is none or no API server responded. */
  public Optional<ClusterSpec> recorded() {
    return api.flatMap(ClusterApi::recorded);
  }

  /** {@code node} in the stored configuration; empty unless it has the other role there. */
  public Optional<NodeSpec> recordedInOtherRole(NodeSpec node) {
    return recorded()
        .flatMap(file -> file.node(node.name()))
        .filter(before -> before.role() != node.role());
  }

  /** The Node of {@code node}; empty where there is none, or no API answered. */
  public Optional<ClusterApi.KubeNode> kubeNode(ClusterSpec spec, NodeSpec node) {
    return api.flatMap(seen -> seen.node(spec.kubernetesName(node)));
  }

  /** Whether the API reported a Node for {@code node} that meets {@code condition}. */
  public boolean kubeNodeMatches(
      ClusterSpec spec, NodeSpec node, Predicate<ClusterApi.KubeNode> condition) {
    return kubeNode(spec, node).filter(condition).isPresent();
  }

  /** Whether the API responded, and what it reported meets {@code condition}. */
  public boolean apiMatches(Predicate<ClusterApi> condition) {
    return api.filter(condition).isPresent();
  }

  /** How far {@code node}'s host is; {@link Stage#EMPTY} where it was not observed. */
  public Stage stage(NodeSpec node) {
    return host(node.name()).map(HostFacts::stage).orElse(Stage.EMPTY);
  }

  /** Whether {@code node}'s host is one of the cluster's nodes, as far as it was observed. */
  public boolean isNode(NodeSpec node) {
    return host(node.name()).map(HostFacts::isNode).orElse(false);
  }

  /** The masters whose API server is ready and has a quorum, in the order of the cluster file. */
  public List<NodeSpec> readyMasters(ClusterSpec spec) {
    return Observe.ready(spec, hosts);
  }

  /** Whether the apiserver of {@code master} was seen ready. */
  public boolean isReady(NodeSpec master) {
    return host(master.name()).map(host -> host.kubernetes().ready()).orElse(false);
  }

  /**
   * The order in which masters restart: first those that do not serve, because the others' turn
   * comes only when they do; etcd's leader last, because each change of leader costs writes.
   */
  public Comparator<NodeSpec> restartOrder(ClusterSpec spec) {
    return Comparator.comparing(this::isReady)
        .thenComparing(master ->
            api.stream()
                .flatMap(seen -> seen.members().stream())
                .anyMatch(member ->
                    member.leader() && member.name().equals(spec.kubernetesName(master).value())));
  }

  /** Whether the upgrade of any node has started and not finished. */
  public boolean isInUpgrade() {
    return hosts.values().stream().anyMatch(host -> host.traces().isInUpgrade());
  }

  /** Whether there is a cluster, as far as hosts that answer know. */
  public boolean clusterExists() {
    return hosts.values().stream().anyMatch(HostFacts::isNode);
  }

  /** The cluster's ID according to the most advanced host; empty if no host has one yet. */
  public Optional<String> clusterId() {
    return hosts.values().stream()
        .sorted(Comparator.comparing(HostFacts::stage).reversed())
        .flatMap(host -> host.identity().stream())
        .map(NodeIdentity::clusterId)
        .findFirst();
  }

  /**
   * Whether somebody else created the cluster. Its file may no longer have the key {@code adopt}.
   */
  public boolean isAdopted(ClusterSpec spec) {
    return spec.adopt().isPresent() || clusterId().filter(ClusterIds::isAdopted).isPresent();
  }

  /** The master that makes the cluster, or made it, or stands for it. */
  public NodeSpec founder(ClusterSpec spec) {
    for (Stage stage : List.of(Stage.PROVISIONED, Stage.JOINED)) {
      for (NodeSpec master : spec.masters()) {
        if (stage(master) == stage) {
          return master;
        }
      }
    }
    return spec.masters().getFirst();
  }

  /** The hosts block of {@code spec}, in which hosts that do not answer keep their address. */
  public HostsBlock hostsBlock(ClusterSpec spec) {
    return HostsBlock.of(spec, hosts.values(), unreachable.keySet());
  }

  /** The masters that etcd has as members, as far as is known: not those that are yet to join. */
  public List<NodeSpec> members(ClusterSpec spec) {
    return members(spec, hosts);
  }

  static List<NodeSpec> members(ClusterSpec spec, Map<NodeName, HostFacts> facts) {
    return spec.masters().stream()
        .filter(master -> {
          HostFacts host = facts.get(master.name());
          return host == null || host.isNode();
        })
        .toList();
  }

  /** Whether a master is provisioned, but no API server responds. */
  public boolean isApiDown(ClusterSpec spec) {
    return api.isEmpty()
        && spec.masters().stream().anyMatch(master -> stage(master) == Stage.PROVISIONED);
  }
}
