package dev.mainstay.cluster.hosts.delivery;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Map;

/** The actions that give a host its artifacts. */
public sealed interface DeliveryAction extends RunnableAction {
  /** The phase that imports images. */
  String IMAGES = "hosts/images";

  /**
   * Sends artifacts and installs archives and binaries. Images are only staged on the host.
   *
   * @param binariesWait whether Kubernetes' binaries are only staged too, and nothing is restarted.
   *     The node's upgrade installs them
   * @param hosts how many hosts get artifacts in this plan
   * @param relayed the hosts on which an interrupted delivery left artifacts, by the SHA-256 of
   *     each artifact
   */
  record Deliver(
      NodeSpec node,
      List<Artifact> artifacts,
      boolean binariesWait,
      int hosts,
      Map<String, NodeSpec> relayed)
      implements DeliveryAction {}

  /**
   * Sends and imports images that a master's static pods need, and lets the kubelet start them.
   *
   * @param images the images, grouped by the bundle that contains them; a bundle may have a
   *     different version than the plan
   */
  record RestoreImages(NodeSpec node, Map<Bundle, List<Artifact>> images)
      implements DeliveryAction {}

  /** Imports staged images into containerd. */
  record ImportImages(NodeSpec node, List<Artifact> images) implements DeliveryAction {}

  /** Lets the kubelet delete images of add-ons, which are given by their references. */
  record UnpinImages(NodeSpec node, List<String> images) implements DeliveryAction {}

  @Override
  default boolean run(StepContext context, Progress progress) throws InterruptedException {
    return context
        .shared(
            DeliverySteps.class,
            () -> new DeliverySteps(context.spec().delivery(), context.bundle(), context.remote()))
        .run(this, progress);
  }
}
