package dev.mainstay.cluster.adoption;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.NodeSpec;
import java.util.List;

/** The actions that only an adoption needs. */
sealed interface AdoptAction extends RunnableAction {
  /** Copies the cluster's configuration on a node, and the files at {@code paths}. */
  record BackUp(NodeSpec node, List<String> paths) implements AdoptAction {}

  /** Waits for the API server of a master whose certificates had expired. */
  record AwaitApi(NodeSpec node) implements AdoptAction {}

  /**
   * Writes the drop-ins with the owner's settings. They may contain passwords, so no diff shows
   * them.
   */
  record KeepSettings(NodeSpec node, List<HostFile> files) implements AdoptAction {}

  /** Pins images that the node already has, and records them as installed. */
  record KeepImages(NodeSpec node, List<Artifact> images) implements AdoptAction {}

  /** Verifies containerd, the kubelet and the local proxy. */
  record CheckHost(NodeSpec node) implements AdoptAction {}

  /** Changes the endpoint in the cluster's ConfigMaps, and stores the cluster file. */
  record SetEndpoint(NodeSpec master, String storedConfiguration) implements AdoptAction {}

  /** Points a node's kubeconfigs to the new endpoint, and marks the node as managed. */
  record Finish(NodeSpec node) implements AdoptAction {}

  @Override
  default boolean run(StepContext context, Progress progress) throws InterruptedException {
    return new AdoptSteps(context).run(this, progress);
  }
}
