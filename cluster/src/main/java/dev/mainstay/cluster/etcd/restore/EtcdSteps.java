package dev.mainstay.cluster.etcd.restore;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.etcd.Snapshot;
import dev.mainstay.cluster.etcd.members.EtcdError;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.CommonSteps;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Apply.StepRunner;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Output;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs the steps of restores and recoveries. Each script checks the stage that its host has
 * reached, so a step can run again after a crash at any point.
 *
 * @param warned receives the problems that do not stop the run, from many threads
 */
record EtcdSteps(
    ClusterSpec spec,
    RemoteScripts remote,
    Observe observe,
    Snapshot snapshot,
    Consumer<String> warned)
    implements StepRunner<Action> {
  private static final Duration SENDING = Duration.ofHours(2);
  private static final Duration STOPPING = Duration.ofMinutes(13);
  private static final Duration STARTING = Duration.ofMinutes(15);
  private static final Duration CLEANING = Duration.ofMinutes(13);
  private static final Duration ANSWER = Duration.ofMinutes(2);
  private static final Duration PAUSE = Duration.ofMillis(250);

  /** For a recovery or a rollback, which restores no snapshot. */
  static EtcdSteps withoutSnapshot(ClusterSpec spec, Hosts hosts, Clock clock, StopSignal stop) {
    return new EtcdSteps(
        spec, new RemoteScripts(hosts, stop), new Observe(hosts, clock), Snapshot.NONE, _ -> {});
  }

  /**
   * These steps, guarded until the first that disrupts anything. From there to stand still is worse
   * than to go on, also for a run that lost the cluster's lock: whoever came in between can only go
   * on with the same or undo it, and each script refuses a host that is not as far as it needs.
   */
  StepRunner<Action> guardedBy(StopSignal stop) {
    return (step, progress) -> {
      if (step.disrupts() != Disruption.NONE) {
        stop.dismissGuard();
      }
      return run(step, progress);
    };
  }

  @Override
  public boolean run(Step<Action> step, Progress progress) throws InterruptedException {
    if (step.action() instanceof Action.Verify) {
      return VerifyCluster.awaitNow(spec, remote, observe, progress);
    }
    if (step.action() instanceof Action.RegisterNode(NodeSpec node)) {
      return new CommonSteps(spec, remote, observe.clock()).register(node);
    }
    if (!(step.action() instanceof EtcdAction action)) {
      throw new IllegalArgumentException(step.id());
    }
    return switch (action) {
      case EtcdAction.Keep(NodeSpec node, String id) -> keep(node, id);
      case EtcdAction.Prepare(NodeSpec node, String id, String name, String members, long bump) ->
          snapshot.prepareOn(node, id, name, members, bump, remote);
      case EtcdAction.Stop(NodeSpec node, String id) ->
          did(node, "stopping the control plane", "etcd/restore/stop", List.of(id), STOPPING);
      case EtcdAction.Swap(NodeSpec node, String id) ->
          did(node, "switching to the restored data", "etcd/restore/swap", List.of(id), STOPPING);
      case EtcdAction.Start(NodeSpec node, String id, List<String> before) ->
          did(
              node,
              "starting the control plane with the restored data",
              "etcd/restore/start",
              Stream.concat(Stream.of(id), before.stream()).toList(),
              STARTING);
      case EtcdAction.Finish(NodeSpec node, String id) ->
          did(node, "archiving the old etcd data", "etcd/restore/finish", List.of(id), SENDING);
      case EtcdAction.KeepEndpoint(NodeSpec node) ->
          did(
              node,
              "setting the cluster's endpoint",
              "etcd/restore/keep-endpoint",
              List.of("https://" + spec.endpoint(), spec.kubernetes().tag()),
              STARTING);
      case EtcdAction.Rebuild rebuild -> rebuild(rebuild);
      case EtcdAction.ForgetNodes(NodeSpec on, List<String> names) ->
          did(on, "deleting Node objects", "steps/delete-nodes", names, STOPPING);
      case EtcdAction.SetAside(NodeSpec node, String id) -> {
        did(node, "moving the old etcd data away", "etcd/restore/set-aside", List.of(id), SENDING);
        yield did(node, "running kubeadm reset", "steps/kubeadm-reset", List.of("aside"), CLEANING);
      }
      case EtcdAction.Answer(NodeSpec node) -> awaitAnswer(node);
      case EtcdAction.Undo(NodeSpec node, String id, List<String> before) ->
          did(
              node,
              "undoing the restore",
              "etcd/restore/undo",
              Stream.concat(Stream.of(id), before.stream()).toList(),
              STOPPING);
    };
  }

  /** Beside the old data itself, which is kept in any case: what is broken must not stay so. */
  private boolean keep(NodeSpec node, String id) throws InterruptedException {
    try {
      return did(node, "saving a snapshot", "steps/keep-snapshot", List.of(id), SENDING);
    } catch (Failure.Failed unverified) {
      warned.accept(
          "warning: could not take a verified snapshot before the restore, so the old data is kept"
              + " only as a directory on each master. The error was: "
              + unverified.getMessage());
      return false;
    }
  }

  private boolean did(
      NodeSpec node, String doing, String script, List<String> arguments, Duration deadline)
      throws InterruptedException {
    remote.run(node, doing, script, arguments, deadline);
    return true;
  }

  private boolean rebuild(EtcdAction.Rebuild rebuild) throws InterruptedException {
    List<String> arguments =
        new ArrayList<>(List.of(rebuild.id(), rebuild.name(), String.valueOf(rebuild.bump())));
    arguments.addAll(namesAndAddresses(spec, rebuild.unreached()));
    return did(
        rebuild.node(),
        "rebuilding etcd from this master's data",
        "etcd/restore/rebuild",
        arguments,
        SENDING);
  }

  /** Each one's full name and its address, as scripts want them. */
  private static List<String> namesAndAddresses(ClusterSpec spec, List<NodeSpec> nodes) {
    return nodes.stream()
        .flatMap(node -> Stream.of(spec.dnsName(node).value(), node.address().value()))
        .toList();
  }

  /**
   * Looks from the host of {@code survivor} for those of {@code unreached} that are alive.
   *
   * @throws Failure.Refused if one is
   */
  static void refuseAlive(
      RemoteScripts remote, ClusterSpec spec, NodeSpec survivor, List<NodeSpec> unreached)
      throws InterruptedException {
    if (!unreached.isEmpty()) {
      remote.run(
          survivor,
          "checking whether other masters are running",
          "etcd/restore/others",
          namesAndAddresses(spec, unreached),
          ANSWER);
    }
  }

  private boolean awaitAnswer(NodeSpec node) throws InterruptedException {
    Output output = remote.until(node, "steps/answers", ANSWER, PAUSE, _ -> {});
    if (output.isSuccess()) {
      return false;
    }
    throw new Failure.Failed(
        EtcdError.WORKER_API_UNREACHABLE,
        node.name() + ": " + output.tail(1),
        Message.of("Run %s to find the cause.", mainstay("status")));
  }
}
