package dev.mainstay.cluster.hosts.delivery;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.download.UpstreamSources;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Mutable and thread-safe: makes hosts download the artifacts that upstream publishes. The others
 * are left to the upload. The first host downloads alone, so that its upload starts early and
 * overlaps the downloads of the other hosts.
 */
final class DownloadFromUpstream {
  private final UpstreamSources sources;
  private final RemoteScripts remote;
  private final AtomicBoolean hasStarted = new AtomicBoolean();
  private final CountDownLatch firstFinished = new CountDownLatch(1);

  DownloadFromUpstream(UpstreamSources sources, RemoteScripts remote) {
    this.sources = sources;
    this.remote = remote;
  }

  /** Returns the SHA-256 of each artifact that has arrived. */
  Set<String> run(NodeSpec node, List<Artifact> artifacts, Progress progress)
      throws InterruptedException {
    if (hasStarted.getAndSet(true)) {
      firstFinished.await();
    }
    try {
      return downloadAll(node, artifacts, progress);
    } finally {
      firstFinished.countDown();
    }
  }

  private Set<String> downloadAll(NodeSpec node, List<Artifact> artifacts, Progress progress)
      throws InterruptedException {
    Map<URI, List<Artifact>> bySource = new LinkedHashMap<>();
    artifacts.forEach(artifact ->
        sources
            .locate(artifact)
            .ifPresent(
                source -> bySource.computeIfAbsent(source, _ -> new ArrayList<>()).add(artifact)));
    Set<String> arrived = new HashSet<>();
    Set<String> failedServers = new HashSet<>();
    for (Map.Entry<URI, List<Artifact>> source : bySource.entrySet()) {
      String server = source.getKey().getAuthority();
      if (remote.endsWaits()) {
        throw DeliverArtifacts.stopped();
      }
      if (failedServers.contains(server)) {
        continue;
      }
      String doing = "downloading " + source.getValue().getFirst().name() + " from " + server;
      try {
        progress.at(doing);
        download(node, doing, source.getKey(), source.getValue());
        source.getValue().forEach(artifact -> arrived.add(artifact.sha256()));
      } catch (Failure.Failed | Failure.InvalidFile | BundleException | IOException failed) {
        failedServers.add(server);
        progress.warn(
            failed.getMessage()
                + "; sending the artifacts of "
                + server
                + " from the control machine instead");
      }
    }
    return arrived;
  }

  private void download(NodeSpec node, String doing, URI source, List<Artifact> artifacts)
      throws IOException, InterruptedException {
    List<String> arguments =
        new ArrayList<>(List.of(source.getPath().endsWith("gz") ? "archive" : "file"));
    artifacts.forEach(artifact -> arguments.add(artifact.sha256() + ":" + artifact.size()));
    // The digest of the input is an argument, and must not allow guessing a password.
    StringBuilder input = new StringBuilder("salt " + UUID.randomUUID() + "\n");
    for (UpstreamSources.Piece piece : sources.pieces(artifacts.getFirst())) {
      input
          .append(
              switch (piece) {
                case UpstreamSources.Literal(String base64) -> "literal " + base64;
                case UpstreamSources.Remote(URI url, Optional<String> login) ->
                    "remote " + url + " " + login.orElse("");
              })
          .append('\n');
    }
    remote.feed(
        node,
        doing,
        "hosts/delivery/download-upstream",
        Secret.of(input.toString()),
        arguments,
        DownloadArtifacts.DOWNLOADING);
  }
}
