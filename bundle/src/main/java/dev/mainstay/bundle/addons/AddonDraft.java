package dev.mainstay.bundle.addons;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.ArtifactLock;
import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Digests;
import dev.mainstay.bundle.Kind;
import dev.mainstay.bundle.Parts;
import dev.mainstay.bundle.image.ImageName;
import dev.mainstay.bundle.tools.DebianPack;
import dev.mainstay.bundle.tools.HostTools;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.Role;
import dev.mainstay.model.storage.FileModes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Mutable: a cache entry that is being created. */
final class AddonDraft {
  /** The architecture of a file that does not depend on one. */
  static final String ANY = "any";

  static final String CRDS = "crds.yaml";
  static final String CHART = "chart.tgz";
  static final Set<Role> ALL_NODES = Set.of(Role.values());

  private static final Pattern SEPARATOR = Pattern.compile("(?m)^---\\s*$");
  private static final Pattern CRD = Pattern.compile("(?m)^kind: CustomResourceDefinition\\s*$");

  private final Path directory;
  private final Path work;
  private final ArtifactLock lock;
  private final Parts parts;
  private final List<Artifact> artifacts = new ArrayList<>();

  /** {@code lock} must accept each artifact as it is added. */
  AddonDraft(Path directory, ArtifactLock lock, Parts parts) throws IOException {
    this.directory = directory;
    this.work = Files.createDirectory(directory.resolve(".work"));
    this.lock = lock;
    this.parts = parts;
  }

  Parts parts() {
    return parts;
  }

  ArtifactLock lock() {
    return lock;
  }

  /** A new directory for temporary files. */
  Path scratch() throws IOException {
    return Files.createTempDirectory(work, "");
  }

  /** A directory for downloads, which remains after a failure so that the next run can resume. */
  Path downloads() throws IOException {
    return Files.createDirectories(directory.resolveSibling(".downloads"));
  }

  /** Writes an image archive, and returns the origin of the image. */
  interface ImageWriter {
    String write(Path archive, Parts.Part part) throws IOException, InterruptedException;
  }

  void addImage(ImageName name, Architecture architecture, Set<Role> roles, ImageWriter writer)
      throws IOException, InterruptedException {
    String file = "%d-%s.tar".formatted(artifacts.size(), name.shortName());
    String origin = parts.run("image " + name, part -> writer.write(directory.resolve(file), part));
    add(
        name.repository(),
        name.version(),
        architecture.word(),
        origin,
        Kind.IMAGE,
        file,
        "",
        roles);
  }

  /** Moves {@code binary} into the entry, as the Helm of masters. */
  void addHelm(Path binary, Architecture architecture, String origin) throws IOException {
    FileModes.set(Files.move(binary, directory.resolve("helm")), "rwxr-xr-x");
    add(
        "helm",
        "v" + PackSources.HELM.version(),
        architecture.word(),
        origin,
        Kind.BINARY,
        "helm",
        Pack.HELM_ON_MASTERS,
        Set.of(Role.MASTER));
  }

  /** Moves the {@code archive} of {@code pack} into the entry. */
  void addArchive(DebianPack pack, Architecture architecture, HostTools.Archive archive)
      throws IOException {
    addArchive(pack.name(), pack.directory(), pack.roles(), architecture, archive);
  }

  /** Moves {@code archive} into the entry. Hosts unpack it at {@code destination}. */
  void addArchive(
      String name,
      String destination,
      Set<Role> roles,
      Architecture architecture,
      HostTools.Archive archive)
      throws IOException {
    String file = archive.file().getFileName().toString();
    Files.move(archive.file(), directory.resolve(file));
    add(
        name,
        archive.version(),
        architecture.word(),
        archive.origin(),
        Kind.ARCHIVE,
        file,
        destination,
        roles);
  }

  /** Copies {@code content} into the entry as {@code file}, for the control machine. */
  void addFile(Path content, String file, String name, String version, String arch, String origin)
      throws IOException {
    // Unlike a copy of the file, a new file does not inherit restrictive permissions.
    try (InputStream in = Files.newInputStream(content)) {
      Files.copy(in, directory.resolve(file));
    }
    add(name, version, arch, origin, Kind.FILE, file, "", ALL_NODES);
  }

  /** Adds a file with the CustomResourceDefinitions in the YAML files {@code texts}. */
  void addCrds(List<String> texts, String name, String version, String origin) throws IOException {
    StringBuilder all = new StringBuilder();
    for (String text : texts) {
      List<String> crds = SEPARATOR.splitAsStream(text).filter(CRD.asPredicate()).toList();
      if (crds.isEmpty()) {
        throw new BundleException(
            BundleError.UNEXPECTED_SERVER_RESPONSE,
            origin,
            "a file that should contain CustomResourceDefinitions has none",
            "A proxy may have responded with its own page. Open the URL in a browser to check.");
      }
      crds.forEach(crd -> all.append("---\n").append(crd.strip()).append('\n'));
    }
    addFile(Files.writeString(scratch().resolve(CRDS), all), CRDS, name, version, ANY, origin);
  }

  private void add(
      String name,
      String version,
      String arch,
      String origin,
      Kind kind,
      String file,
      String destination,
      Set<Role> roles)
      throws IOException {
    Path path = directory.resolve(file);
    Artifact artifact =
        new Artifact(
            name,
            version,
            arch,
            Digests.of(path),
            Files.size(path),
            origin,
            kind,
            file,
            0,
            destination,
            roles);
    lock.verify(artifact);
    artifacts.add(artifact);
  }

  /** Deletes the temporary files, and returns the content of the entry. */
  List<Artifact> finish() throws IOException {
    BundleCache.delete(work);
    BundleCache.delete(downloads());
    return List.copyOf(artifacts);
  }
}
