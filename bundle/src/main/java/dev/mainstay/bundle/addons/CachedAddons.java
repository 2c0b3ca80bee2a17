package dev.mainstay.bundle.addons;

import dev.mainstay.bundle.AddonCache;
import dev.mainstay.bundle.AddonFiles;
import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.ArtifactLock;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Kind;
import dev.mainstay.bundle.Source;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.bundle.download.Checksum;
import dev.mainstay.bundle.download.Downloads;
import dev.mainstay.bundle.download.Network;
import dev.mainstay.bundle.image.ImageName;
import dev.mainstay.model.AddonSource;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.UpstreamSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Mutable and thread-safe: provides the files of add-ons from the cache, and adds missing ones to
 * it.
 */
public final class CachedAddons implements AddonSupply {
  private final AddonStore store;
  private final Optional<BundleCache> untrustedCache;
  private final Upstream upstream;
  private final Map<String, String> environment;
  private final Packs packs;

  /**
   * Does not access the cache or the network yet.
   *
   * @param environment of the process, for passwords, proxies, CAs and Go
   */
  public CachedAddons(
      BundleCache cache,
      UpstreamSpec upstream,
      Map<String, String> environment,
      ArtifactLock lock,
      AddonListener listener) {
    this(
        new AddonStore(cache, lock, listener, () -> Network.of(environment)),
        new Upstream(upstream, environment),
        environment);
  }

  CachedAddons(AddonStore store, Upstream upstream, Map<String, String> environment) {
    this(store, upstream, environment, Optional.empty());
  }

  private CachedAddons(
      AddonStore store,
      Upstream upstream,
      Map<String, String> environment,
      Optional<BundleCache> untrustedCache) {
    this.untrustedCache = untrustedCache;
    this.store = store;
    this.upstream = upstream;
    this.environment = Map.copyOf(environment);
    this.packs = new Packs(store, upstream, this.environment);
  }

  /** Uses the user's cache and upstream's own servers, without a lock file. */
  public static CachedAddons ofUser(Map<String, String> environment) {
    return new CachedAddons(
        BundleCache.ofUser(environment),
        UpstreamSpec.DEFAULT,
        environment,
        ArtifactLock.none(),
        AddonListener.NONE);
  }

  /**
   * The same for a cluster file that the owner of this machine does not trust. Its own charts,
   * manifests and images are kept in {@code cache}, where no other cluster can use them.
   */
  public CachedAddons untrusted(BundleCache cache) {
    return new CachedAddons(store, upstream, environment, Optional.of(cache));
  }

  @Override
  public boolean trustsCharts() {
    return untrustedCache.isEmpty();
  }

  @Override
  public void note(Message message) {
    store.listener().note(message);
  }

  private AddonStore usersStore() {
    return untrustedCache.map(store::in).orElse(store);
  }

  private UserImages usersImages() {
    return new UserImages(usersStore(), upstream, untrustedCache.isPresent());
  }

  @Override
  public synchronized Path helm() {
    return packs.helm(platform());
  }

  private static String platform() {
    return Packs.platform(System.getProperty("os.name", ""), System.getProperty("os.arch", ""));
  }

  @Override
  public synchronized Path chart(String key, AddonSource.RemoteChart chart) {
    String url = HelmPull.url(chart);
    AddonFiles files =
        usersStore()
            .get(
                new AddonCache.Key(
                    "chart-" + AddonCache.Key.digest(url), AddonCache.Key.digest(chart.version())),
                "chart " + url + " " + chart.version(),
                Source.FETCH,
                draft ->
                    draft.addFile(
                        new HelmPull(helm(), environment, key, chart).into(draft.scratch()),
                        AddonDraft.CHART,
                        url,
                        chart.version(),
                        AddonDraft.ANY,
                        url));
    return files.path(files.artifacts().getFirst());
  }

  @Override
  public synchronized Path manifests(String key, AddonSource.RemoteManifests manifests) {
    // The query of a URL may contain a token.
    String url = manifests.url().toString().replaceFirst("[?#].*", "");
    AddonFiles files =
        usersStore()
            .download(
                new AddonCache.Key("manifests", manifests.sha256()),
                "manifests " + url,
                upstream,
                (draft, downloads) ->
                    draft.addFile(
                        download(key, manifests, url, draft, downloads),
                        "manifests.yaml",
                        "manifests",
                        manifests.sha256(),
                        AddonDraft.ANY,
                        url));
    return files.path(files.artifacts().getFirst());
  }

  private static Path download(
      String key,
      AddonSource.RemoteManifests manifests,
      String url,
      AddonDraft draft,
      Downloads downloads)
      throws IOException, InterruptedException {
    try {
      return draft
          .parts()
          .run(
              url,
              part ->
                  downloads.file(manifests.url(), Checksum.sha256(manifests.sha256()), url, part));
    } catch (BundleException e) {
      if (e.code() == BundleError.DOWNLOAD_CHECKSUM_MISMATCH) {
        throw new BundleException(
            e.code(),
            key,
            e.what().replace("the published checksum is", "the cluster file specifies"),
            "Nothing was installed. If you trust the new content, update the add-on's `sha256`.");
      }
      throw new BundleException(
          e.code(),
          key,
          e.what(),
          e.code() == BundleError.DOWNLOAD_TLS_FAILED
              ? e.remedy()
              : "Check the URL, the network and your proxy settings (HTTPS_PROXY).");
    }
  }

  @Override
  public synchronized Bundle extend(Bundle bundle, ClusterSpec spec, Set<Pack> additional) {
    List<Architecture> architectures = bundle.architectures();
    boolean mayBuild = bundle.manifest().source() == Source.BUILD;
    // These come first, so that a wrong name is reported before a long download or build.
    List<UserImages.Listed> listed = usersImages().of(spec.addons(), architectures);
    Map<Artifact, Path> artifacts = new LinkedHashMap<>();
    Set<Pack> needed = new TreeSet<>(Pack.usedBy(spec));
    needed.addAll(additional);
    for (Pack pack : needed) {
      for (AddonFiles files : packs.get(pack, architectures, mayBuild)) {
        files.artifacts().stream()
            .filter(artifact -> artifact.kind() != Kind.FILE)
            // A host can have only one image of each name, and the user's choice takes precedence.
            .filter(artifact -> listed.stream().noneMatch(image -> image.hasName(artifact)))
            .forEach(artifact -> artifacts.put(artifact, files.directory()));
      }
    }
    for (UserImages.Listed image : listed) {
      if (bundle.on(image.artifact().arch()).artifacts().stream().anyMatch(image::hasName)) {
        throw new BundleException(
            BundleError.IMAGE_NAME_CONFLICT,
            image.key(),
            image.artifact().reference() + " is the name of an image in the Kubernetes bundle",
            "Remove the image from the list, or give it another tag. Mainstay delivers the bundle's"
                + " images itself.");
      }
      artifacts.put(image.artifact(), image.directory());
    }
    return bundle.withAddons(artifacts);
  }

  /** A pack with only a chart adds nothing to a bundle. */
  @Override
  public synchronized Set<Path> entries(Bundle extended, ClusterSpec spec) {
    Set<Path> all = extended.directories();
    boolean mayBuild = extended.manifest().source() == Source.BUILD;
    for (Pack pack : Pack.usedBy(spec)) {
      packs
          .get(pack, extended.architectures(), mayBuild)
          .forEach(files -> all.add(files.directory()));
    }
    return all;
  }

  /** {@code bundle} together with {@link Pack#DEFAULT}, for an unknown cluster. */
  public synchronized Bundle extendForFailover(Bundle bundle) {
    Map<Artifact, Path> artifacts = new LinkedHashMap<>();
    boolean mayBuild = bundle.manifest().source() == Source.BUILD;
    for (Pack pack : Pack.DEFAULT) {
      for (AddonFiles files : packs.get(pack, bundle.architectures(), mayBuild)) {
        files.artifacts().forEach(artifact -> artifacts.put(artifact, files.directory()));
      }
    }
    return bundle.withAddons(artifacts);
  }

  @Override
  public synchronized Path rsync(Architecture architecture) {
    AddonFiles files = packs.get(Pack.RSYNC, architecture);
    return files.path(files.artifacts().getFirst());
  }

  /** Only Linux can run the restic of the hosts. Other systems need their own on the PATH. */
  @Override
  public synchronized List<String> restic(Path directory) throws IOException, InterruptedException {
    Optional<Architecture> architecture = Packs.likeHosts(platform());
    if (architecture.isEmpty()) {
      return AddonSupply.super.restic(directory);
    }
    AddonFiles files = packs.get(Pack.RESTIC, architecture.get());
    Optional<Problem> damage = files.verify().stream().findFirst();
    if (damage.isPresent()) {
      throw new IOException(damage.get().toString());
    }
    return Pack.RESTIC
        .debian()
        .orElseThrow()
        .unpack(files.path(files.artifacts().getFirst()), architecture.get(), directory);
  }

  @Override
  public synchronized PackContents contents(Pack pack, Architecture architecture) {
    AddonFiles files = packs.get(pack, architecture);
    Map<String, String> images = new HashMap<>();
    Map<String, Path> paths = new HashMap<>();
    for (Artifact artifact : files.artifacts()) {
      paths.put(artifact.file(), files.path(artifact));
      if (artifact.kind() == Kind.IMAGE) {
        images.put(
            ImageName.tagged(artifact.name(), artifact.version()).shortName(),
            artifact.reference());
      }
    }
    return new PackContents(
        images,
        Optional.ofNullable(paths.get(AddonDraft.CRDS)),
        Optional.ofNullable(paths.get(AddonDraft.CHART)));
  }

  /**
   * Caches everything that the add-ons of {@code spec} need for hosts of {@code architecture}, so
   * that later runs work without network access.
   *
   * @param source whether the packs are fetched or built
   */
  public synchronized void prepare(ClusterSpec spec, Architecture architecture, Source source) {
    Set<Pack> used = Pack.usedBy(spec);
    used.forEach(pack -> prepare(pack, architecture, source));
    if (used.contains(Pack.LOCAL_STORAGE)) {
      prepare(Pack.RSYNC, architecture, source);
    }
    if (used.contains(Pack.HELM)) {
      Packs.likeHosts(platform()).ifPresent(here -> prepare(Pack.HELM, here, source));
      helm();
    }
    for (AddonSpec addon : spec.addons()) {
      for (AddonSource part : addon.source().parts()) {
        switch (part) {
          case AddonSource.RemoteChart chart -> chart(addon.key(), chart);
          case AddonSource.RemoteManifests manifests -> manifests(addon.key(), manifests);
          case AddonSource.BuiltIn _,
              AddonSource.LocalChart _,
              AddonSource.LocalManifests _,
              AddonSource.ManifestList _,
              AddonSource.None _ -> {}
        }
      }
    }
    usersImages().of(spec.addons(), List.of(architecture));
  }

  /** Caches one pack from {@code source}. */
  public synchronized void prepare(Pack pack, Architecture architecture, Source source) {
    packs.get(pack, List.of(architecture), source);
  }
}
