package dev.mainstay.cluster.etcd.members;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.ReachablePlan;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.steps.NodeScript;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * Frees space in the etcd database. It compacts old revisions, defragments one member at a time
 * with the leader last, and clears the NOSPACE alarm if the database was full.
 */
public record DefragmentEtcd(Hosts hosts, Clock clock) {
  private static final String PHASE = "etcd/defragment";
  private static final Duration SHORT = Duration.ofMinutes(13);

  /**
   * Plans it; nothing is changed.
   *
   * @throws Failure.Refused if a majority of members would be lost while one answers nobody
   */
  public ReachablePlan plan(ClusterSpec spec) throws InterruptedException {
    EtcdView view = new ObserveEtcd(hosts).managed(spec, clock);
    return ReachablePlan.of(plan(view), view.unreachable().values());
  }

  static Plan<Action> plan(EtcdView view) {
    List<NodeSpec> members =
        view.healthy().stream()
            .sorted(
                Comparator.comparing(master -> view.statusMatches(master, EtcdFacts.Status::leads)))
            .toList();
    if (members.isEmpty() || (view.voters() > 2 && members.size() - 1 < view.quorum())) {
      throw new Failure.Refused(
          EtcdError.DEFRAG_QUORUM_AT_RISK,
          "only %d of %d etcd members are healthy, which is too few to take one offline for defragmentation"
              .formatted(members.size(), view.voters()),
          Message.of(
              "Nothing was changed. Run %s to find the unhealthy members, and repair them first.",
              mainstay("etcd members")));
    }
    List<Step<Action>> steps = new ArrayList<>();
    NodeSpec first = members.getFirst();
    append(
        steps,
        "etcd/compact",
        "compact old revisions",
        Disruption.NONE,
        new NodeScript(first, "compacting etcd", "etcd/members/compact", List.of(), SHORT));
    for (NodeSpec member : members) {
      append(
          steps,
          PHASE + "/" + member.name(),
          "defragment the etcd member; it is unavailable during this step",
          view.voters() > 2 ? Disruption.NODE : Disruption.CONTROL_PLANE,
          new NodeScript(
              member,
              "defragmenting etcd",
              "etcd/members/defragment",
              List.of(),
              Duration.ofHours(2)));
    }
    if (members.stream().anyMatch(member -> view.statusMatches(member, EtcdFacts.Status::full))) {
      append(
          steps,
          "etcd/disarm",
          "clear the NOSPACE alarm so that etcd accepts writes again",
          Disruption.NONE,
          new NodeScript(
              first, "clearing the NOSPACE alarm", "etcd/members/disarm", List.of(), SHORT));
    }
    return new Plan<>(
        List.of(new Phase<>(PHASE, "defragment one member at a time, the leader last", steps)));
  }

  private static void append(
      List<Step<Action>> steps, String id, String what, Disruption disrupts, NodeScript script) {
    Set<String> after = steps.isEmpty() ? Set.of() : Set.of(steps.getLast().id());
    String node = script.node().name().value();
    steps.add(
        new Step<>(id, node, StepReason.DEFRAGMENTATION_ASKED, what, disrupts, after, script));
  }
}
