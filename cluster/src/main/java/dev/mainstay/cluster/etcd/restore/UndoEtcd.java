package dev.mainstay.cluster.etcd.restore;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.etcd.members.EtcdError;
import dev.mainstay.cluster.etcd.members.EtcdFacts.Restoring;
import dev.mainstay.cluster.etcd.members.EtcdView;
import dev.mainstay.cluster.etcd.members.ObserveEtcd;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.ReachablePlan;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.engine.Apply.StepRunner;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.SuggestedCommand;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Puts the old data back on the masters after an interrupted etcd restore or recovery. This is
 * possible only until a master has started on the new data.
 */
public record UndoEtcd(Hosts hosts, Clock clock) {
  private static final String UNDO = "etcd/undo";

  /**
   * Plans it; nothing is changed.
   *
   * @param lost masters that are gone for good, whatever they were started on
   * @throws Failure.Refused if a master was started on its new data, or so many cannot be asked
   *     that they may have been
   */
  public ReachablePlan plan(ClusterSpec spec, Set<NodeName> lost) throws InterruptedException {
    EtcdView view = new ObserveEtcd(hosts).managed(spec, clock);
    view.clusterId();
    return ReachablePlan.of(plan(view, lost), view.unreachable().values());
  }

  static Plan<Action> plan(EtcdView view, Set<NodeName> lost) {
    List<Step<Action>> steps = new ArrayList<>();
    List<String> before = new ArrayList<>();
    for (NodeSpec master : view.reachable()) {
      view.restore(master)
          .filter(Restoring::isUnfinished)
          .ifPresent(restore -> {
            refuseStarted(view, restore, lost);
            steps.add(
                Steps.onNode(
                    UNDO,
                    master,
                    restore.isRecovery() ? StepReason.QUORUM_LOST : StepReason.RESTORE_ASKED,
                    "roll back %s and start the control plane with the previous etcd data"
                        .formatted(restore.id()),
                    Disruption.CONTROL_PLANE,
                    Set.of(),
                    new EtcdAction.Undo(master, restore.id(), before)));
            before.add(view.spec().dnsName(master).value());
          });
    }
    return new Plan<>(List.of(new Phase<>(UNDO, "roll back the masters to their old data", steps)));
  }

  private static void refuseStarted(EtcdView view, Restoring restore, Set<NodeName> lost) {
    boolean recovers = restore.isRecovery();
    SuggestedCommand goOn = recovers ? mainstay("etcd recover") : mainstay("etcd restore FILE");
    for (NodeSpec other : view.reachable()) {
      view.restore(other)
          .filter(one -> one.id().equals(restore.id()))
          .filter(one -> one.step().compareTo(Restoring.Step.STARTED) >= 0)
          .ifPresent(one -> {
            boolean othersWentOn =
                view.healthy().stream().anyMatch(healthy -> !isIn(view, healthy, restore));
            throw new Failure.Refused(
                EtcdError.UNDO_TOO_LATE,
                "it is too late to roll back, because %s already runs with the data of %s"
                    .formatted(other.name(), restore.id()),
                othersWentOn
                    ? Message.of(
                        "Nothing was changed. The rest of the cluster is running without that data."
                            + " To discard it and rejoin %s, run %s.",
                        other.name(), mainstay("apply --replace " + other.name()))
                    : Message.of(
                        "Nothing was changed. Finish the interrupted operation with %s.", goOn));
          });
    }
    long unasked =
        view.unreachable().keySet().stream().filter(name -> !lost.contains(name)).count();
    // a recovery has one master, and that one was asked
    if (!recovers && unasked >= view.quorum()) {
      throw new Failure.Refused(
          EtcdError.UNDO_MASTERS_UNREACHABLE,
          "%d masters are unreachable (%s) and may already run with the data of %s"
              .formatted(
                  unasked,
                  view.unreachable().keySet().stream()
                      .filter(name -> !lost.contains(name))
                      .map(NodeName::value)
                      .sorted()
                      .collect(Collectors.joining(", ")),
                  restore.id()),
          Message.of(
              "Nothing was changed. Bring these masters back, or finish the interrupted restore"
                  + " with %s. If some of them are permanently lost, run the rollback again with"
                  + " `--lost NAME` for each lost master.",
              goOn));
    }
  }

  private static boolean isIn(EtcdView view, NodeSpec master, Restoring restore) {
    return view.restore(master).map(one -> one.id().equals(restore.id())).orElse(false);
  }

  public StepRunner<Action> runner(ClusterSpec spec, StopSignal stop) {
    return EtcdSteps.withoutSnapshot(spec, hosts, clock, stop);
  }
}
