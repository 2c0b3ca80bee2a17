package dev.mainstay.operations;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.ArtifactLock;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.BundleProgress;
import dev.mainstay.bundle.Pins;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.bundle.addons.AddonListener;
import dev.mainstay.bundle.addons.AddonSupply;
import dev.mainstay.bundle.addons.CachedAddons;
import dev.mainstay.bundle.download.Network;
import dev.mainstay.bundle.download.NewestPatch;
import dev.mainstay.bundle.make.BundleBuild;
import dev.mainstay.bundle.make.BundleFetch;
import dev.mainstay.cluster.changes.PlanChanges;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.pipeline.ControlMachine;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.UpstreamSpec;
import dev.mainstay.model.storage.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Mutable: provides the bundle that an operation needs: from the cache, otherwise from upstream,
 * otherwise built from source.
 */
public final class BundleSupply {
  private final Listener listener;
  private final BundleCache cache;
  private final UpstreamSpec upstream;
  private final Optional<Path> clusterFile;
  private final Way fetch;
  private final Way build;
  private final AtomicBoolean hasWarned = new AtomicBoolean();
  private final Map<String, String> environment;

  /** Receives the progress of getting a bundle. */
  public interface Listener {
    /** A download or build starts now. Returns the receiver of its progress. */
    BundleProgress starting();

    /** Files of add-ons are downloaded or built now. Returns the receiver of their progress. */
    default BundleProgress startingAddon(String what) {
      return starting();
    }

    void note(Message message);
  }

  /** One way to get a bundle that is not in the cache. */
  interface Way {
    Bundle run(Pins pins, Architecture architecture, ArtifactLock lock, BundleProgress progress);
  }

  /** Without a cluster file: no mirrors, no overridden versions and no lock file. */
  public BundleSupply(Map<String, String> environment, Listener listener) {
    this(environment, listener, UpstreamSpec.DEFAULT, Optional.empty());
  }

  /** With the {@code upstream} key of {@code spec} and the lock file beside {@code clusterFile}. */
  public static BundleSupply of(
      Path clusterFile, ClusterSpec spec, Map<String, String> environment, Listener listener) {
    return new BundleSupply(
        environment, listener, spec.delivery().upstream(), Optional.of(clusterFile));
  }

  private BundleSupply(
      Map<String, String> environment,
      Listener listener,
      UpstreamSpec upstream,
      Optional<Path> clusterFile) {
    this.listener = listener;
    this.environment = Map.copyOf(environment);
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

  BundleSupply(BundleCache cache, Listener listener, Way fetch, Way build) {
    this.listener = listener;
    this.cache = cache;
    this.environment = Map.of();
    this.upstream = UpstreamSpec.DEFAULT;
    this.clusterFile = Optional.empty();
    this.fetch = fetch;
    this.build = build;
  }

  /** {@code file} with the defaults of a new cluster, because only the hosts know their own. */
  public static ClusterSpec asNewCluster(ClusterSpec file) {
    return EffectiveSpec.ofNewCluster(file);
  }

  public BundleCache cache() {
    return cache;
  }

  /** Provides the bundles of {@link #forApply} and the files of {@link #addons} to plans. */
  public PlanChanges.BundleSource forPlans() {
    return forPlans(this::addons, Optional::empty);
  }

  /** The same for the command line, which can also install itself on the masters. */
  public PlanChanges.BundleSource forPlans(Supplier<ControlMachine> machine) {
    return forPlans(this::addons, () -> Optional.of(machine.get()));
  }

  /** The same for an untrusted cluster file. See {@link CachedAddons#untrusted}. */
  public PlanChanges.BundleSource forUntrustedPlans(Path ownCache) {
    return forPlans(() -> addons().untrusted(new BundleCache(ownCache)), Optional::empty);
  }

  private PlanChanges.BundleSource forPlans(
      Supplier<AddonSupply> addons, Supplier<Optional<ControlMachine>> machine) {
    return new PlanChanges.BundleSource() {
      @Override
      public Optional<ControlMachine> controlMachine() {
        return machine.get();
      }

      @Override
      public Bundle get(KubernetesVersion version, Architecture architecture)
          throws InterruptedException {
        return forApply(version, architecture).withEnvironment(environment);
      }

      @Override
      public AddonSupply addons() {
        return addons.get();
      }

      @Override
      public KubernetesVersion newestPatch(
          KubernetesVersion current, Duration minimumAge, Instant now) throws InterruptedException {
        return new NewestPatch(Network.of(environment), new Upstream(upstream, environment), cache)
            .of(current, minimumAge, now);
      }
    };
  }

  /** The files of add-ons, with the same mirrors and lock file as the bundles. */
  public CachedAddons addons() {
    return new CachedAddons(
        cache,
        upstream,
        environment,
        lock(),
        new AddonListener() {
          @Override
          public BundleProgress starting(String what) {
            return listener.startingAddon(what);
          }

          @Override
          public void note(Message message) {
            listener.note(message);
          }

          @Override
          public void locked(ArtifactLock lock) {
            save(lock);
          }
        });
  }

  /**
   * The bundle of {@code version} for hosts of {@code architecture}, fetched now if the cache has
   * none.
   *
   * @throws Failure.Failed if it cannot be had
   */
  public Bundle forApply(KubernetesVersion version, Architecture architecture)
      throws InterruptedException {
    Optional<Bundle> cached = cached(version, architecture);
    try {
      return cached.isPresent() ? cached.get() : fetch(version, architecture);
    } catch (BundleException.Unreachable unreachable) {
      throw new BundleException.Unreachable(
          unreachable.code(),
          unreachable.where(),
          unreachable.what(),
          Message.of(
              "%s To build the bundle from source instead, run %s.",
              unreachable.remedy(),
              mainstay(
                  "bundle build --kubernetes "
                      + version
                      + (architecture == Architecture.here() ? "" : " --arch " + architecture))));
    }
  }

  /**
   * That for hosts on this machine. As {@link #forApply}, but built from source where upstream
   * cannot be reached. A fetch that fails for another reason, such as a full disk or a wrong
   * checksum, is no reason for a build of 10 GB.
   */
  public Bundle forPlayground(KubernetesVersion version) throws InterruptedException {
    Architecture architecture = Architecture.here();
    Optional<Bundle> cached = cached(version, architecture);
    if (cached.isPresent()) {
      return cached.get();
    }
    try {
      return fetch(version, architecture);
    } catch (BundleException.Unreachable unreachable) {
      listener.note(unreachable.fallback("the bundle"));
      return build(version, architecture);
    }
  }

  public Bundle fetch(KubernetesVersion version, Architecture architecture)
      throws InterruptedException {
    return make(fetch, version, architecture);
  }

  public Bundle build(KubernetesVersion version, Architecture architecture)
      throws InterruptedException {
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
    return recorded(way.run(pins, architecture, lock, listener.starting()), lock);
  }

  private ArtifactLock lock() {
    return clusterFile.map(ArtifactLock::beside).orElseGet(ArtifactLock::none);
  }

  private Bundle recorded(Bundle bundle, ArtifactLock lock) {
    lock.verify(bundle);
    save(lock);
    return bundle;
  }

  /** A read-only directory, as in some CI jobs, is no reason to refuse a repair. */
  private void save(ArtifactLock lock) {
    try {
      lock.save();
    } catch (IOException unwritable) {
      if (hasWarned.getAndSet(true)) {
        return;
      }
      listener.note(
          Problem.warning(
                  OperationError.LOCK_FILE_NOT_WRITABLE,
                  "bundle",
                  "cannot write the lock file beside the cluster file: "
                      + FileErrors.reason(unwritable),
                  Message.of(
                      "Copy the cluster file to a writable directory, run %s there, and commit the"
                          + " lock file.",
                      mainstay("bundle fetch")))
              .report());
    }
  }
}
