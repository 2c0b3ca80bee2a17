package dev.mainstay.bundle;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.Architecture;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Role;
import dev.mainstay.model.storage.FileErrors;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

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

  /** The artifacts of add-ons, each with the directory that contains it. */
  private final Map<Artifact, Path> addons;

  private final Optional<Map<String, String>> environment;

  private Bundle(
      Path directory,
      Manifest manifest,
      String digest,
      Map<String, Bundle> others,
      Map<Artifact, Path> addons,
      Optional<Map<String, String>> environment) {
    this.environment = environment;
    this.addons = new LinkedHashMap<>(addons);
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
          Map.of(),
          Map.of(),
          Optional.empty());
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
    return new Bundle(directory, manifest, digest, all, addons, environment);
  }

  /** This bundle, with the variables that its supplier uses to reach upstream. */
  public Bundle withEnvironment(Map<String, String> variables) {
    return new Bundle(
        directory, manifest, digest, others, addons, Optional.of(Map.copyOf(variables)));
  }

  /** The variables of {@link #withEnvironment}, such as proxies and the logins of mirrors. */
  public Optional<Map<String, String>> environment() {
    return environment;
  }

  /**
   * This bundle together with artifacts that add-ons need on hosts. Each is used for the hosts of
   * its architecture.
   *
   * @param artifacts the artifacts, each with the directory that its {@link Artifact#file} is
   *     relative to
   */
  public Bundle withAddons(Map<Artifact, Path> artifacts) {
    if (artifacts.isEmpty()) {
      return this;
    }
    Map<Artifact, Path> own = new LinkedHashMap<>(addons);
    artifacts.forEach((artifact, its) -> {
      if (artifact.arch().equals(manifest.arch())) {
        own.put(artifact, its);
      }
    });
    Map<String, Bundle> extended = new HashMap<>();
    others.forEach((arch, other) -> extended.put(arch, other.withAddons(artifacts)));
    String all =
        artifacts.keySet().stream()
            .map(Artifact::sha256)
            .sorted()
            .collect(Collectors.joining(" ", digest + " ", ""));
    return new Bundle(
        directory,
        manifest,
        Digests.of(all.getBytes(StandardCharsets.UTF_8)),
        extended,
        own,
        environment);
  }

  /** The artifacts that {@link #withAddons} added. The manifest does not list them. */
  public List<Artifact> addonArtifacts() {
    return List.copyOf(addons.keySet());
  }

  /** The artifacts of its manifest, followed by those of add-ons. */
  public List<Artifact> artifacts() {
    return Stream.concat(manifest.artifacts().stream(), addons.keySet().stream()).toList();
  }

  /**
   * The reference of the image whose name ends with {@code /shortName}, such as {@code
   * kube-router}. Mainstay's images take precedence over those that add-ons list.
   */
  public Optional<String> image(String shortName) {
    return artifacts().stream()
        .filter(
            artifact -> artifact.kind() == Kind.IMAGE && artifact.name().endsWith("/" + shortName))
        .map(Artifact::reference)
        .findFirst();
  }

  /** The architectures of the hosts that it covers, its own first. */
  public List<Architecture> architectures() {
    return manifests().stream().flatMap(one -> Architecture.of(one.arch()).stream()).toList();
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

  /**
   * The entries of the cache that have its artifacts, for all architectures and with those of
   * add-ons.
   */
  public Set<Path> directories() {
    Set<Path> all = new TreeSet<>(addons.values());
    all.add(directory);
    others.values().forEach(other -> all.addAll(other.directories()));
    return all;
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
    return stored(artifact).read();
  }

  /** How many bytes {@link #read} gives: not what the manifest says where a file was damaged. */
  public long size(Artifact artifact) throws IOException {
    return stored(artifact).size();
  }

  /** The program {@code name}, if it can run on the control machine. */
  public Optional<Artifact> localProgram(String name) {
    return artifacts().stream()
        .filter(artifact ->
            artifact.name().equals(name)
                && System.getProperty("os.name", "").equals("Linux")
                && artifact.arch().equals(Architecture.here().word()))
        .findFirst();
  }

  /** The file on this machine that has {@code artifact}. */
  public Path path(Artifact artifact) {
    return stored(artifact).file();
  }

  private StoredArtifact stored(Artifact artifact) {
    Bundle owner = on(artifact.arch());
    return new StoredArtifact(owner.addons.getOrDefault(artifact, owner.directory), artifact);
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

  /** What a host needs for Kubernetes itself, sorted by file. */
  public List<Artifact> artifactsFor(Role role) {
    return manifest.artifacts().stream()
        .filter(artifact -> artifact.roles().contains(role))
        .toList();
  }

  /** Reads each file whole and returns all that is missing or changed; empty when all is well. */
  public List<Problem> verify() {
    return artifacts().stream().flatMap(artifact -> verify(artifact).stream()).toList();
  }

  /** The same for one artifact. */
  public Optional<Problem> verify(Artifact artifact) {
    return stored(artifact).problem();
  }
}
