package dev.mainstay.cluster.hosts.delivery;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.DeliverySpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Stdin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs the steps that deliver artifacts and import images. */
final class DeliverySteps {
  private static final Duration CONFIGURING = Duration.ofMinutes(12);
  private static final Duration IMPORTING = Duration.ofMinutes(20);

  private final DeliverySpec delivery;
  private final Bundle bundle;
  private final RemoteScripts remote;
  private final DeliverArtifacts deliver;

  DeliverySteps(DeliverySpec delivery, Bundle bundle, RemoteScripts remote) {
    this.delivery = delivery;
    this.bundle = bundle;
    this.remote = remote;
    this.deliver = new DeliverArtifacts(delivery, bundle, remote, System::nanoTime);
  }

  /** Carries {@code action} out; false where its effect held already. */
  boolean run(DeliveryAction action, Progress progress) throws InterruptedException {
    return switch (action) {
      case DeliveryAction.RestoreImages restore -> restoreImages(restore, progress);
      case DeliveryAction.Deliver artifacts -> {
        deliver.run(artifacts, progress);
        yield true;
      }
      case DeliveryAction.ImportImages(NodeSpec node, List<Artifact> images) ->
          importImages(node, images);
      case DeliveryAction.UnpinImages(NodeSpec node, List<String> images) -> {
        remote.run(
            node,
            "unpinning images",
            "hosts/delivery/unpin-images",
            images,
            Stdin.EMPTY,
            CONFIGURING);
        yield true;
      }
    };
  }

  private boolean restoreImages(DeliveryAction.RestoreImages restore, Progress progress)
      throws InterruptedException {
    NodeSpec node = restore.node();
    for (Map.Entry<Bundle, List<Artifact>> source : restore.images().entrySet()) {
      new DeliverArtifacts(delivery, source.getKey(), remote, System::nanoTime)
          .run(new DeliveryAction.Deliver(node, source.getValue(), true, 1, Map.of()), progress);
      importImages(node, source.getValue());
    }
    progress.at("waiting for the static pods");
    remote.run(
        node,
        "starting static pods",
        "hosts/delivery/start-static-pods",
        List.of(),
        Stdin.EMPTY,
        CONFIGURING);
    return true;
  }

  private boolean importImages(NodeSpec node, List<Artifact> images) throws InterruptedException {
    List<String> arguments = new ArrayList<>();
    for (Artifact image : images) {
      arguments.add(image.sha256());
      arguments.add(image.reference());
      arguments.add(bundle.on(image.arch()).addonArtifacts().contains(image) ? "addon" : "-");
    }
    remote.run(
        node,
        "importing images",
        "hosts/delivery/import-images",
        arguments,
        Stdin.EMPTY,
        IMPORTING);
    return true;
  }
}
