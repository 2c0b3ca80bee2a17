package dev.mainstay.features.drill;

import static dev.mainstay.model.SuggestedCommand.mainstay;
import static java.util.stream.Collectors.joining;

import dev.mainstay.cluster.etcd.members.Peers;
import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterApi.Member;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.status.ShowStatus.Look;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses the targets of a drill, or refuses it. A pure function of the observed state.
 *
 * <p>A drill starts only if {@code status} reports the cluster as healthy. During the drill, a
 * majority of the etcd members must stay healthy and one API server must stay ready.
 */
public final class PlanDrill {
  private static final int WATCHED_WORKERS = 10;

  /**
   * The options of a drill.
   *
   * @param target the target node; empty for the target that the fault implies, or for every master
   *     in turn
   */
  record Wish(Fault fault, Optional<NodeName> target, Duration lasts) {}

  private PlanDrill() {}

  /**
   * One target's turn.
   *
   * @param through the master that is queried about the cluster, which is not the target if there
   *     is another
   * @param watched the nodes from which the impact is measured
   */
  record Turn(NodeSpec target, NodeSpec through, List<NodeSpec> watched) {}

  /**
   * The drill.
   *
   * @throws Failure.Usage if the target is no node for this fault
   * @throws Failure.Refused if the cluster is not healthy or could not afford it, with why
   * @throws Failure.Locked if another drill's fault is not healed yet
   */
  static Drill of(ClusterSpec spec, Look look, Wish wish) {
    refuseTheUnwell(look);
    ClusterApi api = look.facts().api().orElseThrow(() -> new IllegalArgumentException("no API"));
    List<NodeSpec> targets = targets(spec, look.facts(), api, wish);
    targets.forEach(target -> ensureAffordable(spec, look.facts(), api, wish.fault(), target));
    return new Drill(spec, wish.fault(), targets, wish.lasts());
  }

  /**
   * The turn of {@code agreed}, or of who leads etcd by now, as the cluster is at this look.
   *
   * @param agreed one of the drill's targets
   * @throws Failure as {@link #of} does
   */
  static Turn turn(Drill drill, NodeSpec agreed, Look look) {
    ClusterSpec spec = drill.spec();
    Optional<NodeName> name =
        drill.fault() == Fault.ETCD_LEADER ? Optional.empty() : Optional.of(agreed.name());
    NodeSpec target =
        of(spec, look, new Wish(drill.fault(), name, drill.lasts())).targets().getFirst();
    NodeSpec through =
        spec.masters().stream().filter(master -> !master.equals(target)).findFirst().orElse(target);
    Set<NodeSpec> watched = new LinkedHashSet<>(spec.masters());
    watched.addAll(spec.workers().stream().limit(WATCHED_WORKERS).toList());
    watched.add(target);
    if (drill.fault().takesApi()) {
      // its own proxy leads to itself
      watched.remove(target);
    }
    return new Turn(target, through, List.copyOf(watched));
  }

  /**
   * Checks that the cluster is healthy and can tolerate that {@code target} loses its network.
   *
   * @param fault the name of the fault, for messages
   * @throws Failure as {@link #of} does
   */
  public static void ensureCanDisconnect(
      ClusterSpec spec, Look look, String fault, NodeSpec target) {
    refuseTheUnwell(look);
    if (target.isMaster()) {
      refusal(spec, look.facts(), look.facts().api().orElseThrow(), Fault.MASTER_BLACK_HOLE, target)
          .ifPresent(why -> {
            throw unsafe(fault, target, why);
          });
    }
  }

  /** The master or worker called {@code name}. Throws a usage error if there is none. */
  public static NodeSpec anyNode(ClusterSpec spec, NodeName name) {
    return Fault.PROXY_RESTART.target(spec, name);
  }

  private static void refuseTheUnwell(Look look) {
    for (HostFacts host : look.facts().hosts().values()) {
      if (host.traces().isInDrill()) {
        throw host.inDrill();
      }
    }
    if (!look.status().isHealthyExceptForWorkloads()) {
      throw new Failure.Refused(
          DrillError.DRILL_CLUSTER_UNHEALTHY,
          "a drill needs a healthy cluster, but this one has problems:\n"
              + look.status().problems().stream()
                  .map(problem -> problem.where() + ": " + problem.what())
                  .collect(Collectors.joining("\n")),
          Message.of("No fault was injected. Run %s for details and advice.", mainstay("status")));
    }
  }

  private static List<NodeSpec> targets(
      ClusterSpec spec, ClusterFacts facts, ClusterApi api, Wish wish) {
    if (wish.target().isEmpty()) {
      return switch (wish.fault()) {
        case ETCD_LEADER -> List.of(leader(spec, api));
        case PROXY_RESTART -> spec.nodes();
        case MASTER_DOWN, MASTER_BLACK_HOLE, MASTER_FROZEN -> spec.masters();
      };
    }
    NodeSpec target = wish.fault().target(spec, wish.target().get());
    if (wish.fault() == Fault.MASTER_BLACK_HOLE && isJumpHost(spec, facts, target)) {
      throw new Failure.Usage(
          DrillError.DRILL_TARGET_INVALID,
          wish.fault().word()
              + ": "
              + target.name()
              + " is the jump host of other nodes, which would become unreachable too",
          Message.of(
              "Choose another master, or run %s.", mainstay("drill master-down " + target.name())));
    }
    return List.of(target);
  }

  /** Whether the cluster file specifies {@code target} as the jump host of a node. */
  public static boolean isJumpHost(ClusterSpec spec, ClusterFacts facts, NodeSpec target) {
    Set<String> known = new HashSet<>();
    known.add(target.address().value());
    known.add(target.name().value());
    known.add(spec.dnsName(target).value());
    target.ssh().destination().ifPresent(known::add);
    facts.host(target.name()).ifPresent(host -> known.addAll(host.bindings().local()));
    return spec.nodes().stream()
        .flatMap(node -> node.ssh().jump().stream())
        .anyMatch(jump -> known.contains(jump.address()));
  }

  private static NodeSpec leader(ClusterSpec spec, ClusterApi api) {
    return api.members().stream()
        .filter(Member::leader)
        .flatMap(member ->
            spec.masters().stream()
                .filter(master -> spec.kubernetesName(master).value().equals(member.name())))
        .findFirst()
        .orElseThrow(() ->
            new Failure.Refused(
                DrillError.DRILL_CLUSTER_UNHEALTHY,
                "etcd currently has no leader",
                "No fault was injected. Run the same command again."));
  }

  /**
   * Whether {@code target} may be struck, as etcd and the API are now.
   *
   * @param facts those of the masters
   * @throws Failure.Refused if a majority of etcd, or the last ready API, would go with it
   */
  static void ensureAffordable(
      ClusterSpec spec, ClusterFacts facts, ClusterApi api, Fault fault, NodeSpec target) {
    Failure.throwIfPresent(
        refusal(spec, facts, api, fault, target).map(why -> unsafe(fault.word(), target, why)));
  }

  private static Failure unsafe(String fault, NodeSpec target, String why) {
    return new Failure.Refused(
        DrillError.DRILL_QUORUM_AT_RISK,
        "the fault " + fault + " on " + target.name() + " is not safe: " + why,
        Message.of(
            "No fault was injected. To survive the loss of a master, a cluster needs three"
                + " masters that can reach each other. Run %s to check them.",
            mainstay("status")));
  }

  private static Optional<String> refusal(
      ClusterSpec spec, ClusterFacts facts, ClusterApi api, Fault fault, NodeSpec target) {
    if (fault.takesMember()) {
      Quorum voters = new Quorum(api.members());
      int members = voters.voters().size();
      Set<String> rest = new HashSet<>(Peers.living(voters));
      rest.remove(target.name().value());
      if (rest.size() < Quorum.of(members)) {
        return Optional.of(
            "only %s of %s etcd members would stay healthy, but a quorum needs %s"
                .formatted(rest.size(), members, Quorum.of(members)));
      }
      Peers peers = Peers.of(facts);
      if (peers.canLose(rest, Quorum.of(members)) < 0) {
        return Optional.of(
            "the remaining etcd members could not form a quorum, because some of them cannot reach"
                + " each other: "
                + peers.severed(rest).stream().map(Object::toString).collect(joining("; ")));
      }
    }
    boolean another =
        spec.masters().stream().filter(master -> !master.equals(target)).anyMatch(facts::isReady);
    return fault.takesApi() && !another
        ? Optional.of("no other API server is ready")
        : Optional.empty();
  }

  static Failure setupFailure(String what) {
    return new Failure.Failed(
        DrillError.DRILL_SETUP_FAILED,
        what,
        Message.of("No fault was injected. Run %s to check the cluster.", mainstay("status")));
  }
}
