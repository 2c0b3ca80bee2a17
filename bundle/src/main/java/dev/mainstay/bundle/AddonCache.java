package dev.mainstay.bundle;

import dev.mainstay.model.storage.FileErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files of add-ons, in the directory {@code addons} of a bundle cache. Each entry is stored in
 * {@code GROUP/NAME} and is always complete. A group has its own lock, so that a long build does
 * not delay other add-ons.
 */
public final class AddonCache {
  private static final String MANIFEST = "files.json";

  private final Path directory;

  public AddonCache(BundleCache bundles) {
    this.directory = bundles.directory().resolve("addons");
  }

  /** Identifies an entry. Both parts are file names, and {@code name} changes with the content. */
  public record Key(String group, String name) {
    /** Sixteen hexadecimal digits that depend on all {@code parts}. */
    public static String digest(Object... parts) {
      String all = Stream.of(parts).map(String::valueOf).collect(Collectors.joining("\n"));
      return Digests.of(all.getBytes(StandardCharsets.UTF_8)).substring(0, 16);
    }
  }

  /** Writes the files of an entry into an empty directory. */
  public interface Maker {
    List<Artifact> make(Path empty) throws IOException, InterruptedException;
  }

  public Optional<AddonFiles> find(Key key) {
    return group(key).has(key.name())
        ? Optional.of(open(group(key).directory().resolve(key.name())))
        : Optional.empty();
  }

  /**
   * The entry {@code key}, which {@code maker} creates if it is missing.
   *
   * @param waiting is called before this process waits for another one
   */
  public AddonFiles findOrMake(Key key, String name, Source source, Runnable waiting, Maker maker)
      throws IOException, InterruptedException {
    return open(
        group(key)
            .findOrCreate(
                key.name(), waiting, empty -> ManifestJson.write(name, source, maker.make(empty))));
  }

  /** Deletes the other entries in the group of {@code key}. */
  public void deleteOthers(Key key) throws IOException {
    for (Path entry : visible(group(key).directory())) {
      if (!entry.endsWith(key.name())) {
        // Without its manifest, a partly deleted entry is not used.
        Files.deleteIfExists(entry.resolve(MANIFEST));
        BundleCache.delete(entry);
      }
    }
  }

  /** All entries, sorted by name. */
  public List<AddonFiles> list() {
    return visible(directory).stream()
        .flatMap(group -> visible(group).stream())
        .filter(entry -> Files.isRegularFile(entry.resolve(MANIFEST)))
        .map(AddonCache::open)
        .sorted(Comparator.comparing(AddonFiles::name).thenComparing(AddonFiles::directory))
        .toList();
  }

  private CacheDirectory group(Key key) {
    return new CacheDirectory(directory.resolve(key.group()), MANIFEST);
  }

  private static List<Path> visible(Path directory) {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.filter(path -> !path.getFileName().toString().startsWith(".")).toList();
    } catch (IOException | UncheckedIOException e) {
      throw unreadable(directory, e);
    }
  }

  private static AddonFiles open(Path entry) {
    try {
      return ManifestJson.read(Files.readAllBytes(entry.resolve(MANIFEST)), entry);
    } catch (IOException e) {
      throw unreadable(entry, e);
    }
  }

  private static BundleException unreadable(Path directory, Exception cause) {
    return new BundleException(
        BundleError.BUNDLE_UNREADABLE,
        directory.toString(),
        "cannot read the cached files of add-ons: " + FileErrors.reason(cause),
        "Check the permissions of the directory.",
        cause);
  }
}
