package dev.mainstay.cluster.changes;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.addons.AddonSupply;
import dev.mainstay.bundle.addons.CachedAddons;
import dev.mainstay.cluster.Features;
import dev.mainstay.cluster.etcd.ClusterBackup;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.nodes.join.Rebuild;
import dev.mainstay.cluster.nodes.upgrade.UpgradePath;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.pipeline.ControlMachine;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.SshSpec;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Inspects the hosts and plans the changes that make them match the cluster file. */
public final class PlanChanges {
  /** The paths of all phases that a plan may have. */
  public static final Set<String> PHASES =
      Features.tasks().stream()
          .flatMap(task -> task.paths().stream())
          .collect(Collectors.toUnmodifiableSet());

  /** Provides bundles. This can be slow, so a bundle is requested only when it is needed. */
  @FunctionalInterface
  public interface BundleSource {
    /** The bundle of {@code version} for hosts of {@code architecture}. */
    Bundle get(KubernetesVersion version, Architecture architecture) throws InterruptedException;

    /** The files that a master needs to run Mainstay itself. */
    default Optional<ControlMachine> controlMachine() {
      return Optional.empty();
    }

    /** The files of add-ons. By default they come from the user's cache, or else from upstream. */
    default AddonSupply addons() {
      return CachedAddons.ofUser(System.getenv());
    }

    /**
     * The newest available patch release of the minor version of {@code current} that has the
     * {@code minimumAge}; never older than {@code current}.
     */
    default KubernetesVersion newestPatch(
        KubernetesVersion current, Duration minimumAge, Instant now) throws InterruptedException {
      return current;
    }

    /** One for each architecture that {@code hosts} have. */
    default Bundle forAll(KubernetesVersion version, Collection<HostFacts> hosts)
        throws InterruptedException {
      Set<Architecture> architectures = new TreeSet<>();
      hosts.forEach(host -> Architecture.of(host.architecture()).ifPresent(architectures::add));
      Optional<Bundle> all = Optional.empty();
      for (Architecture architecture : architectures) {
        Bundle one = get(version, architecture);
        all = Optional.of(all.map(others -> others.with(one)).orElse(one));
      }
      return all.isPresent() ? all.get() : get(version, Architecture.AMD64);
    }
  }

  // A busy cluster may look unhealthy for this long before a plan reports it.
  private static final Duration MOMENT = Duration.ofSeconds(5);
  private static final Duration API_RESTART = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final Hosts hosts;
  private final ObserveCluster observer;
  private final Duration timeout;

  /**
   * Prepares the use case.
   *
   * @param freshId makes the id of a new cluster
   * @param logins how nodes were logged into that the file may have no more
   */
  public PlanChanges(
      Hosts hosts, Clock clock, Supplier<String> freshId, Map<NodeName, SshSpec> logins) {

    this(hosts, new Observe(hosts, clock), freshId, logins, API_RESTART);
  }

  /** {@code timeout} is the longest wait for a cluster to settle. */
  public PlanChanges(
      Hosts hosts,
      Observe observe,
      Supplier<String> freshId,
      Map<NodeName, SshSpec> logins,
      Duration timeout) {
    this.hosts = hosts;
    this.observer =
        new ObserveCluster(hosts, Features.snapshot(observe), freshId, Map.copyOf(logins));
    this.timeout = timeout;
  }

  /**
   * Plans the changes. A cluster that is only unhealthy gets a few seconds to recover.
   *
   * @param source called only after the checks that need no bundle
   * @throws Failure.Unreachable if a host answers with another key than the pinned one; if any host
   *     cannot be reached while there is no cluster yet; if no master can be reached
   * @throws Failure.PreflightFailed if a host cannot carry its node
   * @throws Failure.Refused if the difference must not, or cannot yet, be planned
   */
  public Changes plan(ClusterSpec spec, BundleSource source, ApplyContext context)
      throws InterruptedException {
    Pipeline pipeline = new Pipeline(hosts, observer, spec, source, context);
    Changes changes =
        repeatWhile(
            Changes::dependsOnUnknownApi,
            pipeline.run(),
            pipeline::run,
            Wait.upTo(timeout).every(PAUSE));
    changes = patiently(changes, pipeline::run, Collections.min(List.of(MOMENT, timeout)), PAUSE);
    return changes.dependsOnUnknownApi() ? changes.withoutApi() : changes;
  }

  /** Throws {@link Failure.Refused} if no hosts could rebuild {@code file} from {@code backup}. */
  public static void refuseUnfitBackup(ClusterSpec file, ClusterBackup backup) {
    Rebuild.refuseOtherSettings(ObserveCluster.readingSecretsOf(backup, file), backup);
    UpgradePath.refuseOtherMinor(file, backup.manifests().getOrDefault("kube-apiserver", ""));
  }

  /** Inspects the hosts and the cluster again. */
  interface Look {
    Changes again() throws InterruptedException;
  }

  /** Repeats {@code look} while its plan only waits for the cluster, for at most {@code moment}. */
  static Changes patiently(Changes first, Look look, Duration moment, Duration pause)
      throws InterruptedException {
    return repeatWhile(Changes::onlyWaits, first, look, Wait.upTo(moment).every(pause));
  }

  /** The first plan for which {@code isPremature} is false, or else the last one. */
  private static Changes repeatWhile(
      Predicate<Changes> isPremature, Changes first, Look look, Wait wait)
      throws InterruptedException {
    List<Changes> plans = new ArrayList<>();
    wait.untilTrue(() -> {
      plans.add(plans.isEmpty() ? first : look.again());
      return !isPremature.test(plans.getLast());
    });
    return plans.getLast();
  }
}
