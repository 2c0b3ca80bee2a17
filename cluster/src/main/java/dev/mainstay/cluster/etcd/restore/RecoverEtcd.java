package dev.mainstay.cluster.etcd.restore;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.etcd.members.EtcdView;
import dev.mainstay.cluster.etcd.members.ObserveEtcd;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.engine.Apply.StepRunner;
import dev.mainstay.engine.FanOut;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.RemoteCommand;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/** Recovers etcd from a surviving master after too many masters are lost to form a quorum. */
public record RecoverEtcd(Hosts hosts, Clock clock) {

  /** The exit status of answers.sh if it found that the API does not respond. */
  private static final int NO_API = 75;

  /**
   * A planned recovery.
   *
   * @param startsOnly whether this run only starts the survivor, and the next one does the rest
   * @param explained paragraphs that explain what was found, what will happen and what may be lost
   * @param unreachable the masters that are treated as permanently lost, and why they are
   *     unreachable
   */
  public record Recovery(
      ClusterSpec spec,
      Plan<Action> plan,
      boolean startsOnly,
      List<Message> explained,
      List<Failure> unreachable) {
    public Recovery {
      explained = List.copyOf(explained);
      unreachable = List.copyOf(unreachable);
    }
  }

  /** Whether a worker is reachable, and whether it can reach a ready API server. */
  record Worker(NodeSpec node, boolean reached, boolean answers) {}

  /**
   * Plans the recovery; nothing is changed.
   *
   * @param lost masters whose data is gone for good although they can be reached
   * @param freshId the id of the recovery, if it does not go on with an earlier one
   * @throws Failure.Refused while a quorum is alive or could be, or where nothing survived; while a
   *     master lives that only the survivor reaches
   */
  public Recovery plan(ClusterSpec spec, Set<NodeName> lost, String freshId)
      throws InterruptedException {
    EtcdView view = new ObserveEtcd(hosts).managed(spec, clock);
    List<Worker> workers = workers(spec, hosts);
    PlanRecovery.Planned planned =
        new PlanRecovery(
                view,
                lost,
                workers.stream().filter(Worker::answers).map(Worker::node).toList(),
                workers.stream().filter(Worker::reached).map(Worker::node).toList(),
                freshId)
            .plan();
    EtcdSteps.refuseAlive(new RemoteScripts(hosts), spec, planned.survivor(), planned.unreached());
    return new Recovery(
        spec,
        planned.plan(),
        planned.startsOnly(),
        explain(view, planned),
        List.copyOf(view.unreachable().values()));
  }

  static List<Worker> workers(ClusterSpec spec, Hosts hosts) throws InterruptedException {
    return FanOut.map(spec.workers(), worker -> look(worker, hosts));
  }

  private static Worker look(NodeSpec worker, Hosts hosts) throws InterruptedException {
    try {
      Output output = hosts.login(worker).query(RemoteCommand.of(Scripts.script("steps/answers")));
      if (!output.isSuccess() && output.exit() != NO_API) {
        throw RemoteScripts.failure(worker, "checking whether the API responds", output);
      }
      return new Worker(worker, true, output.isSuccess());
    } catch (Failure.Unreachable lost) {
      return new Worker(worker, false, false);
    }
  }

  static List<Message> explain(EtcdView view, PlanRecovery.Planned planned) {
    List<CharSequence> text = new ArrayList<>();
    NodeSpec survivor = planned.survivor();
    if (planned.startsOnly()) {
      return List.of(
          Message.of(
              "etcd on %s has already been rebuilt, but it does not respond. This run only starts"
                  + " it and changes no other master. Afterwards, run the same command again to"
                  + " finish the recovery. If etcd does not start, pass `--lost %s` to abandon this"
                  + " master and recover from another one.",
              survivor.name(), survivor.name()));
    }
    String gone = RecoveryGuard.names(planned.givenUp());
    boolean isRebuilt = PlanRecovery.isRebuilt(view, survivor);
    text.addAll(isRebuilt ? whatIsLeft(survivor, gone) : whatIsGoneOnWith(view, planned, gone));
    if (!planned.others().isEmpty()) {
      text.add(
          Message.of(
              "%s will be stopped and reset, and the old etcd data will be kept on the host."
                  + " Afterwards, run %s to rejoin each reset master.",
              RecoveryGuard.names(planned.others()), mainstay("apply")));
    }
    planned.others().stream()
        .filter(master -> PlanRecovery.isRebuilt(view, master))
        .forEach(master ->
            text.add(
                "An earlier recovery rebuilt etcd on %s. This recovery does not use that master's data, so everything written there since the earlier recovery will be lost. Mainstay stops %s first. If that fails, power off the machine permanently and run the same command again. The separate etcd clusters on %s and %s must never run at the same time."
                    .formatted(master.name(), master.name(), master.name(), survivor.name())));
    if (!planned.givenUp().isEmpty()) {
      text.add(
          "Never start %s again with the old disks. The old disks could form a second etcd cluster, and workers would connect to both clusters."
              .formatted(gone));
    }
    if (!isRebuilt) {
      text.add(
          "A copy of the current data of %s will be kept in /var/lib/mainstay/backup on that master."
              .formatted(survivor.name()));
    }
    return text.stream().map(Message::from).toList();
  }

  private static List<String> whatIsLeft(NodeSpec survivor, String gone) {
    return List.of(
        "The interrupted run has already created a single-member cluster from the data of "
            + survivor.name()
            + ". That data stays as it is, and only the remaining steps will run."
            + (gone.isEmpty()
                ? ""
                : " The Node objects of " + gone + " will be deleted, together with their pods."));
  }

  private static List<String> whatIsGoneOnWith(
      EtcdView view, PlanRecovery.Planned planned, String gone) {
    List<String> text = new ArrayList<>();
    NodeSpec survivor = planned.survivor();
    text.add(
        "etcd has %d members and needs %d for a quorum. Too few members are left, so only a recovery can restore the quorum."
            .formatted(view.voters(), view.quorum()));
    for (NodeSpec master : view.reachable()) {
      OptionalLong revision = view.revision(master);
      text.add(
          "%s has data up to revision %s%s%s."
              .formatted(
                  master.name(),
                  revision.isPresent() ? String.valueOf(revision.getAsLong()) : "(unknown)",
                  view.status(master)
                      .map(one -> " and Raft log entry %d".formatted(one.applied()))
                      .orElse(", and its etcd does not respond"),
                  master.equals(survivor)
                      ? ". This is the newest data, and the cluster will continue with it"
                      : ""));
    }
    text.add(
        planned.givenUp().isEmpty()
            ? "No master will be abandoned."
            : "These masters will be abandoned permanently: %s. Any writes that had not yet been replicated to %s will be lost. That is usually less than one second of writes, but it can be more if %s lost contact with the other masters before they failed."
                .formatted(gone, survivor.name(), survivor.name()));
    if (planned.fromFile()) {
      text.add(
          "etcd on %s does not respond, so Mainstay will try to start it once more. If that fails, the recovery uses the etcd database file on that master, which may be missing the last 100 ms of writes."
              .formatted(survivor.name()));
    }
    return text;
  }

  public StepRunner<Action> runner(Recovery recovery, StopSignal stop) {
    return EtcdSteps.withoutSnapshot(recovery.spec(), hosts, clock, stop).guardedBy(stop);
  }
}
