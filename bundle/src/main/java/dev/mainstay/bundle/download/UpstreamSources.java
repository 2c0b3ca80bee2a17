package dev.mainstay.bundle.download;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.Kind;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.model.UpstreamSpec;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarFile;

/**
 * Mutable (a cache) and thread-safe: describes how a host can get the artifacts of a fetched bundle
 * from upstream or its mirrors.
 *
 * <p>A host assembles the bundle's own image archive from its layers, so it verifies the same
 * digest as after an upload.
 */
public final class UpstreamSources {
  private static final Pattern KUBERNETES =
      Pattern.compile("^https?://.*(/v[^/]+/bin/linux/\\w+/\\w+)$");
  private static final Pattern RELEASE =
      Pattern.compile("^https?://.*(/[^/]+/[^/]+/releases/download/[^/]+/[^/]+)$");
  private static final Pattern IMAGE =
      Pattern.compile("^([a-z0-9.]+)(/[a-z0-9/-]+)@(sha256:[0-9a-f]{64})$");

  /** A smaller blob is not worth a request. */
  private static final int SMALL = 64 * 1024;

  /** A registry's token is valid for at least a minute. */
  private static final Duration REUSE = Duration.ofSeconds(30);

  /** A part of a file. */
  public sealed interface Piece {}

  /** A part that the control machine sends. */
  public record Literal(String base64) implements Piece {}

  /** A part that the host downloads. */
  public record Remote(URI url, Optional<String> authorization) implements Piece {
    @Override
    public String toString() {
      return url.toString();
    }
  }

  private record Token(Optional<String> header, Instant expires) {}

  private final Bundle bundle;
  private final Upstream upstream;
  private final Map<String, String> environment;
  private final Map<URI, Token> tokens = new HashMap<>();
  private final Set<String> unreachable = new HashSet<>();

  public UpstreamSources(Bundle bundle, UpstreamSpec mirrors, Map<String, String> environment) {
    this.bundle = bundle;
    this.upstream = new Upstream(mirrors, environment);
    this.environment = environment;
  }

  /**
   * The address of a binary, of the archive that contains it, or of an image's manifest. Empty for
   * add-ons, and for what Mainstay has built.
   */
  public Optional<URI> locate(Artifact artifact) {
    if (!bundle.on(artifact.arch()).manifest().artifacts().contains(artifact)) {
      return Optional.empty();
    }
    String origin = artifact.origin();
    return Stream.of(
            KUBERNETES.matcher(origin).results().map(path -> upstream.kubernetes() + path.group(1)),
            RELEASE.matcher(origin).results().map(path -> upstream.releases() + path.group(1)),
            IMAGE
                .matcher(origin)
                .results()
                .map(image ->
                    upstream.registry(image.group(1))
                        + image.group(2)
                        + "/manifests/"
                        + image.group(3)))
        .flatMap(Function.identity())
        .findFirst()
        .map(URI::create);
  }

  /** The pieces of what {@link #locate} has found, in order. */
  public List<Piece> pieces(Artifact artifact) throws IOException, InterruptedException {
    URI source = locate(artifact).orElseThrow();
    if (artifact.kind() != Kind.IMAGE) {
      return List.of(new Remote(source, upstream.authorization(source)));
    }
    List<Piece> pieces = new ArrayList<>();
    try (TarFile tar = new TarFile(bundle.path(artifact));
        InputStream bytes = bundle.read(artifact)) {
      long position = 0;
      for (TarArchiveEntry blob : tar.getEntries()) {
        if (blob.getSize() > SMALL && blob.getName().matches("blobs/sha256/[0-9a-f]{64}")) {
          pieces.add(literal(bytes.readNBytes(Math.toIntExact(blob.getDataOffset() - position))));
          pieces.add(
              new Remote(
                  source.resolve("../" + blob.getName().replace("sha256/", "sha256:")),
                  token(source)));
          bytes.skipNBytes(blob.getSize());
          position = blob.getDataOffset() + blob.getSize();
        }
      }
      pieces.add(literal(bytes.readAllBytes()));
    }
    return pieces;
  }

  private static Piece literal(byte[] bytes) {
    return new Literal(Base64.getEncoder().encodeToString(bytes));
  }

  private synchronized Optional<String> token(URI manifest) throws InterruptedException {
    if (unreachable.contains(manifest.getAuthority())) {
      return Optional.empty();
    }
    Token token = tokens.get(manifest);
    if (token == null || token.expires().isBefore(Instant.now())) {
      Optional<String> header;
      try (Downloads downloads =
          new Downloads(Network.of(environment), upstream, bundle.directory(), _ -> {})) {
        header = downloads.authorization(manifest);
      } catch (IOException failed) {
        // The hosts may reach the registry anyway, and it may need no token.
        unreachable.add(manifest.getAuthority());
        return Optional.empty();
      }
      token = new Token(header, Instant.now().plus(REUSE));
      tokens.put(manifest, token);
    }
    return token.header();
  }
}
