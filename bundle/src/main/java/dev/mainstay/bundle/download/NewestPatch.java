package dev.mainstay.bundle.download;

import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.model.KubernetesVersion;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Finds the newest patch release of a minor version of Kubernetes that has a minimum age.
 *
 * <p>A release is as old as the earliest evidence of it: the date of upstream's marker, the first
 * time that this machine saw it there, or its bundle in the cache. An air gap has only the bundle,
 * and some mirrors send no date. So the age can be too low, but not too high.
 */
public record NewestPatch(Network network, Upstream upstream, BundleCache cache) {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** Patch releases are monthly. One that follows sooner usually fixes a regression. */
  private static final Duration QUICK_FIX = Duration.ofDays(7);

  /** A release, and a time at which it existed. */
  private record Release(KubernetesVersion version, Instant since) {}

  /**
   * A release up to the one that upstream marks as stable or, if that is unknown, one in the cache.
   * It has the minor version of {@code current}, and is never older.
   */
  public KubernetesVersion of(KubernetesVersion current, Duration minimumAge, Instant now)
      throws InterruptedException {
    NavigableMap<KubernetesVersion, Instant> known = new TreeMap<>(cache.cachedSince());
    Optional<Release> stable = published(current, now);
    if (stable.isPresent()) {
      if (!isNewerPatch(stable.get().version(), current)) {
        return current;
      }
      remember(stable.get());
      Stream.concat(stable.stream(), remembered().stream())
          .forEach(release ->
              known.merge(
                  release.version(),
                  release.since(),
                  BinaryOperator.minBy(Comparator.<Instant>naturalOrder())));
      known.tailMap(stable.get().version(), false).clear();
    }
    known.keySet().removeIf(version -> !isNewerPatch(version, current));
    return known.entrySet().stream()
        .filter(release -> minimumAge.isZero() || !release.getValue().plus(minimumAge).isAfter(now))
        .filter(release ->
            known.tailMap(release.getKey(), false).values().stream()
                .noneMatch(release.getValue().plus(QUICK_FIX)::isAfter))
        .map(Map.Entry::getKey)
        .max(Comparator.naturalOrder())
        .orElse(current);
  }

  private static boolean isNewerPatch(KubernetesVersion version, KubernetesVersion current) {
    return version.major() == current.major()
        && version.minor() == current.minor()
        && version.patch() > current.patch();
  }

  /** Has an empty file for each release, whose modification time is the release's. */
  private Path sightings() {
    return cache.directory().resolve("releases");
  }

  private void remember(Release release) {
    try {
      Path file = Files.createDirectories(sightings()).resolve(release.version().tag());
      Files.setLastModifiedTime(Files.createFile(file), FileTime.from(release.since()));
    } catch (IOException knownOrReadOnly) {
      // The first sighting stays. A read-only cache could not take the release's bundle either.
    }
  }

  private List<Release> remembered() {
    try (Stream<Path> files = Files.list(sightings())) {
      return files
          .flatMap(file ->
              KubernetesVersion.parse(file.getFileName().toString())
                  .map(version ->
                      new Release(version, Instant.ofEpochMilli(file.toFile().lastModified())))
                  .stream())
          .toList();
    } catch (IOException none) {
      return List.of();
    }
  }

  private static Optional<Instant> lastModified(HttpHeaders headers) {
    try {
      return headers
          .firstValue("Last-Modified")
          .map(date -> DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from));
    } catch (DateTimeParseException malformed) {
      return Optional.empty();
    }
  }

  private Optional<Release> published(KubernetesVersion current, Instant now)
      throws InterruptedException {
    // Binaries are served both with and without /release, so a mirror's URL may include it.
    String base = upstream.kubernetes().toString().replaceFirst("/release$", "");
    URI marker =
        URI.create("%s/release/stable-%s.%s.txt".formatted(base, current.major(), current.minor()));
    Network brief =
        new Network(
            network.tls(),
            network.proxies(),
            TIMEOUT,
            TIMEOUT,
            TIMEOUT,
            Duration.ZERO,
            Duration.ZERO);
    try (Downloads downloads = new Downloads(brief, upstream, cache.directory(), _ -> {})) {
      Map.Entry<byte[], HttpHeaders> response =
          downloads.read(marker, Map.of(), "the newest version");
      Instant since = lastModified(response.getValue()).filter(now::isAfter).orElse(now);
      return KubernetesVersion.parse(new String(response.getKey(), StandardCharsets.UTF_8).strip())
          .map(version -> new Release(version, since));
    } catch (BundleException | IOException unavailable) {
      return Optional.empty();
    }
  }
}
