package dev.mainstay.cluster.changes;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.addons.ClusterDescription;
import dev.mainstay.cluster.addons.PlanAddons;
import dev.mainstay.cluster.certificates.FindServingRequests;
import dev.mainstay.cluster.certificates.PlanRenewal;
import dev.mainstay.cluster.hosts.HostFacts;
import dev.mainstay.cluster.hosts.NodeIdentity;
import dev.mainstay.cluster.hosts.Stage;
import dev.mainstay.cluster.nodes.NodeAction;
import dev.mainstay.cluster.nodes.PlanAmendments;
import dev.mainstay.cluster.nodes.PlanJoins;
import dev.mainstay.cluster.nodes.PlanRemovals;
import dev.mainstay.cluster.nodes.Rebuild;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.ClusterHealth;
import dev.mainstay.cluster.observe.ClusterHealth.Lack;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.VerifyCluster;
import dev.mainstay.cluster.provision.PlanHosts;
import dev.mainstay.cluster.upgrade.PlanUpgrade;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Plans the steps that make the cluster match the cluster file. The plan is a pure function of the
 * file, the observed facts and the bundle.
 *
 * <pre>
 * 1. remove nodes: {@link PlanRemovals}
 * 2. on every host: missing artifacts, then files and units, then images     (in parallel)
 *    then masters and workers that moved or whose static pods differ: {@link PlanAmendments}
 *    then certificates that are due: {@link PlanRenewal}; these go first if no API responds
 *    then upgrades and new kubelet settings: {@link PlanUpgrade}
 * 3. if there is no cluster, initialize the first master: {@link PlanJoins}
 * 4. pod network and stored configuration: {@link PlanAddons}                (during 5 and 6)
 * 5. join the other masters, one at a time
 * 6. join the workers as soon as one master is provisioned                   (in parallel)
 * 7. verify the cluster
 * </pre>
 *
 * <p>Each feature plans its own steps, and this class defines the dependencies between them. A
 * provisioned node gets only the steps that it needs.
 */
public final class Planner {
  private static final String FORGET = "workers/forget";
  private static final String FOLLOW = "workers/configure";
  private static final String REMOVE = "nodes/remove";
  private static final String DRAIN = "nodes/drain";
  private static final String RETURN = "nodes/return";

  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final ChangeGuard guard;
  private final PlanDraft draft = new PlanDraft();
  private final PlanAmendments amendments;
  private final PlanRemovals removals;
  private final PlanJoins joins;
  private final PlanHosts hosts;
  private final PlanAddons addons;
  private final PlanUpgrade upgrade;
  private Set<NodeName> rebooted = Set.of();
  private Optional<Step<Action>> approval = Optional.empty();
  private Optional<Rebuild> rebuild = Optional.empty();
  private PlanRenewal.Renewal renewal = PlanRenewal.Renewal.NONE;

  /**
   * Prepares a plan.
   *
   * @param freshId the id of the cluster if there is none yet
   * @param patience how long the pods of a node that leaves may take to go
   */
  public Planner(
      ClusterSpec spec,
      ClusterFacts facts,
      Bundle bundle,
      ClusterDescription description,
      String freshId,
      Duration patience) {
    String clusterId =
        facts.hosts().values().stream()
            .sorted((a, b) -> b.stage().compareTo(a.stage()))
            .flatMap(host -> host.identity().stream())
            .map(NodeIdentity::clusterId)
            .findFirst()
            .orElse(freshId);
    this.spec = spec;
    this.facts = facts;
    this.guard = new ChangeGuard(spec, facts, description, clusterId);
    this.removals = new PlanRemovals(spec, facts, patience);
    this.joins = new PlanJoins(spec, facts, draft, this::prepared);
    this.upgrade = new PlanUpgrade(spec, facts, bundle, patience, draft);
    this.amendments = new PlanAmendments(spec, facts, upgrade.nodes());
    this.hosts =
        new PlanHosts(spec, facts, bundle, clusterId, draft, joins.joining(), upgrade.nodes());
    this.addons = new PlanAddons(spec, facts, description, clusterId, draft);
  }

  /** Puts {@code renewal} into the plan: before all that needs an API, where none answers. */
  Planner renewing(PlanRenewal.Renewal renewal) {
    this.renewal = renewal;
    draft.know(renewal.ids());
    return this;
  }

  /** Puts the approval of serving certificates into the plan, after all that changes kubelets. */
  Planner approving(Optional<Step<Action>> step) {
    this.approval = step;
    return this;
  }

  /**
   * The plan of {@code repairs} alone: what else differs can be observed only after them.
   *
   * @throws Failure.Refused if the hosts are not this cluster's
   */
  Plan<Action> planOnly(List<Phase<Action>> repairs) {
    guard.refuseWhatIsNotOurs();
    return new Plan<>(repairs);
  }

  /** Lets the cluster begin with what {@code from} has, where there is one. */
  Planner rebuilding(Optional<Rebuild> from) {
    this.rebuild = from;
    return this;
  }

  /** Lets the hosts of {@code names} reboot once all else has changed on nodes in use. */
  Planner rebooting(Set<NodeName> names) {
    this.rebooted = Set.copyOf(names);
    return this;
  }

  /**
   * The plan; empty where nothing has to change.
   *
   * @throws Failure.Refused where the difference is one that must not, or cannot yet, be planned
   */
  public Plan<Action> plan() {
    guard.refuseWhatIsNotOurs();
    removals.refuseLossOfQuorum();
    removals.refuseReturnWithoutMember();
    guard.refuseEstranged();
    upgrade.refuseWithoutAllMasters();
    upgrade.refuseWhileReplacing();
    draft.addAll(DRAIN, removals.drains());
    draft.addAll(RETURN, removals.returns());
    if (workersForgetFirst()) {
      Set<String> drained = removals.drained(Role.MASTER);
      spec.workers().forEach(worker -> prepare(worker, drained));
    }
    draft.addAll(REMOVE, removals.removals(draft.ids(FORGET)));
    draft.addAll(REMOVE, removals.endings());
    Set<String> gone = removals.membersGone();
    Set<String> unasked = new HashSet<>(gone);
    if (nothingElseWaitsForMasters()) {
      // a worker's proxy checks masters until its pods have gone: they answer nodes alone
      unasked.addAll(removals.drained(Role.WORKER));
    }
    spec.masters().forEach(master -> prepare(master, unasked));
    draft.addAll(PlanAmendments.MASTERS, amendments.masters(this::prepared));
    draft.addAll(PlanAmendments.MASTERS, amendments.kubeconfigsOfMasters(lastAmendment()));
    if (!workersForgetFirst()) {
      spec.workers().forEach(worker -> prepare(worker, gone));
    }
    draft.addAll(PlanAmendments.WORKERS, amendments.workers(this::prepared));
    Set<String> serving =
        new HashSet<>(joins.foundCluster(rebuild).map(Set::of).orElse(lastAmendment()));
    serving.addAll(gone);
    boolean joinsFirst = joinsBeforeUpgrades();
    if (joinsFirst) {
      serving.addAll(joins.joinMasters(serving));
    }
    Set<String> changed = changeNodesInUse(serving);
    Set<String> settled = new HashSet<>(changed);
    Set<String> founded = new HashSet<>(founded());
    // pods that do not leave a worker must not keep others from joining
    Set<String> upgraded = draft.ids(PlanUpgrade.MASTERS);
    serving.addAll(upgraded);
    serving.addAll(draft.ids(PlanUpgrade.REBOOTS));
    founded.addAll(upgraded);
    spec.masters().stream()
        .map(master -> PlanDraft.id(PlanUpgrade.REBOOTS, master))
        .filter(draft::has)
        .forEach(founded::add);
    Set<String> configured = new HashSet<>(serving);
    configured.addAll(draft.ids(PlanUpgrade.KUBELETS));
    addons
        .uploadSettings(
            configured,
            upgrade.changesMasters(),
            amendments.quorumIsLost() && !upgrade.changesMasters())
        .ifPresent(upload -> {
          serving.add(upload);
          founded.add(upload);
          settled.add(upload);
        });
    settled.addAll(joinsFirst ? serving : joins.joinMasters(serving));
    settled.addAll(removals.all());
    joins.joinWorkers(founded);
    joins.registerNodes();
    Set<String> addonsAfter = new HashSet<>(founded);
    addonsAfter.addAll(changed);
    if (!recovers() && !isSilent()) { // else the next apply can ask what the cluster has
      addons.plan(
          new PlanAddons.Surroundings(
              !facts.clusterExists() && draft.has(joins.foundersFinish()),
              founded,
              addonsAfter,
              upgrade.emptiesNodes(rebooted),
              joins.firstJoin(),
              settled,
              amendments.quorumIsLost()));
    }
    approval.ifPresent(step -> draft.add(FindServingRequests.PHASE, step.alsoAfter(draft.ids())));
    verify();
    return new Plan<>(phases());
  }

  // who waits for whom

  /**
   * Plans new versions, new settings of kubelet, and reboots.
   *
   * @param serving the steps after which all masters that are there serve
   * @return the steps of it
   */
  private Set<String> changeNodesInUse(Set<String> serving) {
    Set<String> ready = new HashSet<>(serving);
    ready.addAll(renewal.ids());
    // who takes pods again after a run that broke off may be emptied once more
    ready.addAll(draft.ids(RETURN));
    if (!upgrade.nodes().isEmpty()) {
      // before anything stops, every host has what it needs
      spec.nodes().forEach(node -> ready.addAll(prepared(node)));
    }
    if (upgrade.changesMasters()) {
      addons.uploadFlags(PlanUpgrade.MASTERS, ready).ifPresent(ready::add);
    }
    upgrade.plan(ready);
    Set<String> changed = new HashSet<>(draft.ids(PlanUpgrade.MASTERS));
    changed.addAll(draft.ids(PlanUpgrade.WORKERS));
    ready.addAll(changed);
    upgrade.configureKubelets(ready, this::prepared);
    changed.addAll(draft.ids(PlanUpgrade.KUBELETS));
    ready.addAll(changed);
    if (!rebooted.isEmpty()) {
      // nothing else is going on while the cluster's lock may be away with its only master
      spec.nodes().forEach(node -> ready.addAll(prepared(node)));
    }
    upgrade.reboot(rebooted, ready);
    changed.addAll(draft.ids(PlanUpgrade.REBOOTS));
    return changed;
  }

  /**
   * Whether masters that are missing join before others restart with their new version: etcd could
   * not lose a member meanwhile. Those that join have the new version, which a master must have
   * already.
   */
  private boolean joinsBeforeUpgrades() {
    return upgrade.changesMasters()
        && upgrade.hasBegun()
        && !joins.joining().isEmpty()
        && addons.hasSettingsStored();
  }

  /** Whether workers' proxies are configured before any master leaves. */
  private boolean workersForgetFirst() {
    return removals.workersGoFirst() && !amendments.workersWait();
  }

  /** Whether it holds nobody up that masters' files are written late. */
  private boolean nothingElseWaitsForMasters() {
    return renewal.ids().isEmpty()
        && amendments.areNone()
        && facts.hosts().values().stream().allMatch(HostFacts::isProvisioned);
  }

  /**
   * Plans what {@code node}'s host needs.
   *
   * @param leavers what a node's files wait for because others leave: nobody's etcd may lose the
   *     address of a member that is one still
   */
  private void prepare(NodeSpec node, Set<String> leavers) {
    Set<String> after = new HashSet<>(removals.emptied(node.name()));
    if (facts.stage(node).compareTo(Stage.JOINED) >= 0) {
      after.addAll(leavers);
    }
    if (draft.has(PlanDraft.id(RETURN, node))) {
      after.add(PlanDraft.id(RETURN, node));
    }
    String phase = PlanHosts.CONFIGURE;
    if (!node.isMaster() && amendments.workersWait()) {
      phase = FOLLOW;
      after.addAll(lastAmendment());
    } else if (!node.isMaster() && workersForgetFirst()) {
      phase = FORGET;
    }
    hosts.prepare(node, phase, after);
  }

  /** The steps after which {@code node}'s host is as it should be. */
  private Set<String> prepared(NodeSpec node) {
    Set<String> prepared = new HashSet<>(recovers() ? renewal.ids() : Set.of());
    prepared.addAll(removals.lastOf(node.name()));
    for (String phase :
        List.of(
            PlanHosts.DELIVER,
            PlanHosts.CONFIGURE,
            PlanHosts.IMAGES,
            PlanAmendments.MASTERS,
            PlanAmendments.WORKERS)) {
      if (draft.has(PlanDraft.id(phase, node))) {
        prepared.add(PlanDraft.id(phase, node));
      }
    }
    return prepared;
  }

  /** The last of the steps that amend masters; empty where there is none. */
  private Set<String> lastAmendment() {
    List<Step<Action>> amend = draft.steps(PlanAmendments.MASTERS);
    return amend.isEmpty()
        ? Set.of()
        : amendments.quorumIsLost()
            ? draft.ids(PlanAmendments.MASTERS)
            : Set.of(amend.getLast().id());
  }

  /** The steps after which there is a finished master that answers, if this plan has them. */
  private Set<String> founded() {
    return draft.has(joins.foundersFinish())
        ? Set.of(joins.foundersFinish())
        : amendments.quorumIsLost() ? lastAmendment() : Set.of();
  }

  /**
   * Whether certificates are renewed so that an API answers again. Those that are merely due must
   * not stand before what else brings it back.
   */
  private boolean recovers() {
    return facts.api().isEmpty() && renewal.bringsBack();
  }

  /** Whether the cluster's API gives no answer, for which this plan has no remedy but to wait. */
  private boolean isSilent() {
    return facts.api().isEmpty()
        && !amendments.quorumIsLost()
        && facts.hosts().values().stream().anyMatch(HostFacts::isProvisioned);
  }

  // the end, and the order of phases

  private void verify() {
    Set<String> all = draft.ids();
    List<String> lacks =
        facts
            .api()
            .map(api -> ClusterHealth.lacks(spec, facts, api).stream().map(Lack::toString).toList())
            .orElse(List.of("no API server responds"));
    if (all.isEmpty() && lacks.isEmpty()) {
      return;
    }
    draft.add(
        VerifyCluster.ID,
        all.isEmpty()
            ? new Step<>(
                VerifyCluster.ID,
                "",
                StepReason.CLUSTER_NOT_WELL,
                "wait until the cluster is healthy; current problems: " + String.join("; ", lacks),
                Disruption.NONE,
                all,
                new Action.Verify())
            : VerifyCluster.step(StepReason.CLUSTER_CHANGED, all));
    Set<String> abandoned = amendments.abandonedAddresses();
    if (!abandoned.isEmpty()) {
      draft.add(
          VerifyCluster.ID,
          new Step<>(
              "cluster/connections",
              "",
              StepReason.ADDRESS_CHANGED,
              "close stale connections to " + String.join(", ", abandoned),
              Disruption.NONE,
              Set.of(VerifyCluster.ID),
              new NodeAction.CloseStaleConnections(abandoned)));
    }
  }

  private List<Phase<Action>> phases() {
    List<Phase<Action>> phases = new ArrayList<>();
    phases.add(draft.phase(DRAIN, "drain the nodes to be removed"));
    phases.add(draft.phase(RETURN, "return nodes to service"));
    phases.add(draft.phase(PlanHosts.DELIVER, "copy artifacts to the hosts"));
    phases.add(draft.phase(FORGET, "remove masters from the workers' proxies"));
    phases.add(draft.phase(REMOVE, "remove nodes"));
    phases.add(draft.phase(PlanHosts.CONFIGURE, "configure the hosts"));
    phases.add(draft.phase(PlanHosts.IMAGES, "import images into containerd"));
    if (recovers()) {
      phases.addAll(renewals());
    }
    phases.add(draft.phase(PlanAmendments.MASTERS, "reconfigure masters"));
    if (!recovers()) {
      phases.addAll(renewals());
    }
    phases.add(draft.phase(FOLLOW, "configure the workers' hosts"));
    phases.add(draft.phase(PlanAmendments.WORKERS, "reconfigure workers"));
    Phase<Action> joined = draft.phase(PlanJoins.MASTERS, "join the other masters, one at a time");
    if (joinsBeforeUpgrades()) {
      phases.add(joined);
    }
    phases.add(draft.phase(PlanUpgrade.MASTERS, "upgrade masters, one at a time"));
    phases.add(draft.phase(PlanUpgrade.WORKERS, "upgrade workers"));
    phases.add(draft.phase(PlanUpgrade.KUBELETS, "reconfigure kubelets"));
    phases.add(draft.phase(PlanUpgrade.REBOOTS, "reboot hosts"));
    phases.add(draft.phase(PlanAddons.SETTINGS, "store the settings for joining nodes"));
    phases.add(draft.phase(PlanJoins.INIT, "initialize the first master"));
    if (!joinsBeforeUpgrades()) {
      phases.add(joined);
    }
    phases.add(draft.phase(PlanJoins.WORKERS, "join workers in parallel"));
    phases.add(draft.phase(PlanJoins.REGISTER, "register missing nodes again"));
    phases.add(draft.phase(PlanAddons.ADDONS, "apply add-ons and store the configuration"));
    phases.add(draft.phase(FindServingRequests.PHASE, "approve kubelet serving certificates"));
    phases.add(draft.phase(VerifyCluster.ID, VerifyCluster.TITLE));
    phases.stream()
        .map(Phase::path)
        .filter(path -> !PlanChanges.PHASES.contains(path))
        .forEach(path -> {
          throw new IllegalStateException("phase " + path + " is not a known phase");
        });
    return phases;
  }

  /**
   * The renewal, after what masters wait for before they find each other at new addresses; and
   * after their amendment too, unless that waits for the API that the renewal brings back.
   */
  private List<Phase<Action>> renewals() {
    Set<String> first = new HashSet<>();
    for (NodeSpec master : spec.masters()) {
      for (String phase : List.of(PlanHosts.DELIVER, PlanHosts.CONFIGURE, PlanHosts.IMAGES)) {
        // nobody waits for a machine that is yet to become a master
        if (facts.stage(master).compareTo(Stage.JOINED) >= 0
            && draft.has(PlanDraft.id(phase, master))) {
          first.add(PlanDraft.id(phase, master));
        }
      }
    }
    if (!recovers()) {
      first.addAll(draft.ids(PlanAmendments.MASTERS));
    }
    return renewal.phases().stream()
        .map(phase ->
            new Phase<>(
                phase.path(),
                phase.title(),
                phase.steps().stream().map(step -> step.alsoAfter(first)).toList()))
        .toList();
  }
}
