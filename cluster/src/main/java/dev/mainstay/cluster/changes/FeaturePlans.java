package dev.mainstay.cluster.changes;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.addons.PlanAddons;
import dev.mainstay.cluster.addons.PlanCloud;
import dev.mainstay.cluster.addons.PlanDns;
import dev.mainstay.cluster.certificates.FindServingRequests;
import dev.mainstay.cluster.certificates.PlanRenewal;
import dev.mainstay.cluster.certificates.RecoveryTokens;
import dev.mainstay.cluster.charts.PlanCharts;
import dev.mainstay.cluster.containerd.RuntimeClasses;
import dev.mainstay.cluster.hosts.HostFacts;
import dev.mainstay.cluster.hosts.Stage;
import dev.mainstay.cluster.nodes.NodeAction;
import dev.mainstay.cluster.nodes.PlanAmendments;
import dev.mainstay.cluster.nodes.PlanJoins;
import dev.mainstay.cluster.nodes.PlanPermissions;
import dev.mainstay.cluster.nodes.PlanRemovals;
import dev.mainstay.cluster.nodes.Rebuild;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.ClusterHealth;
import dev.mainstay.cluster.observe.ClusterHealth.Lack;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.VerifyCluster;
import dev.mainstay.cluster.policies.PlanPolicies;
import dev.mainstay.cluster.preparation.PlanPreparation;
import dev.mainstay.cluster.provision.PlanHosts;
import dev.mainstay.cluster.secrets.PlanEncryption;
import dev.mainstay.cluster.stored.ClusterDescription;
import dev.mainstay.cluster.upgrade.PlanUpgrade;
import dev.mainstay.cluster.virtualip.PlanVirtualIp;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Mutable: asks each feature for its steps and adds them to one draft. {@link PlanOrder} calls its
 * methods.
 */
final class FeaturePlans {
  /**
   * The phase in which workers' files are written, if that must precede the removal of a master.
   */
  static final String FORGET = "workers/forget";

  /** The phase in which workers' files are written, if that must follow the move of a master. */
  static final String FOLLOW = "workers/configure";

  /**
   * The parts of a plan that do not follow from the facts about hosts.
   *
   * @param approval the step that approves kubelet serving certificates
   * @param rebuild the backup that a new cluster starts from
   */
  record Extras(
      PlanRenewal.Renewal renewal,
      Optional<Step<Action>> approval,
      Optional<Rebuild> rebuild,
      Set<NodeName> rebooted,
      Optional<PlanEncryption> encryption,
      PlanCharts charts) {}

  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final Extras extras;
  private final PlanDraft draft = new PlanDraft();
  private final PlanAmendments amendments;
  private final PlanRemovals removals;
  private final PlanJoins joins;
  private final PlanPreparation preparation;
  private final PlanHosts hosts;
  private final PlanAddons addons;
  private final PlanUpgrade upgrade;
  private final PlanPolicies policies;
  private final PlanVirtualIp virtualIp;
  private Set<String> lastJoin = Set.of();

  FeaturePlans(
      ClusterSpec spec,
      ClusterFacts facts,
      Bundle bundle,
      ClusterDescription description,
      String clusterId,
      Duration drainTimeout,
      Extras extras) {
    this.spec = spec;
    this.facts = facts;
    this.extras = extras;
    this.removals = new PlanRemovals(spec, facts, drainTimeout);
    this.joins = new PlanJoins(spec, facts, draft, this::prepared);
    this.upgrade = new PlanUpgrade(spec, facts, bundle, drainTimeout, draft);
    this.policies = new PlanPolicies(spec, facts, bundle, draft);
    this.virtualIp = new PlanVirtualIp(spec, facts, bundle, draft);
    this.preparation = new PlanPreparation(spec, facts, draft);
    this.amendments = new PlanAmendments(spec, facts, upgrade.nodes());
    this.hosts =
        new PlanHosts(
            spec,
            facts,
            bundle,
            clusterId,
            draft,
            joins.joining(),
            upgrade.nodes(),
            extras.charts().isComplete());
    this.addons = new PlanAddons(spec, facts, description, clusterId, draft);
  }

  PlanDraft draft() {
    return draft;
  }

  /** Throws {@link Failure.Refused} if the difference must not, or cannot yet, be planned. */
  void refuseUnsafeChanges(ChangeGuard guard) {
    guard.refuseWhatIsNotOurs();
    removals.refuseLossOfQuorum();
    removals.refuseReturnWithoutMember();
    guard.refuseEstranged();
    upgrade.refuseWithoutAllMasters();
    upgrade.refuseWhileReplacing();
  }

  // remove nodes

  void drainLeavingNodes(Dependencies unused) {
    draft.addAll(PlanRemovals.DRAIN, removals.drains());
  }

  void prepareNewHosts(Dependencies unused) {
    preparation.plan(PlanPreparation.NEW_HOSTS, _ -> Set.of());
  }

  void returnNodes(Dependencies unused) {
    draft.addAll(PlanRemovals.RETURN, removals.returns());
  }

  void forgetLeavingMasters(Dependencies unused) {
    if (workersForgetFirst()) {
      Set<String> drained = removals.drained(Role.MASTER);
      spec.workers().forEach(worker -> prepare(worker, FORGET, drained, Set.of()));
    }
  }

  void removeNodes(Dependencies after) {
    draft.addAll(PlanRemovals.REMOVE, removals.removals(after.all()));
    draft.addAll(PlanRemovals.REMOVE, removals.endings());
  }

  Set<String> memberRemovals() {
    return removals.membersGone();
  }

  Set<String> nodeRemovals() {
    return removals.all();
  }

  private boolean workersForgetFirst() {
    return removals.workersGoFirst() && !amendments.workersWait();
  }

  // prepare hosts, and repair the nodes that exist

  void prepareMasters(Dependencies after) {
    Set<String> departures = after.all();
    if (extras.renewal().ids().isEmpty()
        && amendments.areNone()
        && facts.hosts().values().stream().allMatch(HostFacts::isProvisioned)) {
      // Masters answer the health checks of known nodes only, and a leaving worker needs its proxy
      // until it is drained. Waiting is safe here, because nothing else depends on the masters'
      // files.
      departures.addAll(removals.drained(Role.WORKER));
    }
    spec.masters().forEach(master -> prepare(master, PlanHosts.CONFIGURE, departures, Set.of()));
  }

  void prepareWorkers(Dependencies after) {
    if (workersForgetFirst()) {
      return;
    }
    boolean follows = amendments.workersWait();
    Set<String> departures = after.of(Milestone.MEMBERS_REMOVED);
    Set<String> moves = follows ? after.of(Milestone.MASTERS_RECONFIGURED) : Set.of();
    spec.workers()
        .forEach(
            worker -> prepare(worker, follows ? FOLLOW : PlanHosts.CONFIGURE, departures, moves));
  }

  /**
   * Plans what the host of {@code node} is missing.
   *
   * @param departures what the files of a node in the cluster wait for, so that it does not lose
   *     the address of a peer that it still needs
   * @param others what its files wait for in any case
   */
  private void prepare(NodeSpec node, String phase, Set<String> departures, Set<String> others) {
    Set<String> after = new HashSet<>(others);
    after.addAll(removals.emptied(node.name()));
    if (hasJoined(node)) {
      after.addAll(departures);
    }
    after.addAll(stepsOf(node, PlanRemovals.RETURN));
    hosts.prepare(node, phase, stepsOf(node, PlanPreparation.NEW_HOSTS), after);
  }

  /**
   * Whether no API server responds until the renewal is done. It must then come first; otherwise it
   * must not delay the repair of the API.
   */
  boolean renewalRestoresApi() {
    return facts.api().isEmpty() && extras.renewal().bringsBack();
  }

  /**
   * The renewal waits until existing masters can find each other, and for their reconfiguration if
   * that is already planned.
   */
  void renewCertificates(Dependencies unused) {
    Set<String> after = draft.ids(PlanAmendments.MASTERS);
    spec.masters().stream()
        .filter(this::hasJoined)
        .forEach(master ->
            after.addAll(
                stepsOf(master, PlanHosts.DELIVER, PlanHosts.CONFIGURE, PlanHosts.IMAGES)));
    for (Phase<Action> phase : extras.renewal().phases()) {
      phase.steps().forEach(step -> draft.add(phase.path(), step.alsoAfter(after)));
    }
  }

  void distributeEncryptionKeys(Dependencies unused) {
    extras
        .encryption()
        .ifPresent(encryption ->
            draft.addAll(PlanEncryption.KEYS, encryption.distribute(this::restartsApiServer)));
  }

  private boolean restartsApiServer(NodeSpec master) {
    return amendments.restartsApiServer(master) || upgrade.nodes().contains(master.name());
  }

  void reconfigureMasters(Dependencies unused) {
    draft.addAll(PlanAmendments.MASTERS, amendments.masters(this::prepared));
    draft.addAll(PlanAmendments.MASTERS, amendments.kubeconfigsOfMasters(lastReconfiguration()));
  }

  /** Masters are reconfigured in sequence, except after a loss of quorum. */
  Set<String> lastReconfiguration() {
    List<Step<Action>> steps = draft.steps(PlanAmendments.MASTERS);
    return steps.isEmpty() || amendments.quorumIsLost()
        ? draft.ids(PlanAmendments.MASTERS)
        : Set.of(steps.getLast().id());
  }

  void reconfigureWorkers(Dependencies unused) {
    draft.addAll(PlanAmendments.WORKERS, amendments.workers(this::prepared));
  }

  Set<String> allHostsPrepared() {
    return spec.nodes().stream()
        .flatMap(node -> prepared(node).stream())
        .collect(Collectors.toSet());
  }

  /** The steps that prepare the host of {@code node}. */
  private Set<String> prepared(NodeSpec node) {
    Set<String> steps =
        stepsOf(
            node,
            PlanPreparation.NEW_HOSTS,
            PlanHosts.DELIVER,
            PlanHosts.CONFIGURE,
            PlanHosts.IMAGES,
            PlanAmendments.MASTERS,
            PlanAmendments.WORKERS);
    steps.addAll(removals.lastOf(node.name()));
    if (node.isMaster()) {
      // a joining master copies the keys of any other master
      steps.addAll(draft.ids(PlanEncryption.KEYS));
    }
    if (renewalRestoresApi()) {
      steps.addAll(extras.renewal().ids());
    }
    return steps;
  }

  // make sure that there is a control plane

  void createCluster(Dependencies unused) {
    joins.foundCluster(extras.rebuild());
  }

  Set<String> existingMastersServe() {
    return finishesFirstMaster() ? Set.of(joins.foundersFinish()) : lastReconfiguration();
  }

  /** Empty if an API server responds throughout the plan. */
  Set<String> firstApiServer() {
    boolean stopsApi =
        draft.steps(PlanAmendments.MASTERS).stream()
            .anyMatch(step -> step.disrupts() == Disruption.CONTROL_PLANE);
    return finishesFirstMaster() || amendments.quorumIsLost() || stopsApi
        ? existingMastersServe()
        : Set.of();
  }

  private boolean finishesFirstMaster() {
    return draft.has(joins.foundersFinish());
  }

  /**
   * Whether missing masters join before the others restart, so that etcd can tolerate the restarts.
   * They join with the new version, so one master must already run it.
   */
  boolean joinsBeforeUpgrade() {
    return upgrade.changesMasters()
        && upgrade.hasBegun()
        && !joins.joining().isEmpty()
        && addons.hasSettingsStored();
  }

  void joinMasters(Dependencies after) {
    lastJoin = joins.joinMasters(after.all());
  }

  /** The last join of a master, or what it would have waited for. */
  Set<String> lastJoin() {
    return lastJoin;
  }

  // change the running nodes

  void prepareRunningNodes(Dependencies after) {
    preparation.plan(
        PlanPreparation.NODES,
        node -> {
          Set<String> steps = after.all();
          steps.addAll(prepared(node));
          return steps;
        });
  }

  void upgradeNodes(Dependencies after) {
    Set<String> ready = after.all();
    if (upgrade.changesMasters()) {
      addons.uploadFlags(PlanUpgrade.MASTERS, ready).ifPresent(ready::add);
    }
    upgrade.plan(ready);
  }

  void configureKubelets(Dependencies after) {
    upgrade.configureKubelets(
        after.all(),
        node -> {
          Set<String> steps = prepared(node);
          steps.addAll(stepsOf(node, PlanPreparation.NODES));
          return steps;
        });
  }

  void rebootHosts(Dependencies after) {
    upgrade.reboot(extras.rebooted(), after.all());
  }

  Set<String> masterReboots() {
    return spec.masters().stream()
        .flatMap(master -> stepsOf(master, PlanUpgrade.REBOOTS).stream())
        .collect(Collectors.toSet());
  }

  // add nodes

  void storeSettings(Dependencies after) {
    addons.uploadSettings(
        after.all(),
        upgrade.changesMasters(),
        amendments.quorumIsLost()
            && !upgrade.changesMasters()
            && !facts.hosts().values().stream().allMatch(HostFacts::isProvisioned));
  }

  /** It waits for no worker, whose drain may be blocked. */
  void configureVirtualIp(Dependencies after) {
    Set<String> ready = after.all();
    spec.masters().forEach(master -> ready.addAll(prepared(master)));
    virtualIp.plan(ready);
  }

  void joinWorkers(Dependencies after) {
    joins.joinWorkers(after.all());
  }

  void issueRecoveryTokens(Dependencies unused) {
    RecoveryTokens.step(spec, facts, worker -> !stepsOf(worker, PlanJoins.WORKERS).isEmpty())
        .ifPresent(
            step -> draft.add(RecoveryTokens.PHASE, step.alsoAfter(draft.ids(PlanJoins.WORKERS))));
  }

  void registerNodes(Dependencies unused) {
    joins.registerNodes();
  }

  void restrictFiles(Dependencies after) {
    for (NodeSpec node : spec.nodes()) {
      PlanPermissions.step(spec, facts, node)
          .ifPresent(step ->
              draft.add(
                  PlanPermissions.PHASE,
                  step.alsoAfter(after.all())
                      .alsoAfter(prepared(node))
                      .alsoAfter(
                          stepsOf(
                              node,
                              PlanJoins.INIT,
                              PlanJoins.MASTERS,
                              PlanJoins.WORKERS,
                              PlanUpgrade.MASTERS,
                              PlanUpgrade.WORKERS,
                              PlanUpgrade.KUBELETS))));
    }
  }

  // finish through the API

  /** If the API is down, the add-ons are left to the next plan, which can see them. */
  boolean canInspectAddons() {
    boolean apiIsDown =
        facts.api().isEmpty() && facts.hosts().values().stream().anyMatch(HostFacts::isProvisioned);
    return !apiIsDown && !renewalRestoresApi();
  }

  void applyAddons(Dependencies after) {
    addons.plan(
        new PlanAddons.Surroundings(
            !facts.clusterExists() && finishesFirstMaster(),
            after.of(Milestone.API_AVAILABLE, Milestone.SETTINGS_STORED),
            after.of(Milestone.API_AVAILABLE, Milestone.SETTINGS_STORED, Milestone.NODES_UPDATED),
            upgrade.emptiesNodes(extras.rebooted()),
            joins.firstJoin(),
            after.of(
                Milestone.SETTINGS_STORED,
                Milestone.NODES_UPDATED,
                Milestone.MASTERS_JOINED,
                Milestone.NODES_REMOVED)));
  }

  void changeRuntimeClasses(Dependencies unused) {
    RuntimeClasses.step(spec, facts)
        .ifPresent(step -> draft.add(RuntimeClasses.PHASE, step.alsoAfter(draft.ids())));
  }

  void switchPolicies(Dependencies unused) {
    policies.plan();
  }

  void approveServingCertificates(Dependencies unused) {
    extras
        .approval()
        .ifPresent(step -> draft.add(FindServingRequests.PHASE, step.alsoAfter(draft.ids())));
  }

  /** If the API is down, this is left to the next plan, which can see what the API servers use. */
  void switchEncryption(Dependencies unused) {
    if (facts.api().isPresent()
        || spec.masters().stream().noneMatch(master -> facts.stage(master) == Stage.PROVISIONED)) {
      extras
          .encryption()
          .ifPresent(encryption ->
              draft.addAll(
                  PlanEncryption.SWITCH,
                  encryption.switchOver(this::restartsApiServer, draft.ids())));
    }
  }

  void changeCharts(Dependencies unused) {
    extras.charts().addTo(draft, draft.ids());
  }

  /**
   * The controller may add addresses to a Node, whose kubelet then requests another certificate.
   */
  void awaitCloudController(Dependencies unused) {
    List<NodeSpec> nodes = PlanCloud.awaitedNodes(spec, facts);
    if (!nodes.isEmpty()) {
      String initialized = draft.add(PlanCloud.PHASE, PlanCloud.step(nodes, draft.ids()));
      FindServingRequests.forCloudAddresses(PlanCloud.PHASE, spec, facts, nodes)
          .ifPresent(step -> draft.add(PlanCloud.PHASE, step.alsoAfter(Set.of(initialized))));
    }
  }

  void spreadDnsAfterNetwork(Dependencies unused) {
    new PlanDns(spec, facts, draft).spreadAfterNetwork();
  }

  void verifyCluster(Dependencies unused) {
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

  private boolean hasJoined(NodeSpec node) {
    return facts.stage(node).compareTo(Stage.JOINED) >= 0;
  }

  /** The ids of the steps that {@code node} has in these phases, in a new set. */
  private Set<String> stepsOf(NodeSpec node, String... phases) {
    return Stream.of(phases)
        .map(phase -> PlanDraft.id(phase, node))
        .filter(draft::has)
        .collect(Collectors.toCollection(HashSet::new));
  }
}
