package dev.mainstay.cluster.hosts.delivery;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Mutable (a cache) and thread-safe: imports images into containerd.
 *
 * <p>An image that is not staged on the host is streamed, which saves the host a copy and a digest.
 * The control machine verifies it once for all hosts, SSH protects it in transit, and containerd
 * verifies each blob.
 */
final class ImageImport {
  /** A stream has a deadline, so larger images are staged. */
  static final long LARGEST = 200_000_000;

  private static final Duration DEADLINE = Duration.ofMinutes(20);
  private static final String ABSENT = "absent ";

  /** One image arrives while another one is unpacked. */
  private static final int STREAMS = 2;

  private final Bundle bundle;
  private final RemoteScripts remote;

  /** By artifact and modification time, because a bundle may be replaced during a run. */
  private final Map<Map.Entry<Artifact, Long>, Optional<Problem>> damage =
      new ConcurrentHashMap<>();

  ImageImport(Bundle bundle, RemoteScripts remote) {
    this.bundle = bundle;
    this.remote = remote;
  }

  void run(NodeSpec node, List<Artifact> images) throws InterruptedException {
    String output =
        remote.run(
            node,
            "importing images",
            "hosts/delivery/import-images",
            images.stream().flatMap(image -> arguments(image).stream()).toList(),
            DEADLINE);
    FanOut.map(
        images.stream().filter(image -> output.contains(ABSENT + image.sha256())).toList(),
        STREAMS,
        image -> stream(node, image));
  }

  private String stream(NodeSpec node, Artifact image) throws InterruptedException {
    Optional<Problem> problem =
        damage.computeIfAbsent(
            Map.entry(image, bundle.path(image).toFile().lastModified()),
            _ -> bundle.verify(image));
    if (problem.isPresent()) {
      throw new Failure.Failed(
          problem.get().code(),
          problem.get().where(),
          problem.get().what(),
          problem.get().remedy());
    }
    return remote.run(
        node,
        "importing " + image.reference(),
        "hosts/delivery/stream-image",
        arguments(image),
        out -> copy(image, out),
        DEADLINE);
  }

  private void copy(Artifact image, OutputStream out) throws IOException {
    // transferTo writes pieces that are smaller than an SSH packet.
    byte[] buffer = new byte[ArtifactStream.BUFFER];
    try (InputStream in = bundle.read(image)) {
      for (int n = in.read(buffer); n > 0; n = in.read(buffer)) {
        out.write(buffer, 0, n);
      }
    }
  }

  private List<String> arguments(Artifact image) {
    return List.of(
        image.sha256(),
        image.reference(),
        bundle.on(image.arch()).addonArtifacts().contains(image) ? "addon" : "-");
  }
}
