package dev.mainstay.bundle.addons;

import dev.mainstay.bundle.AddonCache;
import dev.mainstay.bundle.AddonFiles;
import dev.mainstay.bundle.ArtifactLock;
import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.BundleProgress;
import dev.mainstay.bundle.Parts;
import dev.mainstay.bundle.Source;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.bundle.download.Downloads;
import dev.mainstay.bundle.download.Network;
import dev.mainstay.bundle.make.Making;
import java.io.IOException;
import java.util.function.Supplier;

/** Gets an entry from the cache or creates it, with progress reports and the lock file. */
record AddonStore(
    BundleCache bundles, ArtifactLock lock, AddonListener listener, Supplier<Network> network) {
  /** Adds the files of an entry to {@code draft}. */
  interface Recipe {
    void fill(AddonDraft draft) throws IOException, InterruptedException;
  }

  /** A recipe that downloads. */
  interface Download {
    void fill(AddonDraft draft, Downloads downloads) throws IOException, InterruptedException;
  }

  AddonStore in(BundleCache other) {
    return new AddonStore(other, lock, listener, network);
  }

  /** The same without progress reports, for entries that take no noticeable time. */
  AddonStore silent() {
    return new AddonStore(bundles, lock, AddonListener.NONE, network);
  }

  AddonCache cache() {
    return new AddonCache(bundles);
  }

  /**
   * The entry {@code key}, which {@code recipe} creates if it is missing.
   *
   * @param name describes the entry to a user
   * @param source only downloaded files are compared with the lock file
   */
  AddonFiles get(AddonCache.Key key, String name, Source source, Recipe recipe) {
    AddonFiles files = cache().find(key).orElseGet(() -> create(key, name, source, recipe));
    lock.verify(files);
    listener.locked(lock);
    return files;
  }

  AddonFiles download(AddonCache.Key key, String name, Upstream upstream, Download download) {
    return get(key, name, Source.FETCH, draft -> download(draft, upstream, download));
  }

  void download(AddonDraft draft, Upstream upstream, Download download)
      throws IOException, InterruptedException {
    try (Downloads downloads =
        new Downloads(network.get(), upstream, draft.downloads(), draft.parts()::note)) {
      download.fill(draft, downloads);
    }
  }

  private AddonFiles create(AddonCache.Key key, String name, Source source, Recipe recipe) {
    BundleProgress progress = listener.starting(name);
    return Making.guarded(
        name,
        bundles,
        () ->
            cache()
                .findOrMake(
                    key,
                    name,
                    source,
                    Making.waiting(progress),
                    directory -> {
                      AddonDraft draft =
                          new AddonDraft(
                              directory,
                              source == Source.FETCH ? lock : ArtifactLock.none(),
                              new Parts(progress));
                      recipe.fill(draft);
                      return draft.finish();
                    }));
  }
}
