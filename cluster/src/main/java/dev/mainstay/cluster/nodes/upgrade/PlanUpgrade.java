package dev.mainstay.cluster.nodes.upgrade;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.Kind;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.facts.HostSettings;
import dev.mainstay.cluster.facts.KubeletSettings;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.plan.WorkerTurns;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans rolling upgrades, reboots and kubelet reconfiguration of running nodes. A pure function of
 * the observed state.
 *
 * <pre>
 * 1. Copy the new version to every host before anything stops (PlanHosts).
 * 2. Save a verified etcd snapshot, and check that the new version accepts the settings.
 * 3. Upgrade masters one at a time: unhealthy ones first, the etcd leader last.
 * 4. Upgrade workers, several at a time.
 * </pre>
 */
public final class PlanUpgrade {
  public static final String MASTERS = "masters/upgrade";
  public static final String WORKERS = "workers/upgrade";
  public static final String KUBELETS = "nodes/kubelet";
  public static final String REBOOTS = "nodes/reboot";
  public static final String OS_UPDATES = "nodes/update-os";

  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final Bundle bundle;
  private final Drains drains;
  private final PlanDraft draft;
  private final Set<NodeName> upgraded;

  /** The cluster file that was applied last; empty if the cluster has not stored one. */
  private final Optional<ClusterSpec> before;

  /**
   * Plans nothing yet.
   *
   * @param patience how long the pods of a worker may take to go
   */
  public PlanUpgrade(
      ClusterSpec spec, ClusterFacts facts, Bundle bundle, Duration patience, PlanDraft draft) {
    this.spec = spec;
    this.facts = facts;
    this.bundle = bundle;
    this.drains = new Drains(spec, facts, patience);
    this.draft = draft;
    this.before = facts.recorded();
    this.upgraded =
        spec.nodes().stream()
            // one whose join did not end joins anew
            .filter(node -> facts.isProvisioned(node) || node.isMaster())
            .filter(node ->
                facts.hostMatches(node, host -> UpgradePath.isBehind(host, spec.kubernetes())))
            .map(NodeSpec::name)
            .collect(Collectors.toUnmodifiableSet());
  }

  /** The nodes that get another version. */
  public Set<NodeName> nodes() {
    return upgraded;
  }

  /** Whether masters are among them. */
  public boolean changesMasters() {
    return spec.masters().stream().anyMatch(master -> upgraded.contains(master.name()));
  }

  /** Whether pods of nodes go elsewhere meanwhile, where {@code rebooted} are, too. */
  public boolean emptiesNodes(Set<NodeName> rebooted) {
    return spec.nodes().stream()
        .filter(node -> upgraded.contains(node.name()) || rebooted.contains(node.name()))
        .anyMatch(node -> drains.patience(node).isPresent());
  }

  /** Whether a master has its new version, so that others of that version can join. */
  public boolean hasBegun() {
    return spec.masters().stream()
        .filter(master -> !upgraded.contains(master.name()))
        .anyMatch(facts::isProvisioned);
  }

  /**
   * Refuses to begin while a master cannot be reached: etcd would live on one member less than its
   * quorum allows to lose; and workers must not have a newer version than any master. One that has
   * the new version is no reason to keep workers from it.
   */
  public void refuseWithoutAllMasters() {
    String silent =
        facts.uninspected(spec.masters()).stream()
            .filter(master -> changesMasters() || !isUpgraded(master))
            .map(master -> master.name().value())
            .collect(Collectors.joining(", "));
    if (!upgraded.isEmpty() && !silent.isEmpty()) {
      throw new Failure.Refused(
          UpgradeError.UPGRADE_NEEDS_ALL_MASTERS,
          "an upgrade needs all masters because it restarts them one at a time, but Mainstay cannot reach %s"
              .formatted(silent),
          Message.of(
              "Nothing was changed. Bring %s back, or delete %s from the cluster file and run %s.",
              silent, silent, mainstay("apply --remove " + silent.replace(", ", " --remove "))));
    }
  }

  /**
   * Refuses to begin while one of three masters is made anew: the other two would restart without a
   * quorum beside them.
   */
  public void refuseWhileReplacing() {
    String replaced =
        facts.removals().stream()
            .filter(removal -> removal.cause() != NodeRemoval.Cause.REMOVED)
            .map(removal -> removal.node())
            .filter(NodeSpec::isMaster)
            .map(master -> master.name().value())
            .collect(Collectors.joining(", "));
    if (changesMasters()
        && !isUnderWay()
        && !replaced.isEmpty()
        && facts.members(spec).size() == 2) {
      throw new Failure.Refused(
          UpgradeError.UPGRADE_DURING_REPLACEMENT,
          "%s is being replaced, so etcd would lose its quorum while the upgrade restarts the other two masters"
              .formatted(replaced),
          "Nothing was changed. In the cluster file, set `kubernetes` back to the version that the"
              + " cluster runs, and replace the master first. Then upgrade.");
    }
  }

  /** Whether a master has its new version, or was about to get it when a run broke off. */
  private boolean isUnderWay() {
    return hasBegun()
        || facts.hostsOf(spec.masters()).anyMatch(host -> host.traces().isInUpgrade());
  }

  /** Whether the cluster knows {@code node} with the new version. */
  private boolean isUpgraded(NodeSpec node) {
    return facts
        .kubeNode(spec, node)
        .flatMap(seen -> KubernetesVersion.parse(seen.kubelet()))
        .filter(version -> version.compareTo(spec.kubernetes()) >= 0)
        .isPresent();
  }

  /**
   * Adds the steps of the upgrade.
   *
   * @param ready the steps after which all hosts have what they need and all masters serve
   */
  public void plan(Set<String> ready) {
    List<NodeSpec> nodes = inRestartOrder(upgraded);
    List<NodeSpec> masters = nodes.stream().filter(NodeSpec::isMaster).toList();
    // without any that answers there is one from before this upgrade began
    boolean answers =
        spec.masters().stream().anyMatch(facts::isReady)
            || facts.hostsOf(masters).noneMatch(host -> host.traces().isInUpgrade());
    Set<String> prepared =
        new HashSet<>(!masters.isEmpty() && answers ? Set.of(snapshot(ready)) : ready);
    // one that a run left half upgraded waits for nobody; each does the same when its turn comes
    if (facts.hostsOf(masters).noneMatch(host -> host.traces().isInUpgrade())) {
      masters.stream()
          .filter(facts::isReady)
          .forEach(master -> prepared.add(prepare(master, ready)));
    }
    addInTurns(
        nodes,
        Set.copyOf(prepared),
        (node, after) ->
            node.isMaster()
                ? upgradeMaster(node, node.equals(masters.getLast()), after)
                : upgradeWorker(node, after));
  }

  private String upgradeMaster(NodeSpec master, boolean isLast, Set<String> after) {
    String addons =
        "; then upgrade CoreDNS" + (spec.network().hasKubeProxy() ? " and kube-proxy" : "");
    return draft.add(
        MASTERS,
        master,
        StepReason.VERSION_DIFFERS,
        versions(master)
            + ": "
            + around(master, "restart the control plane and the kubelet")
            + (isLast ? addons : ""),
        disruption(master),
        after,
        new UpgradeAction.UpgradeMaster(master, binaries(master), drains.patience(master)));
  }

  private String upgradeWorker(NodeSpec worker, Set<String> after) {
    return draft.add(
        WORKERS,
        worker,
        StepReason.VERSION_DIFFERS,
        versions(worker) + ": " + around(worker, "restart the kubelet"),
        Disruption.NODE,
        after,
        new UpgradeAction.UpgradeWorker(worker, binaries(worker), drains.patience(worker)));
  }

  /**
   * Adds steps for the nodes whose kubelets have other settings than the file.
   *
   * @param ready the steps that the first of them waits for
   * @param prepared the steps after which a node's host has its files
   */
  public void configureKubelets(Set<String> ready, Function<NodeSpec, Set<String>> prepared) {
    BiFunction<NodeSpec, Set<String>, String> adding =
        (node, after) -> {
          // which settings are the host's own is written there before
          Set<String> all = new HashSet<>(after);
          all.addAll(prepared.apply(node));
          return configure(node, all);
        };
    addInTurns(spec.nodes().stream().filter(this::hasOtherSettings).toList(), ready, adding);
  }

  /**
   * Adds steps that reboot {@code names}: masters one at a time, then workers.
   *
   * @param ready the steps that the first of them waits for
   */
  public void reboot(Set<NodeName> names, Set<String> ready) {
    addInTurns(inRestartOrder(names), ready, this::reboot);
  }

  private List<NodeSpec> inRestartOrder(Set<NodeName> names) {
    return Stream.concat(
            spec.masters().stream().sorted(facts.restartOrder(spec)), spec.workers().stream())
        .filter(node -> names.contains(node.name()))
        .toList();
  }

  private String reboot(NodeSpec node, Set<String> after) {
    return draft.add(
        REBOOTS,
        node,
        StepReason.REBOOT_ASKED,
        around(node, "reboot the host"),
        disruption(node),
        after,
        new UpgradeAction.Reboot(node, drains.patience(node)));
  }

  /** Adds steps that update the operating systems of {@code names} in sequence, masters first. */
  public void updateOs(Set<NodeName> names, Set<String> ready) {
    Set<String> previous = ready;
    for (NodeSpec node : inRestartOrder(names)) {
      previous =
          Set.of(
              draft.add(
                  OS_UPDATES,
                  node,
                  StepReason.OS_UPDATE_ASKED,
                  "refresh the package lists; only if updates or a reboot are pending: "
                      + around(node, "remove old kernels, install the updates, reboot if needed")
                      + "; wait until the cluster is healthy",
                  disruption(node),
                  previous,
                  new UpgradeAction.UpdateOs(node, drains.patience(node))));
    }
  }

  private Disruption disruption(NodeSpec restarted) {
    return restarted.isMaster() && facts.members(spec).size() <= 2
        ? Disruption.CONTROL_PLANE
        : Disruption.NODE;
  }

  /** The phrase {@code restart}, with what becomes of the pods of {@code node} and of the API. */
  private String around(NodeSpec node, String restart) {
    String what =
        drains
            .patience(node)
            .map(most ->
                "drain the node (timeout %d s), %s, then uncordon the node and wait for the evicted pods"
                    .formatted(most.toSeconds(), restart))
            .orElse(restart);
    if (!node.isMaster()) {
      return what;
    }
    return what
        + (disruption(node) == Disruption.CONTROL_PLANE
            ? "; the API is unavailable during this step"
            : "; the other masters keep serving the API");
  }

  private String configure(NodeSpec node, Set<String> after) {
    return draft.add(
        KUBELETS,
        node,
        StepReason.SETTINGS_DIFFER,
        "restart the kubelet with %s; pods keep running".formatted(newSettings(node)),
        Disruption.NODE,
        after,
        new UpgradeAction.ConfigureKubelet(node));
  }

  /** What the file says otherwise than it did when it was last carried out. */
  private String newSettings(NodeSpec node) {
    Map<String, Object> now = spec.settingsOf(node).kubelet();
    Map<String, Object> old = recordedSettings(node).orElse(now);
    Set<String> keys = new TreeSet<>(now.keySet());
    keys.addAll(old.keySet());
    return keys.stream()
        .filter(key -> !Objects.equals(now.get(key), old.get(key)))
        .map(key ->
            "%s: %s (was %s)"
                .formatted(key, now.getOrDefault(key, "not set"), old.getOrDefault(key, "not set")))
        .reduce((one, other) -> one + ", " + other)
        .orElse("the settings in the cluster file");
  }

  /**
   * What a node was told last stands in a file there. One that was never told may have been off
   * when the settings changed. An upgrade brings them, too.
   */
  private boolean hasOtherSettings(NodeSpec node) {
    Optional<HostFacts> host = facts.host(node.name()).filter(HostFacts::isProvisioned);
    if (host.isEmpty() || upgraded.contains(node.name())) {
      return false;
    }
    if (host.get().installed().hasFile(HostPaths.KUBELET_BEFORE)) {
      return true; // a change of them did not end
    }
    HostSettings settings = host.get().settings();
    if (settings.nameserversGone().filter(gone -> hasOthers(node, gone, settings)).isPresent()) {
      return true;
    }
    String told = host.get().installed().files().get(HostPaths.KUBELET_SETTINGS);
    return told == null
        ? !spec.settingsOf(node).kubelet().isEmpty()
            || recordedSettings(node).filter(old -> !old.isEmpty()).isPresent()
        : !told.equals(KubeletSettings.file(spec, node.name()).sha256());
  }

  /** Whether kubelet would get another file with nameservers than {@code gone}. */
  private boolean hasOthers(NodeSpec node, String gone, HostSettings settings) {
    return !gone.equals(spec.settingsOf(node).nameserverFile().orElse(settings.resolvConf()));
  }

  private Optional<Map<String, Object>> recordedSettings(NodeSpec node) {
    return before.map(recorded -> recorded.settingsOf(node.name()).kubelet());
  }

  /** Adds a step for one master after the other, and then for the workers in a sliding window. */
  private void addInTurns(
      List<NodeSpec> nodes, Set<String> ready, BiFunction<NodeSpec, Set<String>, String> adding) {
    Set<String> previous = ready;
    for (NodeSpec master : nodes.stream().filter(NodeSpec::isMaster).toList()) {
      previous = Set.of(adding.apply(master, previous));
    }
    WorkerTurns turns = new WorkerTurns(spec, facts, nodes::contains);
    for (NodeSpec worker : nodes.stream().filter(node -> !node.isMaster()).toList()) {
      Set<String> before = turns.before();
      turns.add(adding.apply(worker, before.isEmpty() ? previous : before));
    }
  }

  private String snapshot(Set<String> after) {
    NodeSpec master =
        spec.masters().stream()
            .filter(one -> facts.stage(one) == Stage.PROVISIONED && facts.isReady(one))
            .findFirst()
            .orElseGet(() -> facts.founder(spec));
    return draft.add(
        MASTERS,
        new Step<>(
            // another one of that master may come before a join
            MASTERS + "/snapshot/" + master.name(),
            master.name().value(),
            StepReason.VERSION_DIFFERS,
            "save a verified etcd snapshot in /var/lib/mainstay/backup",
            Disruption.NONE,
            after,
            new Action.SnapshotEtcd(master, isUnderWay() ? "during-upgrade" : "before-upgrade")));
  }

  private String prepare(NodeSpec master, Set<String> after) {
    return draft.add(
        MASTERS,
        Steps.onNode(
            MASTERS + "/prepare",
            master,
            StepReason.VERSION_DIFFERS,
            "check that Kubernetes %s accepts the master's settings, without stopping anything"
                .formatted(spec.kubernetes()),
            Disruption.NONE,
            after,
            new UpgradeAction.PrepareMaster(master, binaries(master))));
  }

  private String versions(NodeSpec node) {
    return "upgrade from %s to %s"
        .formatted(
            facts
                .host(node.name())
                .flatMap(UpgradePath::runs)
                .map(KubernetesVersion::toString)
                .orElse("an unknown version"),
            spec.kubernetes());
  }

  /** The new binaries that its host does not run yet. */
  private List<Artifact> binaries(NodeSpec node) {
    return facts.host(node.name()).stream()
        .flatMap(host ->
            bundle.on(host.architecture()).artifactsFor(node.role()).stream()
                .filter(artifact -> !host.installed().artifacts().contains(artifact.sha256())))
        .filter(artifact -> artifact.kind() == Kind.BINARY)
        .toList();
  }
}
