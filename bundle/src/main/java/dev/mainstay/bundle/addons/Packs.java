package dev.mainstay.bundle.addons;

import dev.mainstay.bundle.AddonCache;
import dev.mainstay.bundle.AddonFiles;
import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Source;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.model.Architecture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Mutable: decides whether a pack is fetched or built. A fetched pack always takes precedence, so
 * every caller gets the same image references. All architectures use the same source, because one
 * chart names the images for all of them.
 */
final class Packs {
  private final AddonStore store;
  private final Upstream upstream;
  private final Map<String, String> environment;

  /** Avoids waiting for the same retries once for each pack. */
  private boolean isUpstreamUnreachable;

  Packs(AddonStore store, Upstream upstream, Map<String, String> environment) {
    this.store = store;
    this.upstream = upstream;
    this.environment = environment;
  }

  /**
   * {@code pack} for each of {@code architectures}.
   *
   * @param mayBuild whether a pack that is built from source is acceptable
   */
  List<AddonFiles> get(Pack pack, List<Architecture> architectures, boolean mayBuild) {
    if (!mayBuild || Pack.FAILOVER.contains(pack) || isCached(pack, architectures, Source.FETCH)) {
      return get(pack, architectures, Source.FETCH);
    }
    if (!isUpstreamUnreachable && !isCached(pack, architectures, Source.BUILD)) {
      try {
        return get(pack, architectures, Source.FETCH);
      } catch (BundleException.Unreachable unreachable) {
        if (isCached(pack, architectures, Source.FETCH)) {
          throw unreachable;
        }
        isUpstreamUnreachable = true;
        store.listener().note(unreachable.fallback("the add-ons"));
      }
    }
    return get(pack, architectures, Source.BUILD);
  }

  /** The pack that {@link #get} has provided before, or else a new one. */
  AddonFiles get(Pack pack, Architecture architecture) {
    List<Architecture> one = List.of(architecture);
    boolean mayBuild = isCached(pack, one, Source.BUILD) || store.bundles().hasBuiltBundle();
    return get(pack, one, mayBuild).getFirst();
  }

  List<AddonFiles> get(Pack pack, List<Architecture> architectures, Source source) {
    return architectures.stream().map(architecture -> get(pack, architecture, source)).toList();
  }

  private AddonFiles get(Pack pack, Architecture architecture, Source source) {
    if (Pack.FAILOVER.contains(pack)) {
      ControllerPacks controller =
          new ControllerPacks(
              store, upstream, environment, Objects.requireNonNull(Packs.class.getClassLoader()));
      return pack == Pack.JAVA_RUNTIME
          ? controller.runtime(architecture)
          : controller.program(architecture);
    }
    AddonCache.Key key = key(pack, architecture, source);
    String name = pack.word() + " for " + architecture;
    return switch (source) {
      case BUILD ->
          store.get(
              key, name, source, draft -> PackBuild.run(pack, architecture, environment, draft));
      case FETCH ->
          store.download(
              key,
              name,
              upstream,
              (draft, downloads) ->
                  new PackFetch(upstream, downloads, draft).fetch(pack, architecture, environment));
    };
  }

  /**
   * A Helm binary for the control machine.
   *
   * @param platform as in the names of Helm's releases, such as {@code darwin-arm64}
   */
  Path helm(String platform) {
    Optional<Architecture> likeHosts = likeHosts(platform);
    AddonFiles files =
        likeHosts.isPresent()
            ? get(Pack.HELM, likeHosts.get())
            : store.download(
                new AddonCache.Key(
                    Pack.HELM.word(), platform + "-" + PackFetch.fingerprint(Pack.HELM)),
                "helm for " + platform,
                upstream,
                (draft, downloads) -> new PackFetch(upstream, downloads, draft).helm(platform));
    Path helm = files.path(files.artifacts().getFirst());
    // A cache that was copied through another file system may have lost its file modes.
    if (!Files.isExecutable(helm) && !helm.toFile().setExecutable(true, false)) {
      throw new BundleException(
          BundleError.BUNDLE_UNREADABLE,
          helm.toString(),
          "the cached Helm binary is missing or cannot be made executable",
          "Delete " + files.directory() + ", or set XDG_CACHE_HOME to move the cache.");
    }
    return helm;
  }

  /** The architecture of the hosts whose binaries also run on {@code platform}. */
  static Optional<Architecture> likeHosts(String platform) {
    return Architecture.of(platform.replaceFirst("^linux-", ""));
  }

  /** The platform of the control machine, from Java's {@code os.name} and {@code os.arch}. */
  static String platform(String osName, String osArch) {
    String os = osName.toLowerCase(Locale.ROOT);
    return (os.startsWith("mac") ? "darwin" : os.startsWith("windows") ? "windows" : os)
        + "-"
        + Architecture.of(osArch).map(Architecture::word).orElse(osArch);
  }

  private boolean isCached(Pack pack, List<Architecture> architectures, Source source) {
    return architectures.stream()
        .anyMatch(architecture -> store.cache().find(key(pack, architecture, source)).isPresent());
  }

  private static AddonCache.Key key(Pack pack, Architecture architecture, Source source) {
    String fingerprint =
        source == Source.BUILD ? PackBuild.fingerprint(pack) : PackFetch.fingerprint(pack);
    return new AddonCache.Key(pack.word(), architecture + "-" + source.word() + "-" + fingerprint);
  }
}
