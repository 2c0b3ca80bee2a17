package dev.mainstay.cluster.hosts.delivery;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.Kind;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.ssh.Stdin;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The input of {@code receive.sh}: the list of artifacts, followed by those that are missing on the
 * host. Each is preceded by a line with its size and compression.
 *
 * @param arrived the sha256 of those that lie on the host already
 * @param mayDeferImages whether to leave the images to {@link ImageImport} if the link is fast
 */
record ArtifactStream(
    Bundle bundle,
    List<Artifact> artifacts,
    Set<String> arrived,
    Line line,
    boolean mayDeferImages,
    Progress progress)
    implements Stdin {
  static final int BUFFER = 256 * 1024;

  ArtifactStream {
    // The archives measure the link, because they are large and already compressed. Small files
    // would measure the host.
    artifacts =
        artifacts.stream()
            .sorted(
                Comparator.comparing((Artifact artifact) -> artifact.kind() != Kind.ARCHIVE)
                    .thenComparing(artifact -> artifact.kind() == Kind.IMAGE)
                    .thenComparingLong(artifact -> -artifact.size()))
            .toList();
    arrived = Set.copyOf(arrived);
  }

  @Override
  public void writeTo(OutputStream out) throws IOException {
    for (Artifact artifact : artifacts) {
      out.write(header(artifact));
    }
    out.write('\n');
    line.begin();
    try {
      send(out);
    } finally {
      line.end();
    }
  }

  private void send(OutputStream out) throws IOException {
    List<Artifact> missing =
        artifacts.stream().filter(artifact -> !arrived.contains(artifact.sha256())).toList();
    DeliveryProgress told = new DeliveryProgress(missing, line::nanos, progress);
    long done = 0;
    boolean isRelayed = false;
    for (Artifact artifact : missing) {
      if (mayDeferImages
          && artifact.kind() == Kind.IMAGE
          && artifact.size() <= ImageImport.LARGEST
          && line.isFast()
          && !isRelayed) {
        out.write("later\n".getBytes(StandardCharsets.US_ASCII));
        continue;
      }
      Optional<Path> compressed = line.isSlow() ? bundle.compressed(artifact) : Optional.empty();
      long size = compressed.isPresent() ? Files.size(compressed.get()) : bundle.size(artifact);
      out.write(
          "%s %d\n"
              .formatted(compressed.isPresent() ? "gzip" : "plain", size)
              .getBytes(StandardCharsets.US_ASCII));
      isRelayed |= compressed.isPresent();
      if (compressed.isPresent()) {
        line.restart();
      }
      long before = done;
      long sent = 0;
      byte[] buffer = new byte[BUFFER];
      try (InputStream in =
          compressed.isPresent() ? Files.newInputStream(compressed.get()) : bundle.read(artifact)) {
        for (int n = in.read(buffer); n > 0; n = in.read(buffer)) {
          out.write(buffer, 0, n);
          line.sent(n);
          sent += n;
          done = before + Math.round(artifact.size() * ((double) sent / size));
          told.at(done);
        }
      }
    }
  }

  private byte[] header(Artifact artifact) {
    String name =
        switch (artifact.kind()) {
          case IMAGE -> artifact.reference();
          case BINARY, ARCHIVE, PACKAGE, FILE -> artifact.name();
        };
    return "%s %s %d %s %s %s\n"
        .formatted(
            arrived.contains(artifact.sha256()) ? "have" : "send",
            artifact.sha256(),
            artifact.size(),
            artifact.kind().name().toLowerCase(Locale.ROOT),
            name,
            artifact.destination().isEmpty() ? "-" : artifact.destination())
        .getBytes(StandardCharsets.US_ASCII);
  }
}
