package dev.mainstay.cluster.nodes;

import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.ControlPlane;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.Stdin;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;

/** Runs the steps that join, reconfigure, move and remove nodes. */
public final class NodeSteps {
  private static final Duration CLEANING = Duration.ofMinutes(13);
  private static final Duration MOVING = Duration.ofMinutes(15);
  private static final Duration SHORT = Duration.ofMinutes(12);
  private static final int WINDOW = 64;

  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final RemoteScripts remote;
  private final ControlPlane controlPlane;
  private final MakeMaster makeMaster;
  private final JoinNode joinNode;
  private final AmendMaster amendMaster;
  private final RemoveNode removeNode;

  public NodeSteps(
      ClusterSpec spec,
      ClusterFacts facts,
      RemoteScripts remote,
      ControlPlane controlPlane,
      Observe observe) {
    KubeadmConfig.HostTraits traits = traits(facts);
    this.spec = spec;
    this.facts = facts;
    this.remote = remote;
    this.controlPlane = controlPlane;
    this.makeMaster = new MakeMaster(spec, traits, remote, controlPlane);
    this.joinNode = new JoinNode(spec, traits, remote, controlPlane);
    this.amendMaster = new AmendMaster(spec, facts, remote);
    this.removeNode = new RemoveNode(spec, remote, controlPlane, observe);
  }

  /** What the hosts have in common that kubeadm must know. */
  public static KubeadmConfig.HostTraits traits(ClusterFacts facts) {
    return new KubeadmConfig.HostTraits(
        facts.hosts().values().stream().anyMatch(host -> host.os().cgroup() == 1),
        facts.hosts().values().stream().allMatch(host -> host.os().conntrackWritable()));
  }

  /** Carries {@code action} out; false where its effect held already. */
  public boolean run(Action.OfNodes action, Progress progress) throws InterruptedException {
    return switch ((NodeAction) action) {
      case NodeAction.CleanUp(NodeSpec node) -> cleanUp(node);
      case NodeAction.Initialise(NodeSpec node, Optional<Rebuild> rebuild) ->
          makeMaster.initialise(node, rebuild);
      case NodeAction.FinishMaster(NodeSpec node) -> makeMaster.finish(node);
      case NodeAction.JoinMaster(NodeSpec node) -> joinNode.joinMaster(node, progress);
      case NodeAction.JoinWorker(NodeSpec node) -> joinNode.joinWorker(node);
      case NodeAction.AmendMaster amendment -> amendMaster.amend(amendment, progress);
      case NodeAction.MoveWorker(NodeSpec node) -> moveWorker(node);
      case NodeAction.PointKubelet(NodeSpec node) -> pointKubelet(node);
      case NodeAction.RestrictFiles(NodeSpec node, boolean etcdUser) ->
          restrictFiles(node, etcdUser);
      case NodeAction.CloseStaleConnections(Set<String> addresses) -> closeStale(addresses);
      case NodeAction.Drain drain -> removeNode.drain(drain, progress);
      case NodeAction.RetireMaster retirement -> removeNode.retire(retirement, progress);
      case NodeAction.RemoveMember removal -> removeNode.removeMember(removal, progress);
      case NodeAction.DeleteNode(NodeSpec node) -> removeNode.deleteNode(node);
      case NodeAction.ReturnNode comeback -> removeNode.putBack(comeback);
      case NodeAction.Reset reset -> ResetCluster.reset(remote, reset);
    };
  }

  private boolean cleanUp(NodeSpec node) throws InterruptedException {
    controlPlane.forget(node);
    remote.run(
        node,
        "running kubeadm reset",
        "plan/kubeadm-reset",
        List.of(facts.stageSeen(node.name()).word()),
        Stdin.EMPTY,
        CLEANING);
    return true;
  }

  private boolean moveWorker(NodeSpec node) throws InterruptedException {
    remote.run(
        node,
        "switching to the new address",
        "nodes/move-worker",
        List.of(spec.kubernetesName(node).value(), node.address().value()),
        Stdin.EMPTY,
        MOVING);
    return true;
  }

  private boolean restrictFiles(NodeSpec node, boolean etcdUser) throws InterruptedException {
    remote.run(
        node,
        "setting file permissions",
        "nodes/restrict-files",
        List.of(node.role().word(), etcdUser ? "etcd" : "-"),
        Stdin.EMPTY,
        SHORT);
    return true;
  }

  private boolean pointKubelet(NodeSpec node) throws InterruptedException {
    remote.run(
        node,
        "pointing the kubelet to the cluster endpoint",
        "nodes/point-kubelet",
        List.of("https://" + spec.endpoint()),
        Stdin.EMPTY,
        SHORT);
    return true;
  }

  /**
   * On all hosts that were observed; one that is lost meanwhile has no connections to close. After
   * a move etcd's members may have given each other up.
   */
  private boolean closeStale(Set<String> addresses) throws InterruptedException {
    List<NodeSpec> reachable =
        spec.nodes().stream().filter(node -> facts.host(node.name()).isPresent()).toList();
    FanOut.map(
        reachable,
        WINDOW,
        node -> {
          try {
            return remote.tryRun(
                node, "nodes/close-stale", List.copyOf(addresses), Stdin.EMPTY, SHORT);
          } catch (Failure.Unreachable lost) {
            return new Output(1, "", String.valueOf(lost.getMessage()));
          } catch (InterruptedException interrupted) {
            throw new CancellationException();
          }
        });
    try {
      controlPlane.connectPeers(Set.of());
    } catch (Failure.Failed stillLost) {
      // the next master that joins or leaves tries it again, and says so
    }
    return true;
  }
}
