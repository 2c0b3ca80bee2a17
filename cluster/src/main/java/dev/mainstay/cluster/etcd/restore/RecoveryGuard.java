package dev.mainstay.cluster.etcd.restore;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.etcd.members.EtcdError;
import dev.mainstay.cluster.etcd.members.EtcdFacts.Restoring;
import dev.mainstay.cluster.etcd.members.EtcdView;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Refuses an etcd recovery while a quorum exists or could exist, or when data newer than that of
 * the survivors could be lost. Its methods throw {@link Failure.Refused} in those cases and change
 * nothing.
 *
 * @param lost masters that the user gives up although they can be reached
 * @param answering workers through whose local proxy a ready API responds
 */
record RecoveryGuard(EtcdView view, Set<NodeName> lost, List<NodeSpec> answering) {

  RecoveryGuard {
    lost = Set.copyOf(lost);
    answering = List.copyOf(answering);
  }

  /** A master that answers but cannot be observed may have the newest data. */
  void refuseUnseen() {
    view.unreachable().entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .filter(one -> !lost.contains(one.getKey()))
        .filter(one -> !isGone(one.getValue()))
        .findFirst()
        .ifPresent(one -> {
          throw new Failure.Refused(
              EtcdError.SURVIVOR_DATA_UNKNOWN,
              one.getKey()
                  + " is running and may have the newest data, but Mainstay cannot inspect it: "
                  + one.getValue().getMessage(),
              Message.of(
                  "Nothing was changed. %s If the etcd data on %s is permanently lost, pass `--lost"
                      + " %s`.",
                  one.getValue().remedy(), one.getKey(), one.getKey()));
        });
  }

  /**
   * A master that an earlier recovery rebuilt is a quorum by itself. If it were given up, all that
   * was written there since would be lost.
   */
  void refuseServing() {
    view.reachable().stream()
        .filter(master -> lost.contains(master.name()) && PlanRecovery.isRebuilt(view, master))
        .filter(master -> view.status(master).isPresent())
        .findFirst()
        .ifPresent(master -> {
          throw new Failure.Refused(
              EtcdError.RECOVERED_MASTER_RUNNING,
              master.name() + " is running the etcd cluster that an earlier recovery rebuilt",
              "Nothing was changed. Resume that recovery without `--lost %s`. To abandon this master and its data instead, power it off permanently first."
                  .formatted(master.name()));
        });
  }

  /** A learner, or a member that never started, is in no quorum and has no data. */
  void refuseStrangers() {
    view.refuseStrangers(
        view.members().stream()
            .filter(member -> !member.learner() && !member.name().isEmpty())
            .toList());
  }

  /** A quorum is alive, may be alive where this machine does not see it, or can come back. */
  void refuseQuorum(List<NodeSpec> survivors) {
    List<NodeSpec> healthy = view.healthy();
    if (!healthy.isEmpty()) {
      throw new Failure.Refused(
          EtcdError.RECOVERY_NOT_NEEDED,
          "etcd has a quorum (healthy: %s; members: %d; required: %d)"
              .formatted(names(healthy), view.voters(), view.quorum()),
          Message.of(
              "No recovery is needed, and nothing was changed. To replace a master that is"
                  + " permanently lost, run %s.",
              mainstay("apply --replace NAME")));
    }
    if (!answering.isEmpty()) {
      throw new Failure.Refused(
          EtcdError.QUORUM_EXISTS_ELSEWHERE,
          "%s can still reach a ready API server, so etcd has a quorum on masters that the control machine cannot reach%s"
              .formatted(names(answering), unreachable()),
          "Nothing was changed. Find out why the masters are unreachable from the control"
              + " machine.");
    }
    if (survivors.size() >= view.quorum()) {
      throw new Failure.Refused(
          EtcdError.QUORUM_CAN_RETURN,
          "a recovery is not needed yet: %s of %s members are reachable and still have their data (%s), and a quorum needs only %s"
              .formatted(survivors.size(), view.voters(), names(survivors), view.quorum()),
          "Nothing was changed, because etcd can regain its quorum. Check `systemctl status"
              + " kubelet` and `crictl ps -a --name etcd` on each of these masters. If a master's"
              + " data is permanently lost, pass `--lost NAME` for that master.");
    }
  }

  /**
   * Masters that an interrupted recovery stopped stay stopped. If others came back meanwhile and
   * have a quorum, they must not be stopped for it.
   *
   * @param begun the master whose recovery was interrupted
   * @param started whether its etcd was started on the rebuilt data
   * @param rebuilt the masters that are in its new cluster
   */
  void refuseQuorumBeside(NodeSpec begun, boolean started, List<NodeSpec> rebuilt) {
    List<NodeSpec> alive =
        view.healthy().stream()
            .filter(master -> !master.equals(begun) && !rebuilt.contains(master))
            .toList();
    if (!alive.isEmpty()) {
      throw new Failure.Refused(
          EtcdError.QUORUM_RETURNED,
          "%s came back and regained a quorum while the recovery on %s was unfinished"
              .formatted(names(alive), begun.name()),
          started
              ? "Nothing was changed. There are now two etcd clusters: the original cluster on %1$s and the recovered cluster on %2$s. To keep the recovered cluster, power off %1$s immediately. To keep the original cluster, wipe %2$s; everything written to the recovered cluster is then lost."
                  .formatted(
                      names(alive),
                      names(Stream.concat(Stream.of(begun), rebuilt.stream()).distinct().toList()))
              : Message.of(
                  "Nothing was changed. Run %s to roll back the recovery on %s so that this master"
                      + " rejoins the others.",
                  mainstay("etcd undo"), begun.name()));
    }
    if (!started && !answering.isEmpty()) {
      throw new Failure.Refused(
          EtcdError.QUORUM_EXISTS_ELSEWHERE,
          "%s can still reach a ready API server, so etcd has a quorum on masters that the control machine cannot reach%s"
              .formatted(names(answering), unreachable()),
          Message.of(
              "Nothing was changed. Run %s to roll back the recovery on %s so that this master"
                  + " rejoins the others.",
              mainstay("etcd undo"), begun.name()));
    }
  }

  /** Which of several survivors has the newest data must be known, not guessed. */
  void refuseUnknown(List<NodeSpec> survivors) {
    List<NodeSpec> unknown =
        survivors.stream().filter(master -> view.revision(master).isEmpty()).toList();
    if (survivors.size() > 1 && !unknown.isEmpty()) {
      throw new Failure.Refused(
          EtcdError.SURVIVOR_DATA_UNKNOWN,
          "the revision of the data on %s is unknown: etcd does not respond, and its database cannot be read"
              .formatted(names(unknown)),
          "Nothing was changed. etcd may be starting, so run the same command again in a minute. If the data is permanently lost, pass %s."
              .formatted(
                  unknown.size() == 1
                      ? "`--lost " + names(unknown) + "`"
                      : "`--lost NAME` for each master that has lost its data"));
    }
  }

  /** There has to be a master with data. */
  void refuseNone(List<NodeSpec> survivors) {
    if (survivors.isEmpty()) {
      throw new Failure.Refused(
          EtcdError.NO_SURVIVING_DATA,
          "no reachable master has any etcd data" + unreachable(),
          Message.of(
              "Recover a master's disk if you can. If the masters are running but their etcd data"
                  + " is lost, run %s with a backup and its .json metadata file. If all masters are"
                  + " permanently lost, put new machines in the cluster file and restore an"
                  + " encrypted backup, which includes the cluster's CA keys.",
              mainstay("etcd restore FILE")));
    }
  }

  /** An interrupted restore has to be continued or undone first. */
  static Failure.Refused unfinishedRestore(NodeSpec master, Restoring restore) {
    return new Failure.Refused(
        EtcdError.RESTORE_CONFLICT,
        "%s: an earlier restore (%s) has not finished".formatted(master.name(), restore.id()),
        Message.of(
            "Finish the restore with %s, or roll it back with %s. When you roll back, pass `--lost"
                + " NAME` for each master that is permanently lost. If too few masters are left for"
                + " either command, run this recovery again with `--lost %s`.",
            mainstay("etcd restore FILE"), mainstay("etcd undo"), master.name()));
  }

  /** Only one master can become the new cluster. */
  static void refuseSeveral(List<NodeSpec> begun) {
    if (begun.size() > 1) {
      throw new Failure.Refused(
          EtcdError.RESTORE_CONFLICT,
          "several masters have an unfinished recovery: " + names(begun),
          "Nothing was changed. Choose the master to keep, and pass `--lost NAME` for each of the"
              + " others. The recovery then stops and resets those other masters.");
    }
  }

  /** Whether the machine does not answer, or another one has its address. */
  private static boolean isGone(Failure failure) {
    return failure instanceof Failure.Unreachable
        && (failure.isRetryable() || failure.isOtherMachine());
  }

  private String unreachable() {
    StringBuilder text = new StringBuilder();
    view.unreachable().values().forEach(why -> text.append('\n').append(why.getMessage()));
    return text.toString();
  }

  static String names(List<NodeSpec> nodes) {
    return nodes.stream().map(node -> node.name().value()).collect(Collectors.joining(", "));
  }
}
