package dev.mainstay.bundle;

import dev.mainstay.model.Architecture;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.storage.FileErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The bundle cache of one user. Each bundle has a directory that is named after its Kubernetes
 * version, its source and the key of its pins: {@code v1.36.3-build-0123456789abcdef}. Overridden
 * versions are appended: {@code _runc-1.6.1}.
 *
 * <p>A directory with such a name is always complete.
 */
public final class BundleCache {

  private static final Pattern NAME =
      Pattern.compile("v(\\d+\\.\\d+\\.\\d+)-(build|fetch)-([0-9a-f]{16})(_.+)?");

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

  /** Whether any of its bundles was built from source. */
  public boolean hasBuiltBundle() {
    return directories().stream()
        .anyMatch(path -> path.getFileName().toString().contains("-" + Source.BUILD.word() + "-"));
  }

  /** All bundles, also those of older pins, sorted by version and then by directory. */
  public List<Bundle> list() {
    return directories().stream().map(Bundle::open).toList();
  }

  /** The Kubernetes versions of all bundles, oldest first. */
  public List<KubernetesVersion> versions() {
    return directories().stream().map(BundleCache::version).distinct().toList();
  }

  /** When the oldest bundle of each Kubernetes version was made, or copied here. */
  public Map<KubernetesVersion, Instant> cachedSince() {
    return directories().stream()
        .collect(
            Collectors.toMap(
                BundleCache::version,
                path -> Instant.ofEpochMilli(path.resolve(Bundle.MANIFEST).toFile().lastModified()),
                BinaryOperator.minBy(Comparator.<Instant>naturalOrder())));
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
    return Bundle.open(
        new CacheDirectory(directory, Bundle.MANIFEST)
            .findOrCreate(
                name(pins, architecture, source),
                waiting,
                empty -> ManifestJson.write(maker.make(empty))));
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
    return bundle.directory().resolve(Bundle.MANIFEST).toFile().lastModified();
  }

  private BundleException unusable(Exception cause) {
    return new BundleException(
        BundleError.BUNDLE_UNREADABLE,
        directory.toString(),
        "cannot read the bundle cache: " + FileErrors.reason(cause),
        "Check the permissions of the directory.",
        cause);
  }

  public static void delete(Path tree) throws IOException {
    if (!Files.exists(tree)) {
      return;
    }
    try (Stream<Path> paths = Files.walk(tree)) {
      for (Path path : paths.toList().reversed()) {
        Files.delete(path);
      }
    } catch (UncheckedIOException unreadable) {
      throw unreadable.getCause();
    }
  }
}
