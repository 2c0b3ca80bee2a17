package dev.mainstay.cli;

import dev.mainstay.bundle.ArtifactLock;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.BundleProgress;
import dev.mainstay.bundle.Pins;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.bundle.make.BundleBuild;
import dev.mainstay.bundle.make.BundleFetch;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Problem;
import dev.mainstay.model.UpstreamSpec;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Gets the bundle that a command needs: from the cache, else upstream, else built from source. */
final class BundleSupply {
  private final Session session;
  private final BundleCache cache;
  private final UpstreamSpec upstream;
  private final Optional<Path> clusterFile;
  private final Way fetch;
  private final Way build;

  /** One way to a bundle that the cache does not have. */
  interface Way {
    Bundle run(Pins pins, Architecture architecture, ArtifactLock lock, BundleProgress progress);
  }

  /** Without a cluster file: no mirrors, no overridden versions and no lock file. */
  BundleSupply(Session session) {
    this(session, UpstreamSpec.DEFAULT, Optional.empty());
  }

  /**
   * With the {@code upstream} key and the lock file of the cluster file that {@code spec} is of.
   */
  static BundleSupply of(Session session, GlobalOptions options, ClusterSpec spec) {
    return new BundleSupply(
        session, spec.delivery().upstream(), Optional.of(options.clusterFile(session)));
  }

  private BundleSupply(Session session, UpstreamSpec upstream, Optional<Path> clusterFile) {
    Map<String, String> environment = session.environment();
    this.session = session;
    this.cache = BundleCache.ofUser(environment);
    this.upstream = upstream;
    this.clusterFile = clusterFile;
    this.fetch =
        (pins, architecture, lock, progress) ->
            new BundleFetch(cache, new Upstream(upstream, environment), environment)
                .run(pins, architecture, lock, progress);
    this.build =
        (pins, architecture, _, progress) ->
            new BundleBuild(cache, environment).run(pins, architecture, progress);
  }

  BundleSupply(Session session, Way fetch, Way build) {
    this.session = session;
    this.cache = BundleCache.ofUser(session.environment());
    this.upstream = UpstreamSpec.DEFAULT;
    this.clusterFile = Optional.empty();
    this.fetch = fetch;
    this.build = build;
  }

  BundleCache cache() {
    return cache;
  }

  /**
   * The bundle of {@code version} for hosts of {@code architecture}, fetched now if the cache has
   * none.
   *
   * @throws Failure.Failed if it cannot be had
   */
  Bundle forApply(KubernetesVersion version, Architecture architecture)
      throws InterruptedException {
    Optional<Bundle> cached = cached(version, architecture);
    try {
      return cached.isPresent() ? cached.get() : fetch(version, architecture);
    } catch (BundleException.Unreachable unreachable) {
      throw new BundleException.Unreachable(
          unreachable.where(),
          unreachable.what(),
          unreachable.advice()
              + ". Or build it from source: mainstay bundle build --kubernetes "
              + version
              + (architecture == Architecture.here() ? "" : " --arch " + architecture));
    }
  }

  /**
   * That for hosts on this machine. As {@link #forApply}, but built from source where upstream
   * cannot be reached. A fetch that fails for another reason, such as a full disk or a wrong
   * checksum, is no reason for a build of 10 GB.
   */
  Bundle forPlayground(KubernetesVersion version) throws InterruptedException {
    Architecture architecture = Architecture.here();
    Optional<Bundle> cached = cached(version, architecture);
    if (cached.isPresent()) {
      return cached.get();
    }
    try {
      return fetch(version, architecture);
    } catch (BundleException.Unreachable unreachable) {
      PrintStream err = session.terminal().err();
      err.println(unreachable.getMessage());
      err.println(
          "upstream's releases cannot be had here; building the bundle from source, which takes"
              + " about fifteen minutes the first time");
      return build(version, architecture);
    }
  }

  Bundle fetch(KubernetesVersion version, Architecture architecture) throws InterruptedException {
    return make(fetch, version, architecture);
  }

  Bundle build(KubernetesVersion version, Architecture architecture) throws InterruptedException {
    return make(build, version, architecture);
  }

  private Optional<Bundle> cached(KubernetesVersion version, Architecture architecture) {
    return cache
        .find(version, architecture, upstream.versions())
        .map(bundle -> recorded(bundle, lock()));
  }

  private Bundle make(Way way, KubernetesVersion version, Architecture architecture) {
    Pins pins = Pins.of(version).overriding(upstream.versions());
    ArtifactLock lock = lock();
    return recorded(
        way.run(pins, architecture, lock, new BundleTalk(session.terminal(), session.clock())),
        lock);
  }

  private ArtifactLock lock() {
    return clusterFile.map(ArtifactLock::beside).orElseGet(ArtifactLock::none);
  }

  /** A read-only directory, as in some CI jobs, is no reason to refuse a repair. */
  private Bundle recorded(Bundle bundle, ArtifactLock lock) {
    lock.verify(bundle);
    try {
      lock.save();
    } catch (IOException unwritable) {
      session
          .terminal()
          .err()
          .println(
              Problem.warning(
                  "bundle",
                  "cannot write the lock file beside the cluster file: " + unwritable,
                  "run mainstay bundle fetch in a writable directory and commit the lock file"));
    }
    return bundle;
  }
}
