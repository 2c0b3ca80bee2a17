package dev.mainstay.cluster.hosts.delivery;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.ArtifactMirror;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.tools.ControllerProgram;
import dev.mainstay.cluster.facts.ProvisionError;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.DeliverySpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Makes hosts download artifacts from the mirror that the cluster file specifies. */
record DownloadArtifacts(DeliverySpec delivery, Bundle bundle, RemoteScripts remote) {
  /** For one artifact, and for the host's lock before it. */
  static final Duration DOWNLOADING = Duration.ofMinutes(20);

  /** A mirror may lack a file or two; after so many failures it is given up for that host. */
  private static final int MOST_FAILURES = 3;

  /**
   * Downloads {@code artifacts} to {@code node}; none where no mirror is in use.
   *
   * @return the sha256 of those that arrived
   * @throws Failure.Failed if one fails and the cluster file allows no other way
   */
  Set<String> run(NodeSpec node, List<Artifact> artifacts, Progress progress)
      throws InterruptedException {
    Optional<String> mirror = delivery.mirrorInUse();
    if (mirror.isEmpty()) {
      return Set.of();
    }
    Set<String> arrived = new HashSet<>();
    DeliveryProgress told = new DeliveryProgress(artifacts, System::nanoTime, progress);
    long done = 0;
    int failures = 0;
    for (Artifact artifact : artifacts) {
      try {
        remote.feed(
            node,
            "downloading " + artifact.name() + " from artifactMirror",
            "hosts/delivery/download",
            Secret.of(mirror.get() + "/" + ArtifactMirror.fileName(artifact)),
            List.of(artifact.sha256(), artifact.name(), String.valueOf(artifact.size())),
            DOWNLOADING);
      } catch (Failure.Failed failed) {
        // The controller changes with Mainstay, and an older export must not block a repair.
        if (delivery.mode() == DeliverySpec.Mode.PULL && !ControllerProgram.needs(artifact)) {
          throw new Failure.Failed(
              ProvisionError.MIRROR_DOWNLOAD_FAILED,
              String.valueOf(failed.getMessage()),
              advice(artifact));
        }
        if (++failures == 1) {
          progress.warn(
              failed.getMessage()
                  + "; sending the missing artifacts from the control machine instead");
        }
        if (failures == MOST_FAILURES) {
          break;
        }
        continue;
      }
      arrived.add(artifact.sha256());
      done += artifact.size();
      told.at(done);
    }
    return arrived;
  }

  private Message advice(Artifact artifact) {
    return Message.of(
        "Fix the mirror, or set `delivery: auto` to send missing artifacts from the control"
            + " machine. To export the files that the mirror must serve, run %s.",
        mainstay(
            "bundle export DIR --kubernetes "
                + bundle.manifest().kubernetes()
                + " --arch "
                + artifact.arch()));
  }
}
