package dev.mainstay.cluster.etcd.members;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply;
import dev.mainstay.engine.Apply.StepRunner;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.RunListener;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StepResult;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Stdin;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Frees space in the etcd database. It compacts old revisions, defragments one member at a time
 * with the leader last, and clears the NOSPACE alarm if the database was full.
 */
public record DefragmentEtcd(Hosts hosts, Clock clock) {
  private static final String PHASE = "etcd/defragment";
  private static final Duration SHORT = Duration.ofMinutes(13);

  private record Script(NodeSpec node, String doing, String name, Duration deadline)
      implements Action {}

  /**
   * A planned defragmentation.
   *
   * @param unreachable the masters that are skipped because they are unreachable, with the reason
   */
  public record Defragmentation(ClusterSpec spec, Plan<Action> plan, List<Failure> unreachable) {
    public Defragmentation {
      unreachable = List.copyOf(unreachable);
    }
  }

  /**
   * Plans it; nothing is changed.
   *
   * @throws Failure.Refused if a majority of members would be lost while one answers nobody
   */
  public Defragmentation plan(ClusterSpec spec) throws InterruptedException {
    EtcdView view = new ObserveEtcd(hosts).managed(spec, clock);
    return new Defragmentation(spec, plan(view), List.copyOf(view.unreachable().values()));
  }

  static Plan<Action> plan(EtcdView view) {
    List<NodeSpec> members =
        view.healthy().stream()
            .sorted(
                Comparator.comparing(
                    master -> view.status(master).map(EtcdFacts.Status::leads).orElse(false)))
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
    steps.add(
        step(
            "etcd/compact",
            members.getFirst(),
            "compact old revisions",
            Disruption.NONE,
            Set.of(),
            new Script(members.getFirst(), "compacting etcd", "etcd/members/compact", SHORT)));
    for (NodeSpec member : members) {
      steps.add(
          step(
              PHASE + "/" + member.name(),
              member,
              "defragment the etcd member; it is unavailable during this step",
              view.voters() > 2 ? Disruption.NODE : Disruption.CONTROL_PLANE,
              Set.of(steps.getLast().id()),
              new Script(
                  member, "defragmenting etcd", "etcd/members/defragment", Duration.ofHours(2))));
    }
    if (members.stream()
        .anyMatch(member -> view.status(member).map(EtcdFacts.Status::full).orElse(false))) {
      steps.add(
          step(
              "etcd/disarm",
              members.getFirst(),
              "clear the NOSPACE alarm so that etcd accepts writes again",
              Disruption.NONE,
              Set.of(steps.getLast().id()),
              new Script(
                  members.getFirst(), "clearing the NOSPACE alarm", "etcd/members/disarm", SHORT)));
    }
    return new Plan<>(
        List.of(new Phase<>(PHASE, "defragment one member at a time, the leader last", steps)));
  }

  private static Step<Action> step(
      String id,
      NodeSpec node,
      String what,
      Disruption disrupts,
      Set<String> after,
      Action action) {
    return new Step<>(
        id, node.name().value(), StepReason.DEFRAGMENTATION_ASKED, what, disrupts, after, action);
  }

  /** Carries it out; one result a step. */
  public Map<Step<Action>, StepResult> run(
      Defragmentation planned, List<RunListener<Action>> listeners, StopSignal stop)
      throws InterruptedException {
    StepRunner<Action> steps =
        (step, _) -> {
          Script script = (Script) step.action();
          new RemoteScripts(hosts, stop)
              .run(
                  script.node(),
                  script.doing(),
                  script.name(),
                  List.of(),
                  Stdin.EMPTY,
                  script.deadline());
          return true;
        };
    return new Apply<>(steps, listeners, stop, 1, System::nanoTime).run(planned.plan());
  }
}
