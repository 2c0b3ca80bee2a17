package dev.mainstay.features.adoption;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.cluster.facts.KubeletSettings;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.nodes.join.JoinAction;
import dev.mainstay.cluster.nodes.reconfigure.PlanReconfiguration;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The actions that only an adoption needs. */
sealed interface AdoptAction extends RunnableAction {
  Duration DEADLINE = Duration.ofMinutes(20);

  /**
   * Writes the drop-ins with the owner's settings. They may contain passwords, so no diff shows
   * them.
   */
  record KeepSettings(NodeSpec node, List<HostFile> files) implements AdoptAction {}

  /** Pins images that the node already has, and records them as installed. */
  record KeepImages(NodeSpec node, List<Artifact> images) implements AdoptAction {}

  /** Changes the endpoint in the cluster's ConfigMaps, and stores the cluster file. */
  record SetEndpoint(NodeSpec master, String storedConfiguration) implements AdoptAction {}

  /** Points a node's kubeconfigs to the new endpoint, and marks the node as managed. */
  record Finish(NodeSpec node) implements AdoptAction {}

  /** Runs the action, which always counts as a change. */
  @Override
  default boolean run(StepContext context, Progress progress) throws InterruptedException {
    ClusterSpec spec = context.spec();
    RemoteScripts remote = context.remote();
    List<String> endpoint = List.of("https://" + spec.endpoint());
    switch (this) {
      case KeepSettings(NodeSpec node, List<HostFile> files) ->
          remote.feed(
              node,
              "writing the drop-ins",
              "adoption/keep-settings",
              HostFile.input(files),
              List.of(),
              DEADLINE);
      case KeepImages(NodeSpec node, List<Artifact> images) ->
          remote.run(
              node,
              "pinning images",
              "adoption/keep-images",
              images.stream()
                  .flatMap(image -> Stream.of(image.sha256(), image.reference()))
                  .toList(),
              DEADLINE);

      case SetEndpoint(NodeSpec master, String stored) -> {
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
      case Finish(NodeSpec node) -> {
        if (node.isMaster()) {
          new JoinAction.FinishMaster(node).run(context, progress);
        } else {
          PlanReconfiguration.pointKubelet(spec, node).run(context, progress);
          remote.run(
              node,
              "checking the kubelet",
              "nodes/join/joined-worker",
              List.of(node.address().value()),
              DEADLINE);
        }
        remote.feed(
            node,
            "marking the node as managed",
            "adoption/finish",
            Secret.of(KubeletSettings.file(spec, node.name()).content()),
            List.of(),
            DEADLINE);
      }
    }
    return true;
  }
}
