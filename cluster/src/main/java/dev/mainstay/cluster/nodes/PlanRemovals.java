package dev.mainstay.cluster.nodes;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import dev.mainstay.cluster.etcd.Peers;
import dev.mainstay.cluster.etcd.Quorum;
import dev.mainstay.cluster.hosts.HostFacts;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterApi.Member;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.observe.NodeRemoval.Cause;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.proxy.ProxyTimeouts;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Plans how machines leave a cluster: a pure function of what was observed.
 *
 * <pre>
 * 1. drain: pods go elsewhere, as their PodDisruptionBudgets allow           (side by side)
 * 2. the local proxies of the workers forget a master that leaves           (before it stops)
 * 3. retire: it gives the leadership of etcd away, its apiserver ends well  (masters, one at a time)
 * 4. its etcd member is removed, behind the arithmetic of quorum            (masters, one at a time)
 * 5. the other masters' hosts blocks forget it; joins may begin
 * 6. its host is reset, then its Node is deleted
 * </pre>
 *
 * <p>A machine that does not answer is only forgotten: 4 and 6 without the reset. In the order of 2
 * to 4 no request is lost: a proxy that is loaded anew does not end the sessions that it has, the
 * apiserver that ends well does. A host that is reset before its member is gone takes the quorum of
 * two with it.
 */
public final class PlanRemovals {
  private static final String DRAIN = "nodes/drain";
  private static final String RETIRE = "masters/retire";
  private static final String MEMBER = "masters/remove";
  private static final String RESET = "nodes/reset";
  private static final String DELETE = "nodes/delete";

  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final Duration patience;
  private final List<NodeRemoval> removals;
  private final Map<NodeName, Set<String>> lastOf = new LinkedHashMap<>();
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
    return removal.cause() == Cause.REMOVED
        ? StepReason.NODE_UNWANTED
        : StepReason.REPLACEMENT_ASKED;
  }

  private Step<Action> step(
      String phase,
      NodeRemoval removal,
      String what,
      Disruption disrupts,
      Set<String> after,
      Action action) {
    Step<Action> step =
        new Step<>(
            phase + "/" + removal.node().name(),
            removal.node().name().value(),
            why(removal),
            what,
            disrupts,
            after,
            action);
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
                    removal.node().name() + " is not taken out, to protect quorum: " + arithmetic,
                    "repair the other masters first (mainstay status names them), or add masters to"
                        + " the file and apply that first. If a majority is gone for good: mainstay"
                        + " etcd recover");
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
          removal.node().name()
              + " is not taken out, to protect quorum: none of the rest would reach a majority: "
              + severed.stream()
                  .map(problem -> problem.where() + ": " + problem.what())
                  .collect(joining("; ")),
          "nothing was changed. " + severed.getFirst().advice());
    }
  }

  /** What {@code name}'s own machine, old or same, has to be through before it can be made anew. */
  public Set<String> lastOf(NodeName name) {
    return lastOf.getOrDefault(name, Set.of());
  }

  /** What a machine that is made anew has to be through before its files are written. */
  public Set<String> emptied(NodeName name) {
    return removals.stream()
            .anyMatch(one -> one.cause() == Cause.REBUILT && one.node().name().equals(name))
        ? lastOf(name)
        : Set.of();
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
        .anyMatch(one -> one.node().isMaster() && one.serves() && one.cause() == Cause.REMOVED);
  }

  /** 1. */
  public List<Step<Action>> drains() {
    List<Step<Action>> steps = new ArrayList<>();
    for (NodeRemoval removal : removals) {
      if (isDrained(removal)) {
        steps.add(
            step(
                DRAIN,
                removal,
                "drain the node (at most " + patience.toSeconds() + " s)",
                Disruption.NODE,
                Set.of(),
                new NodeAction.Drain(removal.node(), patience)));
      }
    }
    return steps;
  }

  /** The steps after which those of the role that leave have no pods any more. */
  public Set<String> drained(Role role) {
    return removals.stream()
        .filter(removal -> removal.node().role() == role && isDrained(removal))
        .map(removal -> DRAIN + "/" + removal.node().name())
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
      if (removal.serves()) {
        after.addAll(proxies);
        steps.add(
            step(
                RETIRE,
                removal,
                "once the others are a healthy majority without it, give the leadership of etcd"
                    + " away, stop its apiserver gracefully, point its proxy to the other masters",
                Disruption.NODE,
                after,
                new NodeAction.RetireMaster(
                    removal.node(),
                    removal.memberIds(),
                    removal
                        .host()
                        .map(host -> ProxyTimeouts.of(host.roundTrips()))
                        .orElse(ProxyTimeouts.NEAR))));
        after = lastOf(removal);
      }
      if (!removal.memberIds().isEmpty()) {
        steps.add(
            step(
                MEMBER,
                removal,
                "remove its etcd member, once the others are a healthy majority without it",
                Disruption.CONTROL_PLANE,
                after,
                new NodeAction.RemoveMember(removal.node(), removal.memberIds())));
        previous = lastOf(removal);
        memberSteps.addAll(previous);
      }
    }
    return steps;
  }

  /** 6. */
  public List<Step<Action>> endings() {
    List<Step<Action>> resets = new ArrayList<>();
    List<Step<Action>> deletions = new ArrayList<>();
    for (NodeRemoval removal : removals) {
      if (removal.cause() == Cause.REBUILT) {
        continue; // kubeadm is undone and the Node deleted where the host is made a node anew
      }
      removal
          .host()
          .ifPresent(host ->
              resets.add(
                  step(
                      RESET,
                      removal,
                      "undo kubeadm, remove everything of Mainstay and its hosts"
                          + " block"
                          + (removal.node().isMaster()
                              ? "; the backups of etcd that lie there go with it"
                              : ""),
                      Disruption.NODE,
                      lastOf(removal),
                      NodeAction.Reset.of(removal.node(), host))));
      if (removal.hasNode()) {
        deletions.add(
            step(
                DELETE,
                removal,
                "delete its Node"
                    + (removal.silence().isPresent() ? ": its machine does not answer" : ""),
                Disruption.NODE,
                lastOf(removal),
                new NodeAction.DeleteNode(removal.node())));
      }
    }
    List<Step<Action>> steps = new ArrayList<>(resets);
    steps.addAll(deletions);
    return steps;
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
      boolean retired = facts.host(master.name()).map(HostFacts::isRetired).orElse(false);
      if (retired
          && removals.stream().noneMatch(one -> one.node().name().equals(master.name()))
          && members.stream().noneMatch(one -> one.name().equals(spec.fullName(master)))) {
        throw new Failure.Refused(
            master.name()
                + " was being taken out, and its etcd member is gone already: it cannot simply go"
                + " on",
            "nothing was changed. To make it a master again, with the data that the others have:"
                + " mainstay apply --replace "
                + master.name()
                + ". To finish taking it out, take its line out of the file: mainstay apply"
                + " --remove "
                + master.name());
      }
    }
  }

  /** Steps for nodes that were to leave and that the file has (again). */
  public List<Step<Action>> returns() {
    Set<NodeName> leaving = new HashSet<>();
    removals.forEach(removal -> leaving.add(removal.node().name()));
    List<Step<Action>> steps = new ArrayList<>();
    for (NodeSpec node : spec.nodes()) {
      boolean drained = facts.kubeNode(spec, node).map(ClusterApi.KubeNode::drained).orElse(false);
      boolean retired = facts.host(node.name()).map(HostFacts::isRetired).orElse(false);
      if (!leaving.contains(node.name()) && (drained || retired)) {
        steps.add(
            new Step<>(
                "nodes/return/" + node.name(),
                node.name().value(),
                StepReason.REMOVAL_ABANDONED,
                (retired ? "start its static pods again, " : "") + "let it take pods again",
                Disruption.NONE,
                Set.of(),
                new NodeAction.ReturnNode(node, retired)));
      }
    }
    return steps;
  }
}
