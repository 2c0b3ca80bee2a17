package dev.mainstay.cluster.adoption;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.cluster.hosts.KubeletSettings;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.nodes.join.JoinAction;
import dev.mainstay.cluster.nodes.reconfigure.ReconfigureAction;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.Stdin;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the steps that only an adoption needs. */
final class AdoptSteps {
  private static final Duration DEADLINE = Duration.ofMinutes(20);

  private final ClusterSpec spec;
  private final RemoteScripts remote;
  private final StepContext context;

  AdoptSteps(StepContext context) {
    this.context = context;
    this.spec = context.spec();
    this.remote = context.remote();
  }

  /** Runs {@code action}, which always counts as a change. */
  boolean run(AdoptAction action, Progress progress) throws InterruptedException {
    List<String> endpoint = List.of("https://" + spec.endpoint());
    switch (action) {
      case AdoptAction.BackUp(NodeSpec node, List<String> paths) ->
          script(node, "copying the original files", "adoption/back-up", paths);
      case AdoptAction.AwaitApi(NodeSpec node) ->
          script(node, "waiting for the API server", "adoption/await-api", List.of());
      case AdoptAction.KeepSettings(NodeSpec node, List<HostFile> files) ->
          remote.feed(
              node,
              "writing the drop-ins",
              "adoption/keep-settings",
              Secret.of(files.stream().map(HostFile::line).collect(Collectors.joining())),
              List.of(),
              DEADLINE);
      case AdoptAction.KeepImages(NodeSpec node, List<Artifact> images) ->
          script(
              node,
              "pinning images",
              "adoption/keep-images",
              images.stream()
                  .flatMap(image -> Stream.of(image.sha256(), image.reference()))
                  .toList());
      case AdoptAction.CheckHost(NodeSpec node) ->
          script(node, "verifying the node", "adoption/check-host", endpoint);
      case AdoptAction.SetEndpoint(NodeSpec master, String stored) -> {
        remote.feed(
            master,
            "changing the cluster's endpoint",
            "adoption/set-endpoint",
            Secret.of(KubeadmConfig.ofKubelet(spec, master, context.traits())),
            endpoint,
            DEADLINE);
        remote.feed(
            master,
            "storing the configuration",
            "steps/apply-manifest",
            Secret.of(stored),
            List.of(),
            DEADLINE);
      }
      case AdoptAction.Finish(NodeSpec node) -> finish(node, progress);
    }
    return true;
  }

  private void finish(NodeSpec node, Progress progress) throws InterruptedException {
    if (node.isMaster()) {
      new JoinAction.FinishMaster(node).run(context, progress);
    } else {
      new ReconfigureAction.PointKubelet(node).run(context, progress);
      script(
          node,
          "checking the kubelet",
          "nodes/join/joined-worker",
          List.of(node.address().value()));
    }
    remote.feed(
        node,
        "marking the node as managed",
        "adoption/finish",
        Secret.of(KubeletSettings.file(spec, node.name()).content()),
        List.of(),
        DEADLINE);
  }

  private void script(NodeSpec node, String doing, String script, List<String> arguments)
      throws InterruptedException {
    remote.run(node, doing, script, arguments, Stdin.EMPTY, DEADLINE);
  }
}
