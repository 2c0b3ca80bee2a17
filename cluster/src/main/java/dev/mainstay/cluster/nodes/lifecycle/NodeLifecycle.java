package dev.mainstay.cluster.nodes.lifecycle;

import static dev.mainstay.cluster.pipeline.Milestone.API_AVAILABLE;
import static dev.mainstay.cluster.pipeline.Milestone.API_RESTORED;
import static dev.mainstay.cluster.pipeline.Milestone.CERTIFICATES_RENEWED;
import static dev.mainstay.cluster.pipeline.Milestone.CLUSTER_CREATED;
import static dev.mainstay.cluster.pipeline.Milestone.HOSTS_PREPARED;
import static dev.mainstay.cluster.pipeline.Milestone.HOSTS_REBOOTED;
import static dev.mainstay.cluster.pipeline.Milestone.KEYS_DISTRIBUTED;
import static dev.mainstay.cluster.pipeline.Milestone.KUBELETS_CONFIGURED;
import static dev.mainstay.cluster.pipeline.Milestone.MASTERS_CONNECTED;
import static dev.mainstay.cluster.pipeline.Milestone.MASTERS_JOINED;
import static dev.mainstay.cluster.pipeline.Milestone.MASTERS_STABLE;
import static dev.mainstay.cluster.pipeline.Milestone.MASTERS_UPGRADED;
import static dev.mainstay.cluster.pipeline.Milestone.NEW_HOSTS_PREPARED;
import static dev.mainstay.cluster.pipeline.Milestone.NODES_REMOVED;
import static dev.mainstay.cluster.pipeline.Milestone.NODES_RETURNED;
import static dev.mainstay.cluster.pipeline.Milestone.NODES_UPDATED;
import static dev.mainstay.cluster.pipeline.Milestone.OBJECTS_RESTORED;
import static dev.mainstay.cluster.pipeline.Milestone.PEERS_ADMITTED;
import static dev.mainstay.cluster.pipeline.Milestone.RUNNING_HOSTS_PREPARED;
import static dev.mainstay.cluster.pipeline.Milestone.SECOND_NODE_JOINED;
import static dev.mainstay.cluster.pipeline.Milestone.SETTINGS_STORED;

import dev.mainstay.cluster.certificates.PlanRenewal;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.health.SplitBrain;
import dev.mainstay.cluster.nodes.join.PlanJoins;
import dev.mainstay.cluster.nodes.reconfigure.CloseStaleConnections;
import dev.mainstay.cluster.nodes.reconfigure.PlanPermissions;
import dev.mainstay.cluster.nodes.reconfigure.PlanReconfiguration;
import dev.mainstay.cluster.nodes.remove.PlanRemovals;
import dev.mainstay.cluster.nodes.settings.PlanSettings;
import dev.mainstay.cluster.nodes.upgrade.PlanUpgrade;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.Milestone;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Mutable: orders the steps that change nodes, so that etcd keeps its quorum and the API stays
 * available. {@link NodesFeature} calls its methods from top to bottom.
 */
public final class NodeLifecycle {
  /**
   * The phase in which workers' files are written, if that must precede the removal of a master.
   */
  static final String FORGET = "workers/forget";

  /** The phase in which workers' files are written, if that must follow the move of a master. */
  public static final String FOLLOW = "workers/configure";

  private final Planning plan;
  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final PlanDraft draft;
  private final NodeRequests requests;
  private final PlanReconfiguration reconfiguration;
  private final PlanRemovals removals;
  private final PlanJoins joins;
  private final PlanHosts hosts;
  private final PlanSettings settings;
  private final PlanUpgrade upgrade;

  /** A node that stays after a failed drain must still be known to all others. */
  private Set<String> pendingServers = Set.of();

  private NodeLifecycle(Planning plan) {
    this.plan = plan;
    this.spec = plan.spec();
    this.facts = plan.facts();
    this.draft = plan.draft();
    this.requests = plan.input().get(NodeRequests.class);
    this.removals = new PlanRemovals(spec, facts, requests.drainTimeout());
    this.joins = new PlanJoins(spec, facts, draft, this::readyToJoin);
    this.upgrade =
        new PlanUpgrade(spec, facts, plan.input().bundle(), requests.drainTimeout(), draft);
    this.reconfiguration = new PlanReconfiguration(spec, facts, upgrade.nodes());
    this.hosts = new PlanHosts(plan.input(), draft, joins.joining(), upgrade.nodes());
    this.settings = new PlanSettings(spec, facts, draft);
  }

  /** What {@code plan} does to nodes. */
  public static NodeLifecycle of(Planning plan) {
    return plan.shared(NodeLifecycle.class, NodeLifecycle::new);
  }

  /** The steps that prepare the host of {@code node}, in a new set. */
  public Set<String> prepared(NodeSpec node) {
    Set<String> steps =
        stepsOf(
            node,
            PlanHosts.DELIVER,
            PlanHosts.CONFIGURE,
            PlanHosts.IMAGES,
            PlanReconfiguration.MASTERS,
            PlanReconfiguration.WORKERS);
    steps.addAll(plan.after(node, NEW_HOSTS_PREPARED));
    steps.addAll(removals.lastOf(node.name()));
    steps.addAll(plan.after(API_RESTORED));
    if (node.isMaster()) {
      // A joining master copies the keys of any other master.
      steps.addAll(plan.after(KEYS_DISTRIBUTED));
    }
    return steps;
  }

  /**
   * The steps after which the host of {@code node} has its binaries and files, and an earlier
   * machine with its name has left, in a new set.
   */
  public Set<String> configured(NodeSpec node) {
    Set<String> steps = stepsOf(node, PlanHosts.DELIVER, PlanHosts.CONFIGURE);
    steps.addAll(removals.lastOf(node.name()));
    return steps;
  }

  private Set<String> readyToJoin(NodeSpec node) {
    Set<String> steps = prepared(node);
    steps.addAll(stepsOf(node, PlanHosts.TUNNEL));
    steps.addAll(plan.after(Milestone.ENCRYPTION_STOPPED));
    return steps;
  }

  public boolean restartsApiServer(NodeSpec master) {
    return reconfiguration.restartsApiServer(master) || upgrade.nodes().contains(master.name());
  }

  /** Whether nodes that stay in the cluster are temporarily drained. */
  public boolean drainsRemainingNodes() {
    return upgrade.emptiesNodes(requests.rebooted());
  }

  void refuseUnsafeChanges() {
    removals.refuseLossOfQuorum();
    removals.refuseReturnWithoutMember();
    SplitBrain.refuse(spec, facts);
    upgrade.refuseWithoutAllMasters();
    upgrade.refuseWhileReplacing();
  }

  void drainLeavingNodes() {
    Set<String> saved = plan.after(Milestone.VOLUMES_SAVED);
    removals.drains().forEach(step -> draft.add(PlanRemovals.DRAIN, step.alsoAfter(saved)));
  }

  void returnNodes() {
    draft.addAll(PlanRemovals.RETURN, removals.returns());
  }

  void removeNodes() {
    removals.await(node -> plan.after(node, Milestone.SERVERS_RELEASED));
    removals.await(node -> plan.after(node, Milestone.VOLUMES_SAVED));
    pendingServers = canWaitForDrains() ? removals.drainedServers() : Set.of();
    if (workersForgetFirst()) {
      Set<String> drained = removals.drained(Role.MASTER);
      spec.workers().forEach(worker -> prepare(worker, FORGET, drained, Set.of()));
    }
    draft.addAll(PlanRemovals.REMOVE, removals.removals(draft.ids(FORGET)));
    Set<String> admitted = new HashSet<>();
    facts
        .removals()
        .forEach(removal -> admitted.addAll(plan.after(removal.node(), PEERS_ADMITTED)));
    removals.endings().forEach(step -> draft.add(PlanRemovals.REMOVE, step.alsoAfter(admitted)));
    plan.reach(MASTERS_STABLE, removals.membersGone());
    plan.reach(NODES_REMOVED, removals.all());
  }

  private boolean workersForgetFirst() {
    return removals.workersGoFirst() && !reconfiguration.workersWait();
  }

  void prepareMasters() {
    Set<String> departures = new HashSet<>(removals.membersGone());
    if (canWaitForDrains()) {
      // Masters answer the health checks of known nodes only, and a leaving worker needs its proxy
      // until it is drained.
      departures.addAll(removals.drained(Role.WORKER));
    }
    for (NodeSpec master : spec.masters()) {
      prepare(master, PlanHosts.CONFIGURE, departures, Set.of());
      if (facts.isNode(master)) {
        plan.reach(
            MASTERS_CONNECTED,
            stepsOf(master, PlanHosts.DELIVER, PlanHosts.CONFIGURE, PlanHosts.IMAGES));
      }
    }
  }

  /** Whether nothing else needs the new files of the hosts. */
  private boolean canWaitForDrains() {
    return plan.input().get(PlanRenewal.Renewal.class).ids().isEmpty()
        && reconfiguration.areNone()
        && areAllProvisioned();
  }

  /**
   * Plans what the host of {@code node} is missing.
   *
   * @param departures what the files of a node in the cluster wait for, so that it does not lose
   *     the address of a peer that it still needs
   * @param others what its files wait for in any case
   */
  private void prepare(NodeSpec node, String phase, Set<String> departures, Set<String> others) {
    if (facts.changesRole(node)) {
      return;
    }
    Set<String> after = new HashSet<>(others);
    after.addAll(removals.emptied(node.name()));
    if (facts.isNode(node)) {
      after.addAll(departures);
      after.addAll(pendingServers);
    }
    after.addAll(stepsOf(node, PlanRemovals.RETURN));
    after.addAll(plan.after(node, PEERS_ADMITTED));
    hosts.prepare(node, phase, plan.after(node, NEW_HOSTS_PREPARED), after);
  }

  void reconfigureMasters() {
    draft.addAll(PlanReconfiguration.MASTERS, reconfiguration.masters(this::prepared));
    draft.addAll(
        PlanReconfiguration.MASTERS, reconfiguration.kubeconfigsOfMasters(lastReconfiguration()));
  }

  /** Masters are reconfigured in sequence, except after a loss of quorum. */
  private Set<String> lastReconfiguration() {
    List<Step<Action>> steps = draft.steps(PlanReconfiguration.MASTERS);
    return steps.isEmpty() || reconfiguration.quorumIsLost()
        ? draft.ids(PlanReconfiguration.MASTERS)
        : Set.of(steps.getLast().id());
  }

  /** These hosts get nothing before they have left the cluster and were reset. */
  void prepareForOtherRoles() {
    spec.nodes().stream()
        .filter(facts::changesRole)
        .forEach(
            node -> hosts.prepare(node, PlanHosts.CHANGE_ROLE, draft.ids(node.name()), Set.of()));
  }

  void prepareWorkers() {
    if (!workersForgetFirst()) {
      boolean follows = reconfiguration.workersWait();
      Set<String> departures = removals.membersGone();
      Set<String> moves = follows ? lastReconfiguration() : Set.of();
      spec.workers()
          .forEach(
              worker -> prepare(worker, follows ? FOLLOW : PlanHosts.CONFIGURE, departures, moves));
    }
    draft.addAll(PlanReconfiguration.WORKERS, reconfiguration.workers(this::prepared));
    spec.nodes().forEach(node -> plan.reach(HOSTS_PREPARED, prepared(node)));
  }

  void createCluster() {
    joins.foundCluster(requests.rebuild());
    boolean finishesFirstMaster = draft.has(joins.foundersFinish());
    Set<String> serving =
        finishesFirstMaster ? Set.of(joins.foundersFinish()) : lastReconfiguration();
    plan.reach(MASTERS_STABLE, serving);
    if (finishesFirstMaster && !facts.clusterExists()) {
      plan.reach(CLUSTER_CREATED, serving);
    }
    boolean stopsApi =
        draft.steps(PlanReconfiguration.MASTERS).stream()
            .anyMatch(step -> step.disrupts() == Disruption.CONTROL_PLANE);
    if (finishesFirstMaster || reconfiguration.quorumIsLost() || stopsApi) {
      plan.reach(API_AVAILABLE, serving);
    }
  }

  /**
   * Whether missing masters join before the others restart, so that etcd can tolerate the restarts.
   * They join with the new version, so one master must already run it.
   */
  boolean joinsBeforeUpgrade() {
    return upgrade.changesMasters()
        && upgrade.hasBegun()
        && !joins.joining().isEmpty()
        && settings.hasSettingsStored();
  }

  void joinMastersEarly() {
    Set<String> last = joins.joinMasters(plan.after(MASTERS_STABLE, OBJECTS_RESTORED));
    plan.reach(MASTERS_STABLE, last);
    plan.reach(MASTERS_JOINED, last);
  }

  /**
   * The steps after which the cluster tolerates the restart of a node, and those of {@code others}.
   */
  public Set<String> beforeRestart(Milestone... others) {
    Set<String> steps =
        plan.after(MASTERS_STABLE, CERTIFICATES_RENEWED, NODES_RETURNED, OBJECTS_RESTORED);
    steps.addAll(plan.after(others));
    return steps;
  }

  void upgradeNodes() {
    Set<String> ready = beforeRestart(HOSTS_PREPARED);
    if (upgrade.changesMasters()) {
      settings.uploadFlags(PlanUpgrade.MASTERS, ready).ifPresent(ready::add);
    }
    upgrade.plan(ready);
  }

  void configureKubelets() {
    upgrade.configureKubelets(
        beforeRestart(NODES_UPDATED),
        node -> {
          Set<String> steps = prepared(node);
          steps.addAll(plan.after(node, RUNNING_HOSTS_PREPARED));
          return steps;
        });
  }

  /** Nothing else may run during a reboot, because the only master takes the lock down with it. */
  void rebootHosts() {
    upgrade.reboot(requests.rebooted(), beforeRestart(HOSTS_PREPARED, NODES_UPDATED));
    spec.masters()
        .forEach(master -> plan.reach(API_AVAILABLE, stepsOf(master, PlanUpgrade.REBOOTS)));
  }

  void storeSettings() {
    settings.uploadSettings(
        plan.after(
            MASTERS_STABLE,
            MASTERS_UPGRADED,
            KUBELETS_CONFIGURED,
            HOSTS_REBOOTED,
            OBJECTS_RESTORED),
        upgrade.changesMasters(),
        reconfiguration.quorumIsLost() && !upgrade.changesMasters() && !areAllProvisioned());
  }

  /** No join waits for a worker's upgrade, whose drain may be blocked. */
  void joinMasters() {
    plan.reach(
        MASTERS_JOINED,
        joins.joinMasters(
            plan.after(
                MASTERS_STABLE,
                MASTERS_UPGRADED,
                HOSTS_REBOOTED,
                SETTINGS_STORED,
                OBJECTS_RESTORED)));
  }

  void joinWorkers() {
    joins.joinWorkers(plan.after(API_AVAILABLE, SETTINGS_STORED, OBJECTS_RESTORED));
    joins.firstJoin().ifPresent(id -> plan.reach(SECOND_NODE_JOINED, Set.of(id)));
  }

  void finishNodes() {
    joins.registerNodes(plan.after(OBJECTS_RESTORED));
    for (NodeSpec node : spec.nodes()) {
      PlanPermissions.step(spec, facts, node)
          .ifPresent(step ->
              draft.add(
                  PlanPermissions.PHASE,
                  step.alsoAfter(plan.after(HOSTS_REBOOTED))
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

  void updateOs() {
    upgrade.updateOs(requests.osUpdated(), draft.ids());
  }

  void verifyCluster() {
    Set<String> all = draft.ids();
    List<String> lacks =
        facts
            .api()
            .map(api ->
                ClusterHealth.problems(spec, facts, api).stream().map(ClusterHealth::line).toList())
            .orElse(List.of("no API server responds"));
    if (all.isEmpty() && lacks.isEmpty()) {
      return;
    }
    draft.add(
        VerifyCluster.ID,
        all.isEmpty()
            ? Steps.onCluster(
                VerifyCluster.ID,
                StepReason.CLUSTER_NOT_WELL,
                "wait until the cluster is healthy; current problems: " + String.join("; ", lacks),
                all,
                new Action.Verify())
            : VerifyCluster.step(StepReason.CLUSTER_CHANGED, all));
    Set<String> abandoned = reconfiguration.abandonedAddresses();
    if (!abandoned.isEmpty()) {
      draft.add(
          VerifyCluster.ID,
          Steps.onCluster(
              "cluster/connections",
              StepReason.ADDRESS_CHANGED,
              "close stale connections to " + String.join(", ", abandoned),
              Set.of(VerifyCluster.ID),
              new CloseStaleConnections(abandoned)));
    }
  }

  /** The ids of the steps that {@code node} has in these phases, in a new set. */
  private Set<String> stepsOf(NodeSpec node, String... phases) {
    return Stream.of(phases)
        .map(phase -> PlanDraft.id(phase, node))
        .filter(draft::has)
        .collect(Collectors.toCollection(HashSet::new));
  }

  private boolean areAllProvisioned() {
    return facts.hosts().values().stream().allMatch(HostFacts::isProvisioned);
  }
}
