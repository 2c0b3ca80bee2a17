package dev.mainstay.cluster.provision;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.bucket.BucketAccess;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.DeliverySpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.Stdin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs the steps that prepare hosts: artifacts, files and units, and images. */
public final class HostSteps {
  private static final Duration CONFIGURING = Duration.ofMinutes(12);
  private static final Duration IMPORTING = Duration.ofMinutes(20);

  private final DeliverySpec delivery;
  private final Bundle bundle;
  private final RemoteScripts remote;
  private final DeliverArtifacts deliver;

  public HostSteps(DeliverySpec delivery, Bundle bundle, RemoteScripts remote) {
    this.delivery = delivery;
    this.bundle = bundle;
    this.remote = remote;
    this.deliver = new DeliverArtifacts(delivery, bundle, remote, System::nanoTime);
  }

  /** Carries {@code action} out; false where its effect held already. */
  public boolean run(Action.OfHosts action, Progress progress) throws InterruptedException {
    return switch ((HostAction) action) {
      case HostAction.RestoreImages restore -> restoreImages(restore, progress);
      case HostAction.Deliver artifacts -> {
        deliver.run(artifacts, progress);
        yield true;
      }
      case HostAction.Configure configure -> configure(configure);
      case HostAction.ConnectBucket(NodeSpec node, BucketAccess access) -> {
        remote.feed(
            node,
            "testing the backup bucket",
            "etcd/connect-bucket",
            access.settings(),
            List.of(),
            CONFIGURING);
        yield true;
      }
      case HostAction.ImportImages(NodeSpec node, List<Artifact> images) ->
          importImages(node, images);
      case HostAction.UnpinImages(NodeSpec node, List<String> images) -> {
        remote.run(
            node, "unpinning images", "provision/unpin-images", images, Stdin.EMPTY, CONFIGURING);
        yield true;
      }
    };
  }

  private boolean restoreImages(HostAction.RestoreImages restore, Progress progress)
      throws InterruptedException {
    NodeSpec node = restore.node();
    for (Map.Entry<Bundle, List<Artifact>> source : restore.images().entrySet()) {
      new DeliverArtifacts(delivery, source.getKey(), remote, System::nanoTime)
          .run(new HostAction.Deliver(node, source.getValue(), true, 1, Map.of()), progress);
      importImages(node, source.getValue());
    }
    progress.at("waiting for the static pods");
    remote.run(
        node,
        "starting static pods",
        "provision/start-static-pods",
        List.of(),
        Stdin.EMPTY,
        CONFIGURING);
    return true;
  }

  private boolean configure(HostAction.Configure configure) throws InterruptedException {
    HostDrift drift = configure.drift();
    StringBuilder files = new StringBuilder();
    drift.hosts().ifPresent(file -> files.append(file.line()));
    drift.files().forEach(file -> files.append(file.line()));
    List<String> arguments = new ArrayList<>();
    arguments.add(configure.hostsBefore());
    arguments.add(drift.proxyElsewhere().isPresent() ? "reload-proxy" : "-");
    arguments.addAll(drift.staleAddresses());
    remote.feed(
        configure.node(),
        "configuring the host",
        "provision/configure",
        Secret.of(files.toString()),
        arguments,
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
        node, "importing images", "provision/import-images", arguments, Stdin.EMPTY, IMPORTING);
    return true;
  }
}
