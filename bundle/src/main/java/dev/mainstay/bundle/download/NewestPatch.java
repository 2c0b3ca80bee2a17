package dev.mainstay.bundle.download;

import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.model.KubernetesVersion;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the newest patch release of a minor version of Kubernetes. */
public record NewestPatch(Network network, Upstream upstream, BundleCache cache) {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /**
   * The release that upstream marks as stable or, if that is unknown, the newest one in the cache.
   * It has the minor version of {@code current}, and is never older.
   */
  public KubernetesVersion of(KubernetesVersion current) throws InterruptedException {
    return published(current).map(List::of).orElseGet(cache::versions).stream()
        .filter(version ->
            version.major() == current.major()
                && version.minor() == current.minor()
                && version.patch() > current.patch())
        .max(Comparator.naturalOrder())
        .orElse(current);
  }

  private Optional<KubernetesVersion> published(KubernetesVersion current)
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
      return KubernetesVersion.parse(
          new String(
                  downloads.bytes(marker, Map.of(), "the newest version"), StandardCharsets.UTF_8)
              .strip());
    } catch (BundleException | IOException unavailable) {
      return Optional.empty();
    }
  }
}
