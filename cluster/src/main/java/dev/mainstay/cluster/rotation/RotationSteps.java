package dev.mainstay.cluster.rotation;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.CertificateSpec;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.Secret;
import java.time.Duration;
import java.util.List;

/**
 * Runs the steps of a CA rotation. Keys pass through the memory of this process and are not stored.
 */
record RotationSteps(ClusterSpec spec, RemoteScripts remote) {
  private static final Duration DEADLINE = Duration.ofMinutes(15);
  private static final Duration HEALTH_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofMillis(500);

  /** Kubernetes clients read their token file once a minute, and nothing reports when they have. */
  private static final Duration TOKEN_RELOAD = Duration.ofSeconds(90);

  boolean run(RotationAction action, Progress progress) throws InterruptedException {
    switch (action) {
      case RotationAction.Generate(NodeSpec master, boolean serviceAccountKey) -> {
        awaitHealthy(spec.masters(), progress);
        run(
            master,
            "generating the CAs",
            "generate",
            String.valueOf(spec.certificates().caValidity().toSeconds()),
            serviceAccountKey ? "yes" : "no");
      }
      case RotationAction.Prepare(NodeSpec node, NodeSpec source) -> {
        Secret files = Secret.of(run(source, "reading the CA files", "files", node.role().word()));
        remote.feed(node, "storing the CA files", "rotation/prepare", files, List.of(), DEADLINE);
      }
      case RotationAction.ChangeMaster(
              NodeSpec master,
              NodeRotation.Aspect aspect,
              String state) -> {
        awaitHealthy(
            spec.masters().stream().filter(other -> !other.equals(master)).toList(), progress);
        progress.at("replacing the files");
        remote.feed(
            master,
            "changing the CAs",
            "rotation/master",
            kubeadmConfig(master),
            List.of(aspect.word(), state),
            DEADLINE);
      }
      case RotationAction.ChangeWorker(NodeSpec worker, String state) ->
          run(worker, "changing the CAs", "worker", state);
      case RotationAction.ReissueKubelet reissue -> reissue(reissue);
      case RotationAction.RefreshTokens() -> {
        TokenSecrets.reissue(
            KubeClient.doing("reissuing service account tokens", remote, anyMaster()));
        progress.at("waiting for pods to load their tokens");
        Wait.Timer.SYSTEM.sleep(TOKEN_RELOAD);
      }
      case RotationAction.Publish() -> run(anyMaster(), "updating the ConfigMaps", "publish");
      case RotationAction.UploadBackup() -> run(anyMaster(), "uploading a backup", "backup");
      case RotationAction.Finish(NodeSpec node) ->
          run(node, "deleting the CAs that are no longer trusted", "finish");
    }
    return true;
  }

  private String run(NodeSpec node, String doing, String script, String... arguments)
      throws InterruptedException {
    return remote.run(node, doing, "rotation/" + script, List.of(arguments), DEADLINE);
  }

  private NodeSpec anyMaster() {
    return spec.masters().getFirst();
  }

  private Secret kubeadmConfig(NodeSpec master) {
    return Secret.of(KubeadmConfig.ofCluster(spec, master));
  }

  private void reissue(RotationAction.ReissueKubelet action) throws InterruptedException {
    String name = spec.kubernetesName(action.node()).value();
    String doing = "signing a kubelet certificate for " + action.node().name();
    // the kubelet's own rotation would also yield a year, whatever the cluster file specifies
    List<String> client = List.of(name, GoDuration.text(CertificateSpec.DEFAULT.validity()));
    String pairs =
        "client "
            + remote.feed(
                anyMaster(),
                doing,
                "certificates/sign-kubelet",
                kubeadmConfig(anyMaster()),
                client,
                DEADLINE)
            + "\n";
    if (action.server().isPresent()) {
      pairs +=
          "server "
              + remote.feed(
                  anyMaster(),
                  doing,
                  "rotation/sign-server",
                  Secret.of(action.server().get()),
                  List.of(name),
                  DEADLINE)
              + "\n";
    }
    remote.feed(
        action.node(),
        "replacing the kubelet's certificates",
        "rotation/kubelet",
        Secret.of(pairs),
        List.of(action.generation()),
        DEADLINE);
  }

  private void awaitHealthy(List<NodeSpec> masters, Progress progress) throws InterruptedException {
    // with two masters, neither is healthy while the other is down, so there is nothing to protect
    if (masters.size() == 1 && spec.masters().size() == 2) {
      return;
    }
    for (NodeSpec master : masters) {
      Output health =
          remote.until(
              master,
              "certificates/master-serves",
              HEALTH_TIMEOUT,
              PAUSE,
              _ -> progress.at("waiting for " + master.name()));
      if (!health.isSuccess()) {
        throw RotationGuard.refusal(
            master.name() + " is unhealthy: " + RemoteScripts.message(health, 1),
            Message.of(
                "Run %s and repair that master, then run the same command again.",
                mainstay("status")));
      }
    }
  }
}
