package dev.mainstay.cluster.hosts.delivery;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.remote.RemoteScripts;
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
   * @param mayDeferImages whether an {@link ImportImages} follows that may send the images itself
   */
  record Deliver(
      NodeSpec node,
      List<Artifact> artifacts,
      boolean binariesWait,
      int hosts,
      Map<String, NodeSpec> relayed,
      boolean mayDeferImages)
      implements DeliveryAction {}

  /**
   * Sends and imports images that a master's static pods need, and lets the kubelet start them.
   *
   * @param images the images, grouped by the bundle that contains them; a bundle may have a
   *     different version than the plan
   */
  record RestoreImages(NodeSpec node, Map<Bundle, List<Artifact>> images)
      implements DeliveryAction {}

  /** Like {@link Deliver}, for a host that takes no part in the relay between nodes. */
  record DeliverDirectly(NodeSpec node, List<Artifact> artifacts, boolean binariesWait)
      implements DeliveryAction {}

  /** Imports images into containerd, and sends those that are not staged on the host. */
  record ImportImages(NodeSpec node, List<Artifact> images) implements DeliveryAction {}

  @Override
  default boolean run(StepContext context, Progress progress) throws InterruptedException {
    switch (this) {
      case Deliver deliver ->
          context
              .shared(DeliverArtifacts.class, () -> delivery(context, context.bundle()))
              .run(deliver, progress);
      case DeliverDirectly(NodeSpec node, List<Artifact> artifacts, boolean binariesWait) ->
          delivery(context, context.bundle())
              .run(new Deliver(node, artifacts, binariesWait, 1, Map.of(), false), progress);
      case RestoreImages restore -> restoreImages(context, restore, progress);
      case ImportImages(NodeSpec node, List<Artifact> images) ->
          context
              .shared(ImageImport.class, () -> new ImageImport(context.bundle(), context.remote()))
              .run(node, images);
    }
    return true;
  }

  private static DeliverArtifacts delivery(StepContext context, Bundle bundle) {
    return new DeliverArtifacts(
        context.spec().delivery(), bundle, context.remote(), System::nanoTime);
  }

  private static void restoreImages(StepContext context, RestoreImages restore, Progress progress)
      throws InterruptedException {
    RemoteScripts remote = context.remote();
    NodeSpec node = restore.node();
    for (Map.Entry<Bundle, List<Artifact>> source : restore.images().entrySet()) {
      delivery(context, source.getKey())
          .run(new Deliver(node, source.getValue(), true, 1, Map.of(), false), progress);
      new ImageImport(source.getKey(), remote).run(node, source.getValue());
    }
    progress.at("waiting for the static pods");
    remote.run(
        node,
        "starting static pods",
        "hosts/delivery/start-static-pods",
        List.of(),
        StepContext.HOST_DEADLINE);
  }
}
