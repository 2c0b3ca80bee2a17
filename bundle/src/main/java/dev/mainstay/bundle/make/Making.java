package dev.mainstay.bundle.make;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.ArtifactLock;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.BundleProgress;
import dev.mainstay.bundle.Digests;
import dev.mainstay.bundle.Kind;
import dev.mainstay.bundle.Manifest;
import dev.mainstay.bundle.Parts;
import dev.mainstay.bundle.Pins;
import dev.mainstay.bundle.Source;
import dev.mainstay.bundle.debian.DebianPackages;
import dev.mainstay.bundle.image.OciArchive;
import dev.mainstay.bundle.tools.HostTools;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Role;
import dev.mainstay.model.storage.FileModes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileLockInterruptionException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** Mutable: a bundle that is being created, from either built or downloaded files. */
public final class Making {
  private static final Set<Role> ALL = EnumSet.allOf(Role.class);

  private final Pins pins;
  private final Path directory;
  private final Architecture architecture;
  private final Path work;
  private final ArtifactLock lock;
  private final List<Artifact> artifacts = new ArrayList<>();

  /** {@code lock} must accept each artifact as it is added. */
  Making(Pins pins, Path directory, Architecture architecture, ArtifactLock lock)
      throws IOException {
    this.lock = lock;
    this.pins = pins;
    this.directory = directory;
    this.architecture = architecture;
    this.work = Files.createDirectory(directory.resolve(".work"));
  }

  /** A directory for what does not stay. */
  Path work() {
    return work;
  }

  /** Where the bundle's file {@code path} is to be written; its folder is there. */
  Path file(String path) throws IOException {
    Path file = directory.resolve(path);
    Files.createDirectories(file.getParent());
    return file;
  }

  /** Takes up the binary, which has been written; {@code version} as upstream spells it. */
  void add(Contents.HostBinary binary, String version, String origin) throws IOException {
    Path file = file(binary.file());
    FileModes.set(file, "rwxr-xr-x");
    add(binary, version, origin, file, binary.file(), 0);
  }

  /**
   * Takes up the binary {@code program}, which the image has as well: that has been written, and
   * hosts get the program out of it.
   */
  void add(
      Contents.HostBinary binary, String version, String origin, Path program, Contents.Image image)
      throws IOException {
    long offset = OciArchive.find(program, file(image.file()));
    add(binary, version, origin, program, image.file(), offset);
  }

  private void add(
      Contents.HostBinary binary,
      String version,
      String origin,
      Path program,
      String file,
      long offset)
      throws IOException {
    add(
        new Artifact(
            binary.name(),
            version,
            architecture.word(),
            Digests.of(program),
            Files.size(program),
            origin,
            Kind.BINARY,
            file,
            offset,
            binary.destination() + "/" + binary.name(),
            binary.roles()));
  }

  /** Takes up the image, which has been written. */
  void add(Contents.Image image, String origin) throws IOException {
    Path file = file(image.file());
    add(
        new Artifact(
            image.name(),
            image.tag(),
            architecture.word(),
            Digests.of(file),
            Files.size(file),
            origin,
            Kind.IMAGE,
            image.file(),
            0,
            "",
            image.roles()));
  }

  /** Adds every artifact of {@code earlier} except its host tools, as hard links if possible. */
  void reuseExceptTools(Bundle earlier) throws IOException {
    for (Artifact artifact : earlier.manifest().artifacts()) {
      if (artifact.name().equals(HostTools.NAME)) {
        continue;
      }
      Path file = file(artifact.file());
      // An image archive can contain several artifacts.
      if (!Files.exists(file)) {
        try {
          Files.createLink(file, earlier.path(artifact));
        } catch (FileSystemException | UnsupportedOperationException noHardLinks) {
          Files.copy(earlier.path(artifact), file, StandardCopyOption.COPY_ATTRIBUTES);
        }
      }
      add(artifact);
    }
  }

  private synchronized void add(Artifact artifact) {
    lock.verify(artifact);
    artifacts.add(artifact);
  }

  /** Writes the archive of host tools to {@code file}. */
  interface ToolsWriter {
    HostTools.Archive write(Path work, Path file, Parts.Part part)
        throws IOException, InterruptedException;
  }

  /** Takes up the archive with the programs that hosts need beside Kubernetes' own. */
  void tools(Parts parts, ToolsWriter writer) throws IOException, InterruptedException {
    parts.run(
        HostTools.NAME,
        part -> {
          String path = HostTools.NAME + ".tar.gz";
          HostTools.Archive made =
              writer.write(Files.createDirectories(work.resolve(HostTools.NAME)), file(path), part);
          add(
              new Artifact(
                  HostTools.NAME,
                  made.version(),
                  architecture.word(),
                  Digests.of(made.file()),
                  Files.size(made.file()),
                  made.origin(),
                  Kind.ARCHIVE,
                  path,
                  0,
                  HostTools.FOLDER,
                  ALL));
          part.add(Files.size(made.file()));
          return made;
        });
  }

  /** Those of Debian's packages. */
  void tools(DebianPackages debian, Parts parts) throws IOException, InterruptedException {
    tools(parts, (folder, file, _) -> HostTools.download(debian, architecture, folder).write(file));
  }

  /** Removes what does not stay, and says what is there. */
  synchronized Manifest manifest(Source source) throws IOException {
    BundleCache.delete(work);
    return new Manifest(
        pins.kubernetes(), architecture.word(), source, pins.key(source, architecture), artifacts);
  }

  /** Tells that another process makes a bundle. */
  public static Runnable waiting(BundleProgress progress) {
    return () ->
        progress.part(
            "waiting for another Mainstay process to finish creating a bundle",
            0,
            BundleProgress.UNKNOWN,
            Duration.ZERO);
  }

  /** Work that adds to the cache. */
  public interface Work<T> {
    T run() throws IOException, InterruptedException;
  }

  /** Runs {@code work}, and turns failures of this machine into ones that a user can act on. */
  public static <T> T guarded(String operation, BundleCache cache, Work<T> work) {
    try {
      return work.run();
    } catch (InterruptedException | ClosedByInterruptException | FileLockInterruptionException e) {
      Thread.currentThread().interrupt();
      throw new BundleException(
          GeneralError.INTERRUPTED,
          operation,
          "interrupted before the bundle was complete",
          "Run the same command again to resume.",
          e);
    } catch (IOException | UncheckedIOException e) {
      String what = String.valueOf(e.getMessage());
      if (what.toLowerCase(Locale.ROOT).contains("no space left")) {
        throw new BundleException(
            BundleError.BUNDLE_DISK_FULL,
            cache.directory().toString(),
            "the disk is full: " + what,
            "Free disk space, or set XDG_CACHE_HOME to move the cache.",
            e);
      }
      String reason =
          e instanceof FileSystemException ? what : e.getClass().getSimpleName() + ": " + what;
      throw new BundleException(
          GeneralError.LOCAL_IO,
          operation,
          reason,
          "Run the same command again. Completed downloads are kept.",
          e);
    }
  }

  /** Refuses to start what cannot end: {@code directory}, or its nearest parent that is there. */
  static void requireSpace(Path directory, long bytes) throws IOException {
    Path there = directory.toAbsolutePath();
    while (!Files.exists(there) && there.getParent() != null) {
      there = there.getParent();
    }
    long free = Files.getFileStore(there).getUsableSpace();
    if (free < bytes) {
      throw new BundleException(
          BundleError.BUNDLE_DISK_FULL,
          directory.toString(),
          "only %.1f GB of disk space is free, but %.1f GB is needed"
              .formatted(free / 1e9, bytes / 1e9),
          "Free disk space, or move the cache: set XDG_CACHE_HOME for bundles, and GOCACHE for Go's"
              + " build cache.");
    }
  }

  /** Bytes of all files under {@code directory}. */
  static long size(Path directory) throws IOException {
    long sum = 0;
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        sum += Files.size(file);
      }
    }
    return sum;
  }
}
