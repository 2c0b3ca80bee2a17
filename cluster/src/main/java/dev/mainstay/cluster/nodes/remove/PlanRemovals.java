package dev.mainstay.cluster.nodes.remove;

import static dev.mainstay.model.SuggestedCommand.mainstay;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import dev.mainstay.cluster.etcd.members.Peers;
import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.nodes.NodeError;
import dev.mainstay.cluster.nodes.labels.SavedLabels;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterApi.Member;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.observe.NodeRemoval.Cause;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.proxy.ProxyTimeouts;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Role;
import dev.mainstay.model.file.FailoverKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Plans the removal of nodes. A pure function of the observed state.
 *
 * <pre>
 * 1. Drain the nodes, respecting PodDisruptionBudgets.                    (in parallel)
 * 2. Remove a master from the workers' proxies.                           (before it stops)
 * 3. Transfer the etcd leadership and stop its API server gracefully.     (one master at a time)
 * 4. Remove its etcd member, if the others keep a quorum.                 (one master at a time)
 * 5. Remove it from /etc/hosts on the other masters. Joins may start now.
 * 6. Reset the host, then delete the Node.
 * </pre>
 *
 * <p>The nodes of groups are drained one at a time, and a failed drain stops all later ones.
 *
 * <p>An unreachable machine gets only step 4, and step 6 without the reset. The order of steps 2 to
 * 4 loses no request: a reloaded proxy keeps its open connections, and the graceful shutdown of the
 * API server closes them. Resetting a host before its member is removed would break the quorum of a
 * two-member cluster.
 */
public final class PlanRemovals {
  public static final String DRAIN = "nodes/drain";
  public static final String RETURN = "nodes/return";
  public static final String REMOVE = "nodes/remove";

  private static final String RETIRE = "masters/retire";
  private static final String MEMBER = "masters/remove";
  private static final String RESET = "nodes/reset";
  private static final String DELETE = "nodes/delete";

  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final Duration patience;
  private final List<NodeRemoval> removals;
  private final Map<NodeName, Set<String>> lastOf = new LinkedHashMap<>();
  private final Map<NodeName, Set<String>> released = new LinkedHashMap<>();
  private final Set<String> memberSteps = new LinkedHashSet<>();

  /**
   * Plans nothing yet.
   *
   * @param patience how long a drain may take
   */
  public PlanRemovals(ClusterSpec spec, ClusterFacts facts, Duration patience) {
    this.spec = spec;
    this.facts = facts;
    this.patience = patience;
    // those that are lost already go first: each that is gone makes the rest safer
    this.removals =
        facts.removals().stream()
            .sorted(
                Comparator.comparing(NodeRemoval::serves)
                    .thenComparing(removal -> removal.node().name()))
            .toList();
  }

  /** Why {@code removal} is in the plan. */
  private static StepReason why(NodeRemoval removal) {
    return switch (removal.cause()) {
      case REMOVED -> StepReason.NODE_UNWANTED;
      case REPLACED, REBUILT -> StepReason.REPLACEMENT_ASKED;
      case ROLE_CHANGED -> StepReason.ROLE_CHANGED;
    };
  }

  private Step<Action> step(
      String phase,
      NodeRemoval removal,
      String what,
      Disruption disrupts,
      Set<String> after,
      Action action) {
    Step<Action> step =
        Steps.onNode(phase, removal.node(), why(removal), what, disrupts, after, action);
    lastOf.put(removal.node().name(), Set.of(step.id()));
    return step;
  }

  private Set<String> lastOf(NodeRemoval removal) {
    return lastOf(removal.node().name());
  }

  /**
   * Refuses what would cost etcd its quorum or its data.
   *
   * @throws Failure.Refused with the arithmetic
   */
  public void refuseLossOfQuorum() {
    List<Member> members = facts.api().map(ClusterApi::members).orElse(List.of());
    Quorum quorum = new Quorum(members);
    for (NodeRemoval removal : removals) {
      for (Member member : members) {
        if (removal.memberIds().contains(member.id()) && !member.learner()) {
          quorum
              .refusalToRemove(member)
              .ifPresent(arithmetic -> {
                throw new Failure.Refused(
                    NodeError.REMOVAL_QUORUM_AT_RISK,
                    removal.node().name()
                        + " cannot be removed without risking the etcd quorum: "
                        + arithmetic,
                    Message.of(
                        "Run %s and repair the other masters first, or first add masters to the"
                            + " cluster file and apply that change. If a majority of the masters is"
                            + " permanently lost, run %s.",
                        mainstay("status"), mainstay("etcd recover")));
              });
          quorum = quorum.without(Set.of(member.id()));
          refuseSeveredRest(removal, quorum);
        }
      }
    }
  }

  /** Where only who leaves reaches enough of the others, nobody of the rest could lead. */
  private void refuseSeveredRest(NodeRemoval removal, Quorum rest) {
    Peers peers = Peers.of(facts);
    List<Problem> severed = peers.problems(rest);
    if (!severed.isEmpty() && peers.canLose(rest) < 0) {
      throw new Failure.Refused(
          NodeError.REMOVAL_QUORUM_AT_RISK,
          removal.node().name()
              + " cannot be removed, because the remaining etcd members could not form a quorum:\n"
              + "  "
              + severed.stream()
                  .map(problem -> problem.where() + ": " + problem.what())
                  .collect(joining("\n  ")),
          Message.of("Nothing was changed. %s", severed.getFirst().remedy()));
    }
  }

  /** What {@code name}'s own machine, old or same, has to be through before it can be made anew. */
  public Set<String> lastOf(NodeName name) {
    return lastOf.getOrDefault(name, Set.of());
  }

  /** What a machine that is made anew has to be through before its files are written. */
  public Set<String> emptied(NodeName name) {
    return facts.isRebuilt(name) ? lastOf(name) : Set.of();
  }

  /** The last steps of all machines that leave. */
  public Set<String> all() {
    Set<String> all = new HashSet<>();
    lastOf.values().forEach(all::addAll);
    return all;
  }

  /** The steps after which etcd knows nobody who leaves. */
  public Set<String> membersGone() {
    return memberSteps;
  }

  /** Whether workers' proxies have to forget a living master before it stops. */
  public boolean workersGoFirst() {
    return removals.stream()
        .anyMatch(one ->
            one.node().isMaster()
                && one.serves()
                && (one.cause() == Cause.REMOVED || one.cause() == Cause.ROLE_CHANGED));
  }

  /** 1. */
  public List<Step<Action>> drains() {
    List<Step<Action>> steps = new ArrayList<>();
    Set<String> previous = Set.of();
    for (NodeRemoval removal : removals.stream().filter(PlanRemovals::isDrained).toList()) {
      boolean hasServer = removal.hasServer(spec, facts);
      steps.add(
          step(
              DRAIN,
              removal,
              "drain the node (timeout %d s) and %s"
                  .formatted(
                      patience.toSeconds(),
                      hasServer
                          ? "keep it unless the evicted pods become ready elsewhere"
                          : "wait for the evicted pods"),
              Disruption.NODE,
              hasServer ? previous : Set.of(),
              hasServer
                  ? new RemovalAction.DrainServer(removal.node(), patience)
                  : new RemovalAction.Drain(removal.node(), patience)));
      previous = hasServer ? lastOf(removal) : previous;
    }
    return steps;
  }

  /** Makes the steps that follow each drain also wait for the {@code releases} of its node. */
  public void await(Function<NodeSpec, Set<String>> releases) {
    for (NodeRemoval removal : removals) {
      Set<String> steps = new HashSet<>(lastOf(removal));
      steps.addAll(releases.apply(removal.node()));
      lastOf.put(removal.node().name(), steps);
      released.put(removal.node().name(), steps);
    }
  }

  /** The steps after which the nodes of the role that leave have no pods, and cannot return. */
  public Set<String> drained(Role role) {
    return released(removal -> removal.node().role() == role);
  }

  /** The same for the nodes of groups, which stay in the cluster if one of these steps fails. */
  public Set<String> drainedServers() {
    return released(removal -> removal.hasServer(spec, facts));
  }

  private Set<String> released(Predicate<NodeRemoval> isIncluded) {
    return removals.stream()
        .filter(removal -> isDrained(removal) && isIncluded.test(removal))
        .flatMap(removal -> released.getOrDefault(removal.node().name(), Set.of()).stream())
        .collect(toSet());
  }

  private static boolean isDrained(NodeRemoval removal) {
    return removal.hasNode() && removal.serves();
  }

  /**
   * 3 and 4, in turn.
   *
   * @param proxies the steps after which no worker's proxy leads to a master that leaves
   */
  public List<Step<Action>> removals(Set<String> proxies) {
    List<Step<Action>> steps = new ArrayList<>();
    Set<String> previous = Set.of();
    for (NodeRemoval removal : removals) {
      if (!removal.node().isMaster()) {
        continue;
      }
      Set<String> after = new HashSet<>(lastOf(removal));
      after.addAll(previous);
      // An earlier run may have started the reset, after which the retirement would fail.
      boolean hasLeft = removal.cause() == Cause.ROLE_CHANGED && removal.memberIds().isEmpty();
      if (removal.serves() && !hasLeft) {
        after.addAll(proxies);
        steps.add(
            step(
                RETIRE,
                removal,
                "check that the other masters form a healthy quorum, transfer the etcd leadership,"
                    + " stop the API server gracefully and point the local proxy to the other"
                    + " masters",
                Disruption.NODE,
                after,
                new RemovalAction.RetireMaster(
                    removal.node(),
                    removal.memberIds(),
                    removal
                        .host()
                        .map(host -> ProxyTimeouts.of(host.network().roundTrips()))
                        .orElse(ProxyTimeouts.NEAR))));
        after = lastOf(removal);
      }
      if (!removal.memberIds().isEmpty()) {
        steps.add(
            step(
                MEMBER,
                removal,
                "check that the other masters form a healthy quorum, then remove the etcd member",
                Disruption.CONTROL_PLANE,
                after,
                new RemovalAction.RemoveMember(removal.node(), removal.memberIds())));
        previous = lastOf(removal);
        memberSteps.addAll(previous);
      }
    }
    return steps;
  }

  private boolean mayFence() {
    return Stream.concat(Stream.of(spec), facts.recorded().stream())
        .anyMatch(one -> one.get(FailoverKeys.FAILOVER).fences());
  }

  /** 6. */
  public List<Step<Action>> endings() {
    List<Step<Action>> resets = new ArrayList<>();
    List<Step<Action>> deletions = new ArrayList<>();
    for (NodeRemoval removal : removals) {
      if (removal.cause() == Cause.REBUILT) {
        continue; // kubeadm is undone and the Node deleted where the host is made a node anew
      }
      boolean changesRole = removal.cause() == Cause.ROLE_CHANGED;
      if (changesRole && isDrained(removal) && mayFence()) {
        resets.add(
            step(
                "nodes/suspend-fencing",
                removal,
                "keep the masters from fencing the node during its reset",
                Disruption.NONE,
                lastOf(removal),
                new RemovalAction.SuspendFencing(removal.node())));
      }
      removal.host().ifPresent(host -> resets.add(reset(removal, host)));
      if (changesRole) {
        NodeSpec next = spec.node(removal.node().name()).orElseThrow();
        resets.add(
            step(
                "nodes/save-labels",
                removal,
                "save the node's labels for its return as a " + next.role().word(),
                Disruption.NONE,
                lastOf(removal),
                SavedLabels.save(spec, facts, next)));
      }
      if (removal.hasNode()) {
        deletions.add(
            step(
                DELETE,
                removal,
                "delete the Node object"
                    + (removal.silence().isPresent()
                        ? " (the host is unreachable and is not reset)"
                        : ""),
                Disruption.NODE,
                lastOf(removal),
                new RemovalAction.DeleteNode(removal.node())));
      }
    }
    List<Step<Action>> steps = new ArrayList<>(resets);
    steps.addAll(deletions);
    return steps;
  }

  /** The release of a server has already copied its backups. */
  private Step<Action> reset(NodeRemoval removal, HostFacts host) {
    RemovalAction.Reset reset = RemovalAction.Reset.of(removal.node(), host);
    boolean hasBackups = removal.node().isMaster() && !removal.hasServer(spec, facts);
    Optional<NodeSpec> heir = heir(spec, facts).filter(_ -> hasBackups);
    return heir.isPresent()
        ? step(
            RESET,
            removal,
            "copy the etcd backups to "
                + heir.get().name()
                + ", then "
                + ResetCluster.describe(spec),
            Disruption.NODE,
            lastOf(removal),
            new RemovalAction.ResetMaster(reset, heir.get()))
        : step(
            RESET,
            removal,
            ResetCluster.describe(spec)
                + (hasBackups ? "; the etcd backups on this host are deleted too" : ""),
            Disruption.NODE,
            lastOf(removal),
            reset);
  }

  /**
   * The master that gets the etcd backups of one that leaves. The newest one is the successor in a
   * replacement.
   */
  public static Optional<NodeSpec> heir(ClusterSpec spec, ClusterFacts facts) {
    return spec.masters().reversed().stream()
        .filter(master -> facts.hostMatches(master, HostFacts::isProvisioned))
        .filter(master -> !facts.isLeaving(master))
        .findFirst();
  }

  /**
   * Refuses to start a master again whose etcd member is gone: what it holds of etcd is of no use
   * any more, and its apiserver would wait for it in vain.
   *
   * @throws Failure.Refused with the way to go on
   */
  public void refuseReturnWithoutMember() {
    if (facts.api().isEmpty()) {
      return;
    }
    List<Member> members = facts.api().get().members();
    for (NodeSpec master : spec.masters()) {
      boolean retired = facts.hostMatches(master, host -> host.traces().isRetired());
      if (retired
          && !facts.isLeaving(master)
          && members.stream()
              .noneMatch(one -> one.name().equals(spec.kubernetesName(master).value()))) {
        throw new Failure.Refused(
            NodeError.MASTER_PARTLY_REMOVED,
            master.name()
                + " cannot return to service, because an interrupted run has already removed its"
                + " etcd member",
            Message.of(
                "Nothing was changed. To rejoin the node as a master, run %s. To finish the"
                    + " removal, delete the node from the cluster file and run %s.",
                mainstay("apply --replace " + master.name()),
                mainstay("apply --remove " + master.name())));
      }
    }
  }

  /** Steps for nodes that were to leave and that the file has (again). */
  public List<Step<Action>> returns() {

    List<Step<Action>> steps = new ArrayList<>();
    for (NodeSpec node : spec.nodes()) {
      boolean drained = facts.kubeNodeMatches(spec, node, ClusterApi.KubeNode::drained);
      boolean retired = facts.hostMatches(node, host -> host.traces().isRetired());
      if (!facts.isLeaving(node) && (drained || retired)) {
        steps.add(
            Steps.onNode(
                RETURN,
                node,
                StepReason.REMOVAL_ABANDONED,
                (retired ? "restart the static pods and " : "") + "uncordon the node",
                Disruption.NONE,
                Set.of(),
                new RemovalAction.ReturnNode(node, retired)));
      }
    }
    return steps;
  }
}
