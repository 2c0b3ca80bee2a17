package dev.mainstay.bundle;

import dev.mainstay.model.storage.WholeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Mutable: the lock file beside a cluster file, with the digest that each upstream artifact had
 * when it was first fetched. Upstream publishes checksums on the same server as the files, so only
 * this file reveals that a release was replaced later.
 *
 * <p>Entries are per artifact, not per bundle, so they stay valid across mirrors and Mainstay
 * versions. Archives of Debian programs have no entry: Debian signs their packages.
 */
public final class ArtifactLock {
  private static final int FORMAT = 1;

  private final Optional<Path> file;
  private final Map<String, String> recorded;
  private final Map<String, String> added = new TreeMap<>();

  private ArtifactLock(Optional<Path> file, Map<String, String> recorded) {
    this.file = file;
    this.recorded = recorded;
  }

  /** A lock without a file, for commands that have no cluster file. */
  public static ArtifactLock none() {
    return new ArtifactLock(Optional.empty(), new TreeMap<>());
  }

  /**
   * The lock of {@code cluster.yaml}, which is {@code cluster.yaml.lock} and need not exist yet.
   *
   * @throws BundleException if it exists and cannot be read
   */
  public static ArtifactLock beside(Path clusterFile) {
    Path file = clusterFile.resolveSibling(clusterFile.getFileName() + ".lock");
    return new ArtifactLock(Optional.of(file), read(file));
  }

  /**
   * Checks every artifact of a fetched bundle. A bundle built from source has other digests on each
   * machine and is not checked.
   *
   * @throws BundleException at the first artifact that differs from its entry
   */
  public void verify(Bundle bundle) {
    if (bundle.manifest().source() == Source.FETCH) {
      String advice =
          "Delete the cached bundle "
              + bundle.directory()
              + " so that the next run downloads it again.";
      bundle.manifest().artifacts().forEach(artifact -> verify(artifact, advice));
    }
  }

  /**
   * Checks cached files of an add-on, if they were downloaded.
   *
   * @throws BundleException at the first artifact that differs from its entry
   */
  public void verify(AddonFiles files) {
    if (files.source() == Source.FETCH) {
      String advice = "Delete " + files.directory() + " so that the next run downloads it again.";
      files.artifacts().forEach(artifact -> verify(artifact, advice));
    }
  }

  /**
   * Checks an artifact that was just downloaded.
   *
   * @throws BundleException if it differs from its entry
   */
  public void verify(Artifact artifact) {
    verify(artifact, "Nothing was installed. Find out why " + artifact.origin() + " changed.");
  }

  /** The recorded digest of an artifact, with the prefix {@code sha256:}. */
  public synchronized Optional<String> digest(String name, String version, String arch) {
    return Optional.ofNullable(recorded.get(entry(name, version, arch)))
        .filter(digest -> digest.matches("sha256:[0-9a-f]{64}"));
  }

  private static String entry(String name, String version, String arch) {
    return name + " " + version + " " + arch;
  }

  private synchronized void verify(Artifact artifact, String advice) {
    if (artifact.name().equals(HostToolPins.ARTIFACT)
        || (artifact.kind() == Kind.ARCHIVE && artifact.origin().startsWith("Debian "))) {
      return;
    }
    String name = entry(artifact.name(), artifact.version(), artifact.arch());
    // The registry's digest of an image does not depend on how Mainstay archives it.
    String digest =
        artifact.kind() == Kind.IMAGE
            ? artifact.origin().substring(artifact.origin().indexOf('@') + 1)
            : "sha256:" + artifact.sha256();
    String expected = recorded.putIfAbsent(name, digest);
    if (expected == null) {
      added.put(name, digest);
    } else if (!expected.equals(digest)) {
      throw new BundleException(
          BundleError.LOCKED_DIGEST_MISMATCH,
          file.map(Path::toString).orElse("bundle"),
          "%s has the digest %s, but the lock file recorded %s".formatted(name, digest, expected),
          advice
              + " If you trust the new content, remove the entry \"%s\" from the lock file."
                  .formatted(name));
    }
  }

  /** Adds the artifacts that had no entry to the file. Writes nothing if there are none. */
  public synchronized void save() throws IOException {
    if (file.isEmpty() || added.isEmpty()) {
      return;
    }
    // Another run may have added entries during the download.
    Map<String, String> all = read(file.get());
    added.forEach(all::putIfAbsent);
    ObjectNode root = JsonMapper.shared().createObjectNode().put("format", FORMAT);
    all.forEach(root.putObject("digests")::put);
    WholeFile.write(file.get(), root.toPrettyString().replace("\r\n", "\n") + "\n", "rw-r--r--");
    added.clear();
  }

  private static Map<String, String> read(Path file) {
    Map<String, String> digests = new TreeMap<>();
    try {
      JsonNode root = JsonMapper.shared().readTree(Files.readAllBytes(file));
      if (root.path("format").asInt(0) != FORMAT || !root.path("digests").isObject()) {
        throw unreadable(file, "it is not a Mainstay lock file with format version " + FORMAT);
      }
      root.path("digests").forEachEntry((name, digest) -> digests.put(name, digest.asString()));
      return digests;
    } catch (NoSuchFileException firstFetch) {
      return digests;
    } catch (JacksonException e) {
      throw unreadable(file, e.getOriginalMessage());
    } catch (IOException e) {
      throw unreadable(file, e.toString());
    }
  }

  private static BundleException unreadable(Path file, String reason) {
    return new BundleException(
        BundleError.LOCK_FILE_UNREADABLE,
        file.toString(),
        "cannot read the lock file: " + reason,
        "Restore the file from version control, or delete it. Without a lock file, Mainstay trusts"
            + " the next download and records its digests.");
  }
}
