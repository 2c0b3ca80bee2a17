package dev.mainstay.cluster.nodes.reconfigure;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.ControlPlane;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.Stdin;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Runs the reconfigurations that restart no static pod. */
record ReconfigureSteps(
    ClusterSpec spec, ClusterFacts facts, RemoteScripts remote, ControlPlane controlPlane) {
  private static final Duration MOVING = Duration.ofMinutes(15);

  private static final int WINDOW = 64;

  boolean moveWorker(NodeSpec node) throws InterruptedException {
    remote.run(
        node,
        "switching to the new address",
        "nodes/reconfigure/move-worker",
        List.of(spec.kubernetesName(node).value(), node.address().value()),
        Stdin.EMPTY,
        MOVING);
    return true;
  }

  boolean restrictFiles(NodeSpec node, boolean etcdUser) throws InterruptedException {
    remote.run(
        node,
        "setting file permissions",
        "nodes/reconfigure/restrict-files",
        List.of(node.role().word(), etcdUser ? "etcd" : "-"),
        Stdin.EMPTY,
        StepContext.HOST_DEADLINE);
    return true;
  }

  boolean pointKubelet(NodeSpec node) throws InterruptedException {
    remote.run(
        node,
        "pointing the kubelet to the cluster endpoint",
        "nodes/reconfigure/point-kubelet",
        List.of("https://" + spec.endpoint()),
        Stdin.EMPTY,
        StepContext.HOST_DEADLINE);
    return true;
  }

  /**
   * On all hosts that were observed; one that is lost meanwhile has no connections to close. After
   * a move etcd's members may have given each other up.
   */
  boolean closeStale(Set<String> addresses) throws InterruptedException {
    List<NodeSpec> reachable =
        spec.nodes().stream().filter(node -> facts.host(node.name()).isPresent()).toList();
    FanOut.map(
        reachable,
        WINDOW,
        node -> {
          try {
            return remote.tryRun(
                node,
                "nodes/reconfigure/close-stale",
                List.copyOf(addresses),
                Stdin.EMPTY,
                StepContext.HOST_DEADLINE);
          } catch (Failure.Unreachable lost) {
            return new Output(1, "", String.valueOf(lost.getMessage()));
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
