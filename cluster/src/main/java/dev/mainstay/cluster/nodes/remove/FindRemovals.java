package dev.mainstay.cluster.nodes.remove;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.nodes.NodeError;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.observe.NodeRemoval.Cause;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.plan.PlanError;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Role;
import dev.mainstay.model.SshSpec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Inspects the machines of the nodes to be removed: those that are no longer in the cluster file,
 * and those that {@code --replace} names. {@link ExpectedRemovals} determines which nodes these
 * are.
 *
 * @param logins the SSH logins of nodes that the file may no longer have; for others that of the
 *     first master is tried
 * @param retired the nodes that autopilot has replaced; their hosts and Node objects are left alone
 */
public record FindRemovals(Observe observe, Map<NodeName, SshSpec> logins, Set<String> retired) {

  /**
   * The result of the inspection.
   *
   * @param facts the cluster facts with the removals added; hosts that will be rebuilt are marked
   *     as unfinished
   * @param notes warnings for the user
   */
  public record Found(ClusterFacts facts, List<Problem> notes) {}

  public FindRemovals {
    logins = Map.copyOf(logins);
    retired = Set.copyOf(retired);
  }

  /**
   * Finds and observes them.
   *
   * @param replaced the names of the file that get another machine, or whose machine is rebuilt
   * @throws Failure.Unreachable if the new machine of a name cannot be reached, or if a machine to
   *     be removed answers but refuses the login: it would keep running with keys of the cluster
   */
  public Found find(ClusterSpec spec, ClusterFacts facts, Set<NodeName> replaced)
      throws InterruptedException {
    for (NodeName name : replaced) {
      refuseSilent(facts, name);
    }
    RoleChanges.refuseUnsafe(spec, facts);
    refuseWithoutApi(spec, facts, replaced);
    List<NodeRemoval> looked =
        FanOut.map(
            ExpectedRemovals.of(spec, facts, replaced, new ArrayList<>()),
            one -> isRetired(one) ? one : look(spec, facts, one));
    // a host that was in the middle of a step may have become a member meanwhile
    List<Problem> notes = new ArrayList<>();
    ClusterFacts now = looked.isEmpty() ? facts : askedAgain(spec, facts);
    List<NodeRemoval> removals = new ArrayList<>();
    for (NodeRemoval known : ExpectedRemovals.of(spec, now, replaced, notes)) {
      NodeRemoval removal =
          isRetired(known)
              ? new NodeRemoval(known.node(), known.cause(), false, known.memberIds())
              : known.withHostOf(looked);
      refuseTheLiving(spec, now, removal);
      if (!removal.isForgotten()) {
        removals.add(removal);
      } else {
        unseen(removal).ifPresent(notes::add);
      }
    }
    Map<NodeName, HostFacts> hosts = RoleChanges.hostsAfterReset(spec, facts);
    removals.stream()
        .filter(one -> one.cause() == Cause.REBUILT)
        .forEach(
            one -> hosts.computeIfPresent(one.node().name(), (name, host) -> host.unfinished()));
    return new Found(now.leaving(hosts, removals), notes);
  }

  /** Only the API tells which nodes there are, and whether the others have a quorum. */
  static void refuseWithoutApi(ClusterSpec spec, ClusterFacts facts, Set<NodeName> replaced) {
    if (facts.api().isPresent() || !facts.anyHost(HostFacts::isProvisioned)) {
      return;
    }
    Set<String> unwanted = new TreeSet<>();
    replaced.forEach(name -> unwanted.add(name.value()));
    ExpectedRemovals.namesInHostsFiles(facts).stream()
        .filter(NodeName::isValid)
        .filter(name -> spec.node(new NodeName(name)).isEmpty())
        .forEach(unwanted::add);
    if (!unwanted.isEmpty()) {
      throw new Failure.Refused(
          NodeError.REMOVAL_NEEDS_API,
          "no API server responds, so these nodes cannot be removed or replaced: "
              + String.join(", ", unwanted),
          Message.of(
              "Nothing was changed. If you deleted or changed these nodes in the cluster file,"
                  + " revert that edit. Then run %s to find out what is wrong with the masters, and"
                  + " %s to repair them. If a majority of the masters is permanently lost, run %s.",
              mainstay("status"), mainstay("apply"), mainstay("etcd recover")));
    }
  }

  private ClusterFacts askedAgain(ClusterSpec spec, ClusterFacts facts)
      throws InterruptedException {
    Optional<ClusterApi> api = observe.askAny(spec, facts.hosts());
    if (api.isEmpty()) {
      throw new Failure.Failed(
          PlanError.NO_API_SERVER_READY,
          "the API servers have stopped responding",
          "Nothing was changed. Run the same command again.");
    }
    Map<String, NodeMarks> deleted = facts.api().map(ClusterApi::deleted).orElse(Map.of());
    return new ClusterFacts(
        facts.hosts(), facts.unreachable(), api.map(seen -> seen.with(deleted)), facts.removals());
  }

  /**
   * A machine that is alive but unreachable would keep running with keys of the cluster. The health
   * of a member is current; a Node stays Ready for a while after its machine is gone.
   */
  static void refuseTheLiving(ClusterSpec spec, ClusterFacts facts, NodeRemoval removal) {
    if (removal.host().isPresent() || ExpectedRemovals.tenant(spec, removal.node()).isPresent()) {
      return;
    }
    ClusterApi api = facts.api().orElseThrow(() -> new IllegalArgumentException("no API"));
    boolean lives =
        removal.node().isMaster()
            ? api.members().stream()
                .anyMatch(member ->
                    removal.memberIds().contains(member.id())
                        && member.healthy()
                        && !member.learner())
            : removal.mayBeAlive()
                && facts.kubeNodeMatches(spec, removal.node(), ClusterApi.KubeNode::ready);
    if (lives) {
      throw new Failure.Unreachable(
          NodeError.REMOVED_NODE_STILL_RUNNING,
          removal.node().name()
              + " cannot be removed, because it is still running but Mainstay cannot reach it: "
              + removal.silence().map(Failure::getMessage).orElse(""),
          Message.of(
              "Nothing was changed. Restore SSH access to the machine, or power it off and wait"
                  + " until %s.",
              removal.node().isMaster()
                  ? Message.of("%s no longer reports it as healthy", mainstay("etcd members"))
                  : "its Node is NotReady"),
          false);
    }
  }

  /** A warning for a machine that may still run as a node after its removal. */
  private static Optional<Problem> unseen(NodeRemoval removal) {
    return removal
        .silence()
        .filter(why -> !why.isOtherMachine() && !why.isRetryable())
        .map(why ->
            Problem.warning(
                NodeError.REMOVED_HOST_NOT_INSPECTED,
                removal.node().name().value(),
                "is no longer a node, but its machine could not be inspected: " + why.getMessage(),
                "If the machine was never reset, it still has the cluster's credentials. Wipe it"
                    + " before it can reach the other nodes."));
  }

  private static void refuseSilent(ClusterFacts facts, NodeName name) {
    Failure unreachable = facts.unreachable().get(name);
    if (unreachable != null) {
      throw new Failure.Unreachable(
          NodeError.REPLACEMENT_UNREACHABLE,
          "--replace %s: the new machine is unreachable: %s"
              .formatted(name, String.valueOf(unreachable.getMessage())),
          Message.of(
              "Make sure that the new machine is running and that the cluster file has its address."
                  + " If there is no new machine, delete the node from the file and run %s.",
              mainstay("apply --remove " + name)),
          false);
    }
  }

  private boolean isRetired(NodeRemoval removal) {
    return removal.cause() == Cause.REMOVED && retired.contains(removal.node().name().value());
  }

  private NodeSpec reachedAsBefore(NodeSpec node) {
    return new NodeSpec(
        node.name(), node.role(), node.address(), logins.getOrDefault(node.name(), node.ssh()));
  }

  private NodeRemoval look(ClusterSpec spec, ClusterFacts facts, NodeRemoval expected)
      throws InterruptedException {
    if (expected.host().isPresent()
        || (expected.isForgotten() && !logins.containsKey(expected.node().name()))) {
      return expected; // its removal was finished, which deletes its login and host key
    }
    NodeSpec node = reachedAsBefore(expected.node());
    Optional<NodeSpec> tenant = ExpectedRemovals.tenant(spec, node);
    if (tenant.filter(other -> other.name().equals(node.name())).isPresent()) {
      return expected; // its replacement has the same address
    }
    if (tenant.isPresent()) {
      return silent(
          expected,
          new Failure.Unreachable(
              NodeError.REMOVED_HOST_NOT_INSPECTED,
              "%s: its address %s now belongs to %s"
                  .formatted(node.name(), node.address(), tenant.get().name()),
              "",
              false));
    }
    try {
      HostFacts host = observe.host(spec, node);
      boolean isIt =
          host.identity()
              .map(identity ->
                  identity.node().equals(node.name().value())
                      && identity.cluster().equals(spec.name().value())
                      && clusterIds(facts).contains(identity.clusterId())
                      && (identity.machineId().isEmpty()
                          || identity.machineId().equals(host.machine().machineId())))
              .orElse(false);
      if (isIt) {
        boolean isMaster =
            host.identity().map(its -> its.role().equals(Role.MASTER.word())).orElse(false);
        return new NodeRemoval(
            ExpectedRemovals.as(isMaster ? Role.MASTER : Role.WORKER, node),
            expected.cause(),
            Optional.of(host),
            Optional.empty(),
            expected.hasNode(),
            expected.memberIds());
      }
      if (wasReset(spec, facts, expected, host)) {
        return expected;
      }
      return silent(
          expected,
          new Failure.Unreachable(
              NodeError.REMOVED_HOST_NOT_INSPECTED,
              node.name()
                  + " ("
                  + node.address()
                  + "): the machine at this address is no longer this node",
              "",
              false));
    } catch (Failure failure) {
      if (!failure.isRetryable() && !failure.isOtherMachine() && !expected.isForgotten()) {
        throw new Failure.Unreachable(
            NodeError.REMOVED_HOST_DENIES_ACCESS,
            node.name()
                + " cannot be removed, because its machine responds but Mainstay cannot access it: "
                + failure.getMessage(),
            Message.of(
                "Nothing was changed. %s If the address now belongs to a different machine, power"
                    + " off or disconnect that machine first.",
                failure.remedy()),
            false);
      }
      return silent(expected, failure);
    }
  }

  /** Whether an earlier run has reset it already; its Node is deleted after that. */
  static boolean wasReset(
      ClusterSpec spec, ClusterFacts facts, NodeRemoval expected, HostFacts host) {
    return host.stage() == Stage.EMPTY
        && facts.kubeNodeMatches(
            spec, expected.node(), node -> node.machineId().equals(host.machine().machineId()));
  }

  /** The cluster ids on provisioned hosts of the file: one, unless something is wrong. */
  private static Set<String> clusterIds(ClusterFacts facts) {
    Set<String> ids = new HashSet<>();
    facts.hosts().values().stream()
        .filter(HostFacts::isProvisioned)
        .flatMap(host -> host.identity().stream())
        .forEach(identity -> ids.add(identity.clusterId()));
    return ids;
  }

  private static NodeRemoval silent(NodeRemoval expected, Failure why) {
    return new NodeRemoval(
        expected.node(),
        expected.cause(),
        Optional.empty(),
        Optional.of(why),
        expected.hasNode(),
        expected.memberIds());
  }
}
