package dev.mainstay.cluster.nodes.join;

import dev.mainstay.cluster.facts.KubeletSettings;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.nodes.NodeError;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.KeyedLines;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.ControlPlane;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/**
 * Joins masters and workers. Any ready master provides the credentials: a token that is valid for
 * 30 minutes and, for a master, the CA keys. They pass through the memory of this process and reach
 * the host on standard input, so they never appear in a command line, log or journal.
 */
record JoinNode(
    ClusterSpec spec,
    KubeadmConfig.HostTraits traits,
    RemoteScripts remote,
    ControlPlane controlPlane) {
  private static final Duration SHORT = Duration.ofMinutes(1);
  private static final Duration CLEANING = Duration.ofMinutes(13);
  static final Duration KUBEADM = Duration.ofMinutes(20);

  void joinMaster(NodeSpec node, Progress progress) throws InterruptedException {
    controlPlane.awaitSettledMembers(progress);
    progress.at("running kubeadm join");
    join(node);
  }

  void joinWorker(NodeSpec node) throws InterruptedException {
    join(node);
    remote.run(
        node,
        "starting the kubelet",
        "nodes/join/joined-worker",
        List.of(node.address().value()),
        SHORT);
  }

  private void join(NodeSpec node) throws InterruptedException {
    NodeSpec source = controlPlane.readyMaster();
    Secret credentials =
        Secret.of(
            remote.run(
                source,
                "creating the join credentials for " + node.name(),
                "nodes/join/credentials",
                List.of(node.role().word()),
                SHORT));
    remote.feed(
        node,
        node.isMaster() ? "joining the control plane" : "joining the cluster",
        "nodes/join/join",
        files(node, credentials),
        List.of(node.role().word(), spec.kubernetesName(node).value()),
        KUBEADM);
  }

  private Secret files(NodeSpec node, Secret credentials) {
    StringBuilder lines = new StringBuilder();
    String token = "";
    String ca = "";
    for (String line : new String(credentials.reveal(), StandardCharsets.UTF_8).split("\n", -1)) {
      if (line.startsWith("token - ")) {
        token = KeyedLines.decode(line.substring("token - ".length())).strip();
      } else if (line.startsWith("ca - ")) {
        ca = line.substring("ca - ".length());
      } else if (!line.isBlank()) {
        lines.append(line).append('\n');
      }
    }
    if (token.isEmpty() || ca.isEmpty()) {
      throw new Failure.Failed(
          NodeError.JOIN_TOKEN_MISSING,
          node.name() + ": the master did not return a join token",
          "Run the same command again.");
    }
    lines.append(KubeletSettings.file(spec, node.name()).line());
    lines.append(
        new HostFile(KubeadmConfig.DISCOVERY, "600", KubeadmConfig.discovery(spec, ca, token))
            .line());
    lines.append(
        new HostFile(
                "/etc/mainstay/kubeadm/join.yaml",
                "600",
                KubeadmConfig.join(spec, node, traits, token))
            .line());
    return Secret.of(lines.toString());
  }

  void cleanUp(NodeSpec node, Stage seen) throws InterruptedException {
    controlPlane.forget(node);
    remote.run(
        node, "running kubeadm reset", "steps/kubeadm-reset", List.of(seen.word()), CLEANING);
  }
}
