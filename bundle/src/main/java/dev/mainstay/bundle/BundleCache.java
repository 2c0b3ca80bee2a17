package dev.mainstay.bundle;

import dev.mainstay.model.Architecture;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.storage.FileErrors;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The bundle cache of one user. Each bundle has a directory that is named after its Kubernetes
 * version, its source and the key of its pins: {@code v1.36.3-build-0123456789abcdef}. Overridden
 * versions are appended: {@code _runc-1.6.1}.
 *
 * <p>A directory with such a name is always complete. One process at a time, holding a lock,
 * creates it under a temporary name, flushes it to disk and renames it.
 */
public final class BundleCache {
  private static final boolean IS_WINDOWS = File.separatorChar == '\\';
  private static final Pattern NAME =
      Pattern.compile("v(\\d+\\.\\d+\\.\\d+)-(build|fetch)-([0-9a-f]{16})(_.+)?");
  private static final String UNFINISHED = ".unfinished-";

  private final Path directory;

  /** A cache in {@code directory}, which need not exist yet. */
  public BundleCache(Path directory) {
    this.directory = directory.toAbsolutePath().normalize();
  }

  /** {@code mainstay/bundles} under {@code XDG_CACHE_HOME}, or else under {@code ~/.cache}. */
  public static BundleCache ofUser(Map<String, String> environment) {
    String cache = environment.getOrDefault("XDG_CACHE_HOME", "");
    // The XDG base directory specification: a relative path is to be ignored.
    Path base =
        cache.startsWith("/")
            ? Path.of(cache)
            : Path.of(environment.getOrDefault("HOME", System.getProperty("user.home")), ".cache");
    return new BundleCache(base.resolve("mainstay").resolve("bundles"));
  }

  public Path directory() {
    return directory;
  }

  /** As {@link #find(KubernetesVersion, Architecture, Map)} without overridden versions. */
  public Optional<Bundle> find(KubernetesVersion version, Architecture architecture) {
    return find(version, architecture, Map.of());
  }

  /**
   * The bundle of {@code version} for hosts of {@code architecture}. One with this Mainstay's pins
   * is preferred to one that another Mainstay made, and then the one that was made last.
   *
   * @param overrides the cluster file's {@code upstream.versions}, which the bundle must have
   */
  public Optional<Bundle> find(
      KubernetesVersion version, Architecture architecture, Map<String, String> overrides) {
    return Pins.find(version)
        .map(pins -> pins.overriding(overrides))
        .flatMap(pins ->
            Stream.of(Source.values())
                .flatMap(source -> find(pins, architecture, source).stream())
                .max(Comparator.comparingLong(BundleCache::made))
                .or(() -> findEarlier(pins, architecture)));
  }

  private Optional<Bundle> find(Pins pins, Architecture architecture, Source source) {
    return Optional.of(directory.resolve(name(pins, architecture, source)))
        .filter(path -> Files.isRegularFile(path.resolve(Bundle.MANIFEST)))
        .map(Bundle::open);
  }

  private Optional<Bundle> findEarlier(Pins pins, Architecture architecture) {
    return directories().stream()
        .filter(path -> version(path).equals(pins.kubernetes()))
        // An override that was removed from the cluster file must not stay in effect.
        .filter(path -> pins.overrides().keySet().containsAll(overridden(path)))
        .flatMap(path -> openIfReadable(path).stream())
        .filter(bundle -> isUsable(bundle.manifest(), pins, architecture))
        .max(Comparator.comparingLong(BundleCache::made));
  }

  /** A built bundle that differs from the one of {@code pins} only in its host tools. */
  public Optional<Bundle> findBuiltWithEarlierTools(Pins pins, Architecture architecture) {
    List<String> keys =
        HostToolPins.earlierFingerprints().stream()
            .map(tools -> pins.key(Source.BUILD, architecture, tools))
            .toList();
    return directories().stream()
        .flatMap(path -> openIfReadable(path).stream())
        .filter(bundle -> keys.contains(bundle.manifest().pins()))
        .findFirst();
  }

  /** Bundles of format 1 have Debian packages instead of host tools, and cannot be installed. */
  private static boolean isUsable(Manifest manifest, Pins pins, Architecture architecture) {
    return manifest.arch().equals(architecture.word())
        && manifest.artifacts().stream().anyMatch(one -> one.name().equals(HostToolPins.ARTIFACT))
        && pins.overrides().entrySet().stream()
            .allMatch(wanted ->
                BundleUpdates.version(manifest, wanted.getKey())
                    .equals(Optional.of(wanted.getValue())));
  }

  private static Optional<Bundle> openIfReadable(Path path) {
    try {
      return Optional.of(Bundle.open(path));
    } catch (BundleException damagedOrNewerFormat) {
      return Optional.empty();
    }
  }

  private static List<String> overridden(Path path) {
    return Stream.of(path.getFileName().toString().split("_", -1))
        .skip(1)
        .map(override -> override.replaceFirst("-.*", ""))
        .toList();
  }

  /** All bundles, also those of older pins, sorted by version and then by directory. */
  public List<Bundle> list() {
    return directories().stream().map(Bundle::open).toList();
  }

  private List<Path> directories() {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries
          .filter(path -> NAME.matcher(path.getFileName().toString()).matches())
          .filter(path -> Files.isRegularFile(path.resolve(Bundle.MANIFEST)))
          .sorted(Comparator.comparing(BundleCache::version).thenComparing(Path::toString))
          .toList();
    } catch (IOException | UncheckedIOException e) {
      throw unusable(e);
    }
  }

  /** Fills an empty directory with a bundle's files. */
  public interface Maker {
    Manifest make(Path empty) throws IOException, InterruptedException;
  }

  /**
   * The bundle of {@code pins} from {@code source}: the one that is there, or else the one that
   * {@code maker} makes. Waits while another process makes one; whatever a dead process left half
   * done is removed first.
   *
   * @param waiting told when another process has to be waited for
   */
  public Bundle findOrMake(
      Pins pins, Architecture architecture, Source source, Runnable waiting, Maker maker)
      throws IOException, InterruptedException {
    // What is there can be used while another version is being made.
    Optional<Bundle> already = find(pins, architecture, source);
    if (already.isPresent()) {
      return already.get();
    }
    Path path = directory.resolve(name(pins, architecture, source));
    Files.createDirectories(directory);
    try (FileChannel channel =
            FileChannel.open(
                directory.resolve(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = lock(channel, waiting)) {
      if (!lock.isValid()) {
        throw new IOException("the lock of " + directory + " was lost");
      }
      // The process that was waited for may have made it.
      Optional<Bundle> there = find(pins, architecture, source);
      if (there.isPresent()) {
        return there.get();
      }
      removeUnfinished();
      if (Files.exists(path)) {
        delete(path);
      }
      Path unfinished = Files.createDirectory(directory.resolve(UNFINISHED + path.getFileName()));
      boolean published = false;
      try {
        Manifest manifest = maker.make(unfinished);
        Files.write(unfinished.resolve(Bundle.MANIFEST), ManifestJson.write(manifest));
        sync(unfinished);
        Files.move(unfinished, path, StandardCopyOption.ATOMIC_MOVE);
        published = true;
        syncOne(directory);
      } finally {
        if (!published) {
          delete(unfinished);
        }
      }
      return Bundle.open(path);
    }
  }

  private FileLock lock(FileChannel channel, Runnable waiting) throws IOException {
    try {
      FileLock lock = channel.tryLock();
      if (lock != null) {
        return lock;
      }
      waiting.run();
      return channel.lock();
    } catch (OverlappingFileLockException e) {
      throw new BundleException(
          BundleError.BUNDLE_CACHE_BUSY,
          directory.toString(),
          "this process is already creating a bundle in this cache",
          "Create one bundle at a time.",
          e);
    }
  }

  /** Under the lock nobody else makes a bundle, so each unfinished one is of a dead process. */
  private void removeUnfinished() throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      for (Path entry :
          entries.filter(path -> path.getFileName().toString().startsWith(UNFINISHED)).toList()) {
        delete(entry);
      }
    }
  }

  private static String name(Pins pins, Architecture architecture, Source source) {
    return pins.kubernetes().tag()
        + "-"
        + source.word()
        + "-"
        + pins.key(source, architecture)
        + pins.overrides().keySet().stream()
            .filter(component -> !pins.isPinned(component))
            .sorted()
            .map(component -> "_" + component + "-" + pins.module(component))
            .collect(Collectors.joining());
  }

  private static KubernetesVersion version(Path path) {
    Matcher matcher = NAME.matcher(path.getFileName().toString());
    if (!matcher.matches()) {
      throw new IllegalArgumentException(path.toString());
    }
    return KubernetesVersion.parse(matcher.group(1)).orElseThrow();
  }

  private static long made(Bundle bundle) {
    try {
      return Files.getLastModifiedTime(bundle.directory().resolve(Bundle.MANIFEST)).toMillis();
    } catch (IOException e) {
      return 0;
    }
  }

  private BundleException unusable(Exception cause) {
    return new BundleException(
        BundleError.BUNDLE_UNREADABLE,
        directory.toString(),
        "cannot read the bundle cache: " + FileErrors.reason(cause),
        "Check the permissions of the directory.",
        cause);
  }

  private static void sync(Path tree) throws IOException {
    try (Stream<Path> entries = Files.walk(tree)) {
      for (Path entry : entries.toList()) {
        syncOne(entry);
      }
    }
  }

  /** Windows does so for files that are open for writing alone, and for no directories. */
  private static void syncOne(Path path) throws IOException {
    if (IS_WINDOWS && Files.isDirectory(path)) {
      return;
    }
    try (FileChannel channel =
        FileChannel.open(path, IS_WINDOWS ? StandardOpenOption.WRITE : StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  public static void delete(Path tree) throws IOException {
    if (!Files.exists(tree)) {
      return;
    }
    Files.walkFileTree(
        tree,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.delete(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path folder, @Nullable IOException failure)
              throws IOException {
            if (failure != null) {
              throw failure;
            }
            Files.delete(folder);
            return FileVisitResult.CONTINUE;
          }
        });
  }
}
