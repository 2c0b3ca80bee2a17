package dev.mainstay.cluster.changes;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.Features;
import dev.mainstay.cluster.certificates.HostCertificates;
import dev.mainstay.cluster.certificates.NodeCertificates;
import dev.mainstay.cluster.certificates.PlanRenewal;
import dev.mainstay.cluster.etcd.ClusterBackup;
import dev.mainstay.cluster.facts.EncryptionState;
import dev.mainstay.cluster.failover.FailoverFeature;
import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.cluster.logbook.LogbookStore;
import dev.mainstay.cluster.logbook.OutdatedFile;
import dev.mainstay.cluster.network.pods.NetworkManifests;
import dev.mainstay.cluster.nodes.join.Rebuild;
import dev.mainstay.cluster.nodes.lifecycle.NodeRequests;
import dev.mainstay.cluster.nodes.remove.FindRemovals;
import dev.mainstay.cluster.nodes.upgrade.OsUpdates;
import dev.mainstay.cluster.nodes.upgrade.Reboots;
import dev.mainstay.cluster.nodes.upgrade.UpgradePath;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.Scope;
import dev.mainstay.cluster.stored.ClusterDescription;
import dev.mainstay.cluster.stored.StoredFormat;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.model.SshSpec;
import dev.mainstay.model.components.EncryptionFile;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Observes the facts that all features share, and derives the goal of one plan from them.
 *
 * @param freshId generates the ID of a new cluster
 * @param logins the SSH settings of nodes that may no longer be in the cluster file
 */
record ObserveCluster(
    Hosts hosts, Observe observe, Supplier<String> freshId, Map<NodeName, SshSpec> logins) {
  /** What is known before any artifact is resolved. */
  record Result(
      ClusterState cluster,
      String clusterId,
      NodeCertificates certificates,
      NodeRequests requests,
      Scope scope,
      Logbook logbook,
      List<Object> recorded,
      List<Problem> warnings) {
    /** Adds {@code bundle}, and reads the local files that the cluster file refers to. */
    PlanInput input(Bundle bundle) {
      ClusterSpec spec = cluster.spec();
      return new PlanInput(
              cluster,
              Optional.of(bundle),
              clusterId,
              FailoverFeature.runnableWith(bundle, spec, Features.files(spec)),
              recorded.stream().collect(Collectors.toMap(Object::getClass, fact -> fact)))
          .with(requests)
          .with(scope)
          .with(logbook)
          .with(certificates)
          .with(PlanRenewal.ofDue(spec, certificates.byNode(), certificates.time()))
          .with(
              new ClusterDescription(
                  EffectiveSpec.toStore(cluster.file(), spec, clusterId),
                  NetworkManifests.of(spec, bundle)));
    }
  }

  /** Inspects each host once, and queries the API. */
  ClusterFacts allHosts(ClusterSpec wanted) throws InterruptedException {
    ClusterFacts facts = observe.all(wanted);
    StoredFormat.refuseNewer(facts);
    return facts;
  }

  /** Adds the certificates, and the nodes that leave the cluster. */
  Result complete(ClusterSpec wanted, ClusterFacts all, ApplyContext context)
      throws InterruptedException {
    RunOptions options = context.options();
    Logbook logbook = logbook(wanted, all, options.scope());
    Optional<ClusterBackup> backup = options.backup();
    Optional<Rebuild> rebuild =
        backup.map(from -> Rebuild.of(readingSecretsOf(from, wanted), all, from));
    backup.ifPresent(from ->
        UpgradePath.refuseOtherMinor(wanted, from.manifests().getOrDefault("kube-apiserver", "")));
    ClusterFacts relevant = backup.isPresent() ? Rebuild.newHosts(wanted, all) : all;

    Map<NodeName, HostCertificates> certificates =
        HostCertificates.ofNodes(relevant.hostsOf(wanted.nodes()));
    Set<NodeName> replaced = replaced(wanted, relevant, options);
    ChangeGuard.refuseUnusableHosts(wanted, relevant, replaced);

    List<Object> recorded = new ArrayList<>();
    ClusterSpec completed = EffectiveSpec.withStoredAdministrators(wanted, all);
    for (Feature feature : Features.ALL) {
      completed = feature.complete(hosts, completed, relevant, options.scope(), recorded::add);
    }
    ClusterSpec file =
        completed.with(UpgradePath.next(wanted, relevant, Bundle.versions(), replaced));
    FindRemovals.Found removals =
        new FindRemovals(observe, logins, logbook.retired()).find(file, relevant, replaced);
    ClusterFacts facts = removals.facts();
    String newId = backup.map(ClusterBackup::clusterId).orElseGet(freshId);
    ClusterSpec spec =
        EffectiveSpec.of(
            backup.map(from -> readingSecretsOf(from, file)).orElse(file), facts, newId);

    List<Problem> warnings = new ArrayList<>(removals.notes());
    boolean isLastVersion = file.kubernetes().equals(wanted.kubernetes());
    if (!isLastVersion) {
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
    warnings.addAll(unreachableRemovals(facts));
    Reboots reboots = Reboots.of(spec, facts, options.rebooted(), options.rebootsRequired());
    Set<NodeName> osUpdated =
        OsUpdates.nodes(spec, facts, options.osUpdated(), options.updatesEveryOs());
    reboots
        .warning()
        .filter(_ -> !osUpdated.containsAll(reboots.waiting()))
        .ifPresent(warnings::add);
    return new Result(
        new ClusterState(file, spec, facts),
        facts.clusterId().orElse(newId),
        NodeCertificates.of(spec, facts, certificates, observe.clock().instant()),
        // An upgrade across several versions reboots only once.
        new NodeRequests(
            options.drainTimeout(),
            isLastVersion ? reboots.nodes() : Set.of(),
            isLastVersion ? osUpdated : Set.of(),
            rebuild,
            options.volumes(),
            context.allowed()),
        options.scope(),
        logbook,
        recorded,
        warnings);
  }

  /**
   * The logbook after the changes of this run. Refuses a cluster file that would undo earlier ones.
   */
  private Logbook logbook(ClusterSpec wanted, ClusterFacts facts, Scope scope)
      throws InterruptedException {
    Logbook logbook = new LogbookStore(hosts).read(wanted, facts).logbook();
    if (scope.logged().isEmpty()) {
      OutdatedFile.refuse(hosts, wanted, logbook);
    }
    return logbook.retire(scope.logged().orElse(List.of()));
  }

  /**
   * A node that was reset has nothing left to lose, so it joins again without {@code --replace}.
   */
  private static Set<NodeName> replaced(ClusterSpec spec, ClusterFacts facts, RunOptions options) {
    Set<NodeName> names = new HashSet<>(options.replaced());
    facts
        .hostsOf(spec.nodes())
        .filter(host -> host.wasReset() && facts.api().isPresent())
        .filter(_ -> options.scope().includes(Scope.Work.REPAIRS))
        .forEach(host -> names.add(host.node()));
    return names;
  }

  /** A rebuilt cluster must be able to read the Secrets in its backup, whatever its file says. */
  static ClusterSpec readingSecretsOf(ClusterBackup backup, ClusterSpec file) {
    String manifest = backup.manifests().getOrDefault("kube-apiserver", "");
    return EncryptionState.parse(Map.of(), manifest).isConfigured()
        ? file.withDefaults(EncryptionFile.SETTINGS)
        : file;
  }

  /** The hosts of removed nodes that cannot be reset. */
  private static List<Problem> unreachableRemovals(ClusterFacts facts) {
    List<Problem> warnings = new ArrayList<>();
    for (NodeRemoval removal : facts.removals()) {
      removal
          .silence()
          .ifPresent(why ->
              warnings.add(
                  Problem.warning(
                      ChangeError.REMOVED_HOST_UNREACHABLE,
                      removal.node().name().value(),
                      "the node will be removed without resetting its host, because Mainstay cannot"
                          + " inspect that host: "
                          + why.getMessage(),
                      "The old machine still has the cluster's credentials. If it ever comes back,"
                          + " wipe it before it can reach the other nodes.")));
    }
    return warnings;
  }
}
