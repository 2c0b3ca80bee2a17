package dev.mainstay.bundle;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.Architecture;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Role;
import dev.mainstay.model.storage.FileErrors;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.io.input.BoundedInputStream;

/**
 * All artifacts of one Kubernetes version: a directory with {@code manifest.json} and the files. If
 * hosts have different architectures, there is one bundle for each, combined by {@link #with}.
 */
public final class Bundle {
  static final String MANIFEST = "manifest.json";

  private static final int BUFFER = 1 << 16;

  private final Path directory;
  private final Manifest manifest;
  private final String digest;

  /** Those for other hosts, by their architecture's word. */
  private final Map<String, Bundle> others;

  private Bundle(Path directory, Manifest manifest, String digest, Map<String, Bundle> others) {
    this.directory = directory;
    this.manifest = manifest;
    this.digest = digest;
    this.others = Map.copyOf(others);
  }

  /**
   * The bundle in {@code directory}. Its files are not read: {@link #verify()} does that.
   *
   * @throws BundleException when there is no readable manifest
   */
  public static Bundle open(Path directory) {
    Path file = directory.resolve(MANIFEST);
    try {
      byte[] bytes = Files.readAllBytes(file);
      return new Bundle(
          directory.toAbsolutePath().normalize(),
          ManifestJson.read(bytes, file.toString()),
          Digests.of(bytes),
          Map.of());
    } catch (NoSuchFileException e) {
      throw new BundleException(
          BundleError.BUNDLE_NOT_FOUND,
          directory.toString(),
          "this directory is not a bundle, because it has no " + MANIFEST,
          Message.of(
              "Run %s to download a bundle, or %s to build one from source.",
              mainstay("bundle fetch"), mainstay("bundle build")),
          e);
    } catch (IOException e) {
      throw new BundleException(
          BundleError.BUNDLE_UNREADABLE,
          file.toString(),
          "cannot read the file: " + FileErrors.reason(e),
          "Check its permissions.",
          e);
    }
  }

  /** This bundle, and {@code other} for hosts of its architecture. */
  public Bundle with(Bundle other) {
    Map<String, Bundle> all = new HashMap<>(others);
    all.put(other.manifest.arch(), other);
    return new Bundle(directory, manifest, digest, all);
  }

  /** The one for hosts whose {@code uname -m} is {@code machine}. */
  public Bundle on(String machine) {
    String word = Architecture.of(machine).map(Architecture::word).orElse(machine);
    if (word.equals(manifest.arch())) {
      return this;
    }
    Bundle other = others.get(word);
    if (other == null) {
      throw new IllegalArgumentException("there is no bundle for " + machine);
    }
    return other;
  }

  /** The pinned Kubernetes versions, oldest first. Other patch releases work too. */
  public static List<KubernetesVersion> versions() {
    return Pins.versions();
  }

  public Path directory() {
    return directory;
  }

  public Manifest manifest() {
    return manifest;
  }

  /** Its manifest and those of the bundles that {@link #with} added. */
  List<Manifest> manifests() {
    return Stream.concat(Stream.of(this), others.values().stream()).map(Bundle::manifest).toList();
  }

  /**
   * A stable id of all that the bundle holds: the sha256 of its manifest, which has each file's.
   */
  public String digest() {
    return digest;
  }

  /** The bytes of {@code artifact}, of which {@link #size} are there. */
  public InputStream read(Artifact artifact) throws IOException {
    InputStream file = Files.newInputStream(path(artifact));
    if (artifact.hasOwnFile()) {
      return file;
    }
    try {
      file.skipNBytes(artifact.offset());
      return BoundedInputStream.builder().setInputStream(file).setMaxCount(artifact.size()).get();
    } catch (EOFException e) {
      file.close();
      throw new IOException(
          path(artifact) + " is truncated and does not contain " + artifact.name(), e);
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  /** How many bytes {@link #read} gives: not what the manifest says where a file was damaged. */
  public long size(Artifact artifact) throws IOException {
    long size = Files.size(path(artifact)) - artifact.offset();
    return artifact.hasOwnFile() ? size : Math.clamp(size, 0, artifact.size());
  }

  /** The file on this machine that has {@code artifact}. */
  public Path path(Artifact artifact) {
    return on(artifact.arch()).directory.resolve(artifact.file());
  }

  /**
   * {@code artifact} as gzip has it, made at the first call and kept beside it; empty where it
   * cannot be written there.
   */
  public Optional<Path> compressed(Artifact artifact) {
    String suffix = artifact.hasOwnFile() ? ".gz" : "@" + artifact.offset() + ".gz";
    Path file = path(artifact).resolveSibling(path(artifact).getFileName() + suffix);
    synchronized (this) {
      if (Files.isRegularFile(file)) {
        return Optional.of(file);
      }
      try {
        compress(artifact, file);
        return Optional.of(file);
      } catch (IOException notWritten) {
        return Optional.empty();
      }
    }
  }

  /** Writes {@code artifact} with gzip to {@code file}, whole or not at all. */
  void compress(Artifact artifact, Path file) throws IOException {
    Path part = Files.createTempFile(file.getParent(), "compressing", "");
    try {
      try (InputStream in = read(artifact);
          OutputStream out =
              new GZIPOutputStream(new BufferedOutputStream(Files.newOutputStream(part)), BUFFER) {
                {
                  // of what programs can be made smaller most is gained at once
                  def.setLevel(Deflater.BEST_SPEED);
                }
              }) {
        in.transferTo(out);
      }
      try (FileChannel written = FileChannel.open(part, StandardOpenOption.WRITE)) {
        written.force(true);
      }
      Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(part);
    }
  }

  /** What a host needs, sorted by file. */
  public List<Artifact> artifactsFor(Role role) {
    return manifest.artifacts().stream()
        .filter(artifact -> artifact.roles().contains(role))
        .toList();
  }

  /** Reads each file whole and returns all that is missing or changed; empty when all is well. */
  public List<Problem> verify() {
    List<Problem> problems = new ArrayList<>();
    for (Artifact artifact : manifest.artifacts()) {
      problem(artifact, problems);
    }
    return List.copyOf(problems);
  }

  private void problem(Artifact artifact, List<Problem> problems) {
    Path file = path(artifact);
    String advice = "Delete " + directory + ", then fetch or build the bundle again.";
    try {
      if (!Files.isRegularFile(file)) {
        problems.add(
            Problem.error(
                BundleError.BUNDLE_CORRUPTED, file.toString(), "the file is missing", advice));
        return;
      }
      long size = size(artifact);
      if (size != artifact.size()) {
        problems.add(
            Problem.error(
                BundleError.BUNDLE_CORRUPTED,
                file.toString(),
                "the file has %d bytes, but the manifest specifies %d"
                    .formatted(size, artifact.size()),
                advice));
        return;
      }
      String sha256;
      try (InputStream in = read(artifact)) {
        sha256 = Digests.of(in);
      }
      if (!sha256.equals(artifact.sha256())) {
        problems.add(
            Problem.error(
                BundleError.BUNDLE_CORRUPTED,
                file.toString(),
                "the file has the SHA-256 digest %s, but the manifest specifies %s"
                    .formatted(sha256, artifact.sha256()),
                advice));
      }
    } catch (IOException e) {
      problems.add(
          Problem.error(
              BundleError.BUNDLE_CORRUPTED,
              file.toString(),
              "cannot read the file: " + FileErrors.reason(e),
              advice));
    }
  }
}
