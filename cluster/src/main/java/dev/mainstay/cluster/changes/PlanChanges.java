package dev.mainstay.cluster.changes;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.BundleUpdates;
import dev.mainstay.bundle.addons.AddonSupply;
import dev.mainstay.bundle.addons.CachedAddons;
import dev.mainstay.bundle.addons.Pack;
import dev.mainstay.cluster.addons.NetworkManifests;
import dev.mainstay.cluster.adopt.PlanAdoption;
import dev.mainstay.cluster.certificates.FindServingRequests;
import dev.mainstay.cluster.certificates.HostCertificates;
import dev.mainstay.cluster.certificates.ObserveCertificates;
import dev.mainstay.cluster.certificates.PlanRenewal;
import dev.mainstay.cluster.charts.FindChartChanges;
import dev.mainstay.cluster.charts.PlanCharts;
import dev.mainstay.cluster.containerd.RegistryCredentials;
import dev.mainstay.cluster.etcd.ClusterBackup;
import dev.mainstay.cluster.etcd.Peers;
import dev.mainstay.cluster.etcd.Quorum;
import dev.mainstay.cluster.hosts.EncryptionState;
import dev.mainstay.cluster.hosts.HostFacts;
import dev.mainstay.cluster.nodes.FindRemovals;
import dev.mainstay.cluster.nodes.Rebuild;
import dev.mainstay.cluster.observe.CloudNodes;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.observe.MissingNetwork;
import dev.mainstay.cluster.observe.NodeFaults;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.policies.PolicyHealth;
import dev.mainstay.cluster.provision.CheckAddressPool;
import dev.mainstay.cluster.provision.CheckDirectRoutes;
import dev.mainstay.cluster.provision.CheckMtu;
import dev.mainstay.cluster.provision.CheckPorts;
import dev.mainstay.cluster.provision.PlanMissingImages;
import dev.mainstay.cluster.provision.Preflight;
import dev.mainstay.cluster.secrets.EncryptionGuard;
import dev.mainstay.cluster.secrets.PlanEncryption;
import dev.mainstay.cluster.secrets.StoredSecrets;
import dev.mainstay.cluster.stored.ClusterDescription;
import dev.mainstay.cluster.stored.StoredFormat;
import dev.mainstay.cluster.upgrade.FindRemovedApis;
import dev.mainstay.cluster.upgrade.Reboots;
import dev.mainstay.cluster.upgrade.UpgradePath;
import dev.mainstay.cluster.virtualip.CheckVirtualIp;
import dev.mainstay.cluster.virtualip.PlanVirtualIp;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.ProblemSummary;
import dev.mainstay.model.SshSpec;
import dev.mainstay.model.components.EncryptionFile;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Inspects the hosts and plans the changes that make them match the cluster file. */
public final class PlanChanges {
  /** The paths of all phases that a plan may have. */
  public static final Set<String> PHASES =
      Stream.concat(PlanOrder.paths().stream(), PlanAdoption.PHASES.stream())
          .collect(Collectors.toUnmodifiableSet());

  /**
   * The planning options that are not part of the cluster file.
   *
   * @param replaced the nodes to move to another machine, or to recreate on the same one
   * @param drainTimeout how long to wait for the pods of a node to be evicted
   * @param rebooted the nodes to reboot
   * @param rebootsRequired whether to reboot every node whose package updates require it
   * @param backup the backup to rebuild the cluster from if all masters are lost
   * @param inspectsAddons if false, Helm releases stay as they are, and a chart that is broken or
   *     unavailable does not fail the plan
   */
  public record Wishes(
      Set<NodeName> replaced,
      Duration drainTimeout,
      Set<NodeName> rebooted,
      boolean rebootsRequired,
      Optional<ClusterBackup> backup,
      boolean inspectsAddons) {
    /** Nobody is replaced, pods have five minutes. */
    public static final Wishes NONE = new Wishes(Set.of(), Duration.ofMinutes(5), Set.of());

    public Wishes(
        Set<NodeName> replaced,
        Duration drainTimeout,
        Set<NodeName> rebooted,
        boolean rebootsRequired,
        Optional<ClusterBackup> backup) {
      this(replaced, drainTimeout, rebooted, rebootsRequired, backup, true);
    }

    public Wishes(Set<NodeName> replaced, Duration drainTimeout, Set<NodeName> rebooted) {
      this(replaced, drainTimeout, rebooted, false, Optional.empty());
    }

    /** The same, and with {@code required} all nodes are rebooted whose packages want that. */
    public Wishes rebooting(boolean required) {
      return new Wishes(replaced, drainTimeout, rebooted, required, backup, inspectsAddons);
    }

    /** The same, with another value of {@link #inspectsAddons}. */
    public Wishes inspectingAddons(boolean inspects) {
      return new Wishes(replaced, drainTimeout, rebooted, rebootsRequired, backup, inspects);
    }

    /** To make the cluster anew. */
    public static Wishes rebuilding(ClusterBackup backup) {
      return new Wishes(Set.of(), NONE.drainTimeout(), Set.of(), false, Optional.of(backup), false);
    }

    public Wishes {
      replaced = Set.copyOf(replaced);
      rebooted = Set.copyOf(rebooted);
    }

    /**
     * Goes on if the file has all of them; nobody has been asked yet.
     *
     * @throws Failure.Usage if a name to replace or to reboot is not in the file
     */
    public void ensureKnown(ClusterSpec spec) {
      for (NodeName name : rebooted) {
        if (spec.node(name).isEmpty()) {
          throw new Failure.Usage(
              ChangeError.NODE_NOT_IN_FILE,
              "--reboot " + name + ": the cluster file has no such node",
              "");
        }
      }
      for (NodeName name : replaced) {
        if (spec.node(name).isEmpty()) {
          throw new Failure.Usage(
              ChangeError.NODE_NOT_IN_FILE,
              "--replace " + name + ": the cluster file has no such node",
              "To remove a node, delete it from the cluster file and pass `--remove %s`."
                  .formatted(name));
        }
      }
    }
  }

  /** Provides bundles. This can be slow, so a bundle is requested only when it is needed. */
  @FunctionalInterface
  public interface BundleSource {
    /** The bundle of {@code version} for hosts of {@code architecture}. */
    Bundle get(KubernetesVersion version, Architecture architecture) throws InterruptedException;

    /** The files of add-ons. By default they come from the user's cache, or else from upstream. */
    default AddonSupply addons() {
      return CachedAddons.ofUser(System.getenv());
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

  // an answer that a busy host gives late is no finding; longer is, and a plan says that it waits
  private static final Duration MOMENT = Duration.ofSeconds(5);
  private static final Duration API_RESTART = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final Hosts hosts;
  private final Observe observe;
  private final Duration timeout;
  private final Supplier<String> freshId;
  private final Map<NodeName, SshSpec> logins;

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
  PlanChanges(
      Hosts hosts,
      Observe observe,
      Supplier<String> freshId,
      Map<NodeName, SshSpec> logins,
      Duration timeout) {
    this.hosts = hosts;
    this.observe = observe;
    this.timeout = timeout;
    this.freshId = freshId;
    this.logins = Map.copyOf(logins);
  }

  /**
   * The changes; nothing is changed yet. A cluster that merely is not well is looked at again for
   * some seconds: by then it may be.
   *
   * @param source asked once nothing speaks against the file that can be known without a bundle
   * @throws Failure.Unreachable if a host answers with another key than the pinned one; if any host
   *     cannot be reached while there is no cluster yet; if no master can be reached
   * @throws Failure.PreflightFailed if a host cannot carry its node
   * @throws Failure.Refused if the difference must not, or cannot yet, be planned
   */
  public Changes plan(ClusterSpec spec, BundleSource source, Wishes wishes)
      throws InterruptedException {
    Changes changes = look(spec, source, wishes);
    long end = System.nanoTime() + timeout.toNanos();
    while (changes.dependsOnUnknownApi() && System.nanoTime() < end) {
      Thread.sleep(PAUSE);
      changes = look(spec, source, wishes);
    }
    changes =
        patiently(
            changes,
            () -> look(spec, source, wishes),
            Collections.min(List.of(MOMENT, timeout)),
            PAUSE);
    return changes.dependsOnUnknownApi() ? changes.withoutApi() : changes;
  }

  /** Inspects the hosts and the cluster again. */
  interface Look {
    Changes again() throws InterruptedException;
  }

  /**
   * What {@code look} finds in the end: a cluster of which nothing is to be done but to wait is
   * looked at until more is, or nothing, or {@code moment} is over.
   */
  static Changes patiently(Changes first, Look look, Duration moment, Duration pause)
      throws InterruptedException {
    long end = System.nanoTime() + moment.toNanos();
    Changes changes = first;
    while (changes.onlyWaits() && System.nanoTime() < end) {
      Thread.sleep(pause);
      changes = look.again();
    }
    return changes;
  }

  private Changes look(ClusterSpec wanted, BundleSource source, Wishes wishes)
      throws InterruptedException {
    ClusterFacts all = observe.all(wanted);
    StoredFormat.refuseNewer(all);
    if (wishes.backup().isEmpty()
        && all.hosts().values().stream().anyMatch(host -> host.awaitsAdoption(wanted))) {
      return new AdoptionChanges(hosts, observe.clock()).plan(wanted, all, source);
    }
    Optional<Rebuild> rebuild =
        wishes.backup().map(backup -> Rebuild.of(readingSecretsOf(backup, wanted), all, backup));
    rebuild.ifPresent(from ->
        UpgradePath.refuseOtherMinor(
            wanted, from.backup().manifests().getOrDefault("kube-apiserver", "")));
    ClusterFacts first = rebuild.isPresent() ? Rebuild.founderOf(wanted, all) : all;
    Map<NodeName, Failure> lost = new TreeMap<>();
    Map<NodeName, HostCertificates> certificates =
        new ObserveCertificates(hosts, ObserveCertificates.Extent.DISK)
            .all(wanted.nodes().stream().filter(node -> first.isNode(node)).toList(), lost);
    ClusterFacts seen = first.without(lost);
    seen.hosts().values().stream()
        .filter(host -> host.traces().isInDrill())
        .findFirst()
        .ifPresent(host -> {
          throw host.inDrill();
        });
    ChangeGuard.refuseInRestore(seen, wishes.replaced());
    ChangeGuard.refuseWithoutData(wanted, seen, wishes.replaced());
    ChangeGuard.refuseCorruptData(wanted, seen, wishes.replaced());
    ChangeGuard.refuseUnreachable(wanted, seen);
    ClusterSpec file =
        wanted.with(UpgradePath.next(wanted, seen, Bundle.versions(), wishes.replaced()));
    FindRemovals.Found found =
        new FindRemovals(observe, logins).find(file, seen, wishes.replaced());
    ClusterFacts facts = found.facts();
    String newId = wishes.backup().map(ClusterBackup::clusterId).orElseGet(freshId);
    ClusterSpec spec =
        EffectiveSpec.of(
            wishes.backup().map(backup -> readingSecretsOf(backup, file)).orElse(file),
            facts,
            newId);
    List<Problem> problems = new ArrayList<>(Preflight.check(file, facts));
    problems.addAll(CheckMtu.aboveInterfaces(spec, facts));
    problems.addAll(new CheckDirectRoutes(hosts).check(spec, facts));
    problems.addAll(new CheckAddressPool(hosts).check(spec, facts));
    problems.addAll(new CheckVirtualIp(hosts).beforePlan(spec, facts));
    if (problems.stream().noneMatch(Problem::isError)) {
      problems.addAll(new CheckPorts(hosts).check(spec, facts));
    }
    requireNoErrors(problems);
    RegistryCredentials.requireAll(spec, System.getenv());
    AddonSupply addons = source.addons();
    Bundle kubernetes = source.forAll(spec.kubernetes(), facts.hosts().values());
    Bundle bundle;
    try {
      bundle = addons.extend(kubernetes, spec);
    } catch (BundleException unavailable) {
      if (wishes.inspectsAddons()) {
        throw unavailable;
      }
      problems.add(
          Problem.warning(
              unavailable.code(),
              unavailable.where(),
              unavailable.what(),
              "This plan delivers no images for add-ons. " + unavailable.advice()));
      bundle = addons.extend(kubernetes, spec.withoutAddons());
    }
    PlanVirtualIp.postponement(spec, bundle).ifPresent(problems::add);
    NodeFaults.all(spec, facts).forEach(fault -> problems.add(fault.asWarning()));
    PolicyHealth.conflict(spec, facts).ifPresent(problems::add);
    Map<NodeName, HostCertificates> ofNodes = ofNodes(spec, facts, certificates);
    PlanRenewal.Renewal renewal = PlanRenewal.ofDue(spec, ofNodes, observe.clock().instant());
    List<String> manifests = NetworkManifests.of(spec, bundle);
    ClusterDescription description = new ClusterDescription(file, manifests);
    Function<Bundle, Planner> planner =
        artifacts -> new Planner(spec, facts, artifacts, description, newId, wishes.drainTimeout());
    List<Problem> warnings = new ArrayList<>(problems);
    warnings.addAll(renewal.problems());
    List<Phase<Action>> repairs = new ArrayList<>(renewal.repairs());
    repairs.add(
        PlanMissingImages.plan(
            spec, facts, (version, host) -> source.forAll(version, List.of(host)), warnings));
    repairs.removeIf(phase -> phase.steps().isEmpty());
    // before the check for disk space: a control plane that is down must not wait for an upgrade
    if (!repairs.isEmpty() && rebuild.isEmpty()) {
      return Changes.ofRepairs(
          spec, facts, bundle, manifests, planner.apply(bundle).planOnly(repairs), warnings);
    }
    int further =
        UpgradePath.after(spec.kubernetes(), wanted.kubernetes(), Bundle.versions()).size();
    requireNoErrors(UpgradePath.lackingRoom(spec, facts, bundle, further));
    warnings.addAll(found.notes());
    StoredFormat.problem(facts).ifPresent(warnings::add);
    MissingNetwork.problem(spec, facts).map(Problem::asWarning).ifPresent(warnings::add);
    CloudNodes.problem(spec, facts).map(Problem::asWarning).ifPresent(warnings::add);
    warnings.addAll(BundleUpdates.warnings(bundle, spec.delivery().upstream()));
    for (NodeSpec node : spec.nodes()) {
      facts.host(node.name()).ifPresent(host -> warnings.addAll(host.changedByHand(spec)));
    }
    warnings.addAll(new FindRemovedApis(hosts).find(wanted, facts));
    if (!spec.kubernetes().equals(wanted.kubernetes())) {
      warnings.add(
          Problem.warning(
              ChangeError.INTERMEDIATE_UPGRADE,
              "kubernetes",
              "this plan upgrades to %s as an intermediate step to %s"
                  .formatted(spec.kubernetes(), wanted.kubernetes()),
              Message.of(
                  "No action is needed: %s continues automatically, with one plan for each"
                      + " version.",
                  mainstay("apply"))));
    }
    warnings.addAll(silent(facts));
    facts
        .api()
        .map(api -> new Quorum(api.members()))
        .ifPresent(quorum ->
            Peers.of(facts).problems(quorum).forEach(problem -> warnings.add(problem.asWarning())));
    Reboots reboots = Reboots.of(spec, facts, wishes.rebooted(), wishes.rebootsRequired());
    reboots.warning().ifPresent(warnings::add);
    new EncryptionGuard(hosts).check(file, facts);
    Optional<PlanEncryption> encryption =
        EffectiveSpec.managesEncryption(file, facts)
            ? Optional.of(
                PlanEncryption.of(spec, facts, new StoredSecrets(hosts).count(spec, facts)))
            : Optional.empty();
    encryption.flatMap(PlanEncryption::postponement).ifPresent(warnings::add);
    PlanCharts charts =
        wishes.inspectsAddons()
            ? charts(spec, wanted.kubernetes(), facts, kubernetes, addons)
            : PlanCharts.NOT_INSPECTED;
    warnings.addAll(charts.warnings());
    if (!charts.removals().isEmpty()) {
      // a master that joined since the last add-on left the file has no Helm yet
      bundle = addons.extend(kubernetes, spec, Set.of(Pack.HELM));
    }
    Plan<Action> plan =
        planner
            .apply(bundle)
            .installing(charts)
            .approving(
                new FindServingRequests(hosts)
                    .step(spec, facts, ofNodes, observe.clock().instant(), warnings))
            .renewing(renewal)
            .encrypting(encryption)
            .rebuilding(rebuild)
            // once is enough, however many versions the way has
            .rebooting(file.equals(wanted) ? reboots.nodes() : Set.of())
            .plan();
    warnings.addAll(new ReviewPlan(hosts, spec, facts, plan).warnings());
    List<String> contents = Stream.concat(manifests.stream(), charts.contents().stream()).toList();
    return new Changes(spec, facts, bundle, contents, plan, warnings);
  }

  /**
   * Add-ons are installed by the plan that reaches the {@code last} Kubernetes version of an
   * upgrade. The earlier plans only check that they can be, unless they remove an add-on, whose
   * successor must not wait for the whole upgrade, or the nodes wait for a cloud controller
   * manager. While the API is down, the next plan inspects them.
   */
  private PlanCharts charts(
      ClusterSpec spec,
      KubernetesVersion last,
      ClusterFacts facts,
      Bundle bundle,
      AddonSupply addons)
      throws InterruptedException {
    if (Changes.isApiDown(spec, facts)) {
      return PlanCharts.NOT_INSPECTED;
    }
    PlanCharts charts = FindChartChanges.find(hosts, spec.with(last), facts, bundle, addons);
    if (spec.kubernetes().equals(last)) {
      return charts;
    }
    return charts.removals().isEmpty() && !CloudNodes.needControllerNow(spec, facts)
        ? charts.withoutInstalls()
        : FindChartChanges.find(hosts, spec, facts, bundle, addons);
  }

  /** A rebuilt cluster must be able to read the Secrets in its backup, whatever its file says. */
  private static ClusterSpec readingSecretsOf(ClusterBackup backup, ClusterSpec file) {
    String manifest = backup.manifests().getOrDefault("kube-apiserver", "");
    return EncryptionState.parse(Map.of(), manifest).isConfigured()
        ? file.withDefaults(EncryptionFile.SETTINGS)
        : file;
  }

  /** Those of hosts that are nodes; one that is made anew has none of the cluster's any more. */
  private static Map<NodeName, HostCertificates> ofNodes(
      ClusterSpec spec, ClusterFacts facts, Map<NodeName, HostCertificates> seen) {
    Map<NodeName, HostCertificates> certificates = new HashMap<>();
    for (NodeSpec node : spec.nodes()) {
      if (facts.host(node.name()).isPresent()) {
        certificates.put(
            node.name(),
            facts.isNode(node)
                ? seen.getOrDefault(node.name(), HostCertificates.NONE)
                : HostCertificates.NONE);
      }
    }
    return certificates;
  }

  /** Machines that leave and cannot be reset, because they do not answer. */
  private static List<Problem> silent(ClusterFacts facts) {
    List<Problem> silent = new ArrayList<>();
    for (NodeRemoval removal : facts.removals()) {
      removal
          .silence()
          .ifPresent(why ->
              silent.add(
                  Problem.warning(
                      ChangeError.REMOVED_HOST_UNREACHABLE,
                      removal.node().name().value(),
                      "the node will be removed without resetting its host, because Mainstay cannot"
                          + " inspect that host: "
                          + why.getMessage(),
                      "The old machine still has the cluster's credentials. If it ever comes back,"
                          + " wipe it before it can reach the other nodes.")));
    }
    return silent;
  }

  /** Throws {@link Failure.PreflightFailed} if any of {@code problems} is an error. */
  static void requireNoErrors(List<Problem> problems) {
    List<Problem> errors = problems.stream().filter(Problem::isError).toList();
    if (!errors.isEmpty()) {
      throw new Failure.PreflightFailed(
          ChangeError.PREFLIGHT_FAILED,
          Message.of("some hosts failed the preflight checks\n%s", ProblemSummary.report(errors)),
          "Nothing was changed. Fix these problems, then run the same command again.",
          errors);
    }
  }
}
