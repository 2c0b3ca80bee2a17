package dev.mainstay.cluster.etcd.restore;

import dev.mainstay.cluster.etcd.members.EtcdFacts;
import dev.mainstay.cluster.etcd.members.EtcdFacts.Restoring;
import dev.mainstay.cluster.etcd.members.EtcdView;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Mutable: plans how a cluster continues with one surviving master after etcd has permanently lost
 * its quorum. Each instance makes one plan.
 *
 * <pre>
 * 1. {@link RecoveryGuard} refuses while a quorum exists or could exist. Before it changes
 *    anything, the survivor probes the masters that the control machine cannot reach.
 * 2. Choose the survivor with the newest data. Members apply only what a quorum has committed,
 *    so the longer log contains the shorter one.
 * 3. Rebuild it as a single-member cluster, and keep its old data.
 * 4. Stop the other survivors and move their data away. The next apply rejoins them.
 * 5. Delete the Nodes of all other masters by name.
 * </pre>
 */
final class PlanRecovery {
  static final String REBUILD = "etcd/rebuild";
  static final String FORGET = "etcd/forget";
  static final String SET_ASIDE = "etcd/set-aside";
  static final String ANSWER = "workers/answer";

  private final EtcdView view;
  private final ClusterSpec spec;
  private final Set<NodeName> lost;
  private final List<NodeSpec> workers;
  private final String freshId;
  private final RecoveryGuard guard;
  private final PlanDraft draft = new PlanDraft();

  /**
   * Prepares a plan.
   *
   * @param lost masters that the user gives up although they can be reached
   * @param answering workers through whose local proxy a ready API answers
   * @param workers those that can be reached
   */
  PlanRecovery(
      EtcdView view,
      Set<NodeName> lost,
      List<NodeSpec> answering,
      List<NodeSpec> workers,
      String freshId) {
    this.view = view;
    this.spec = view.spec();
    this.lost = Set.copyOf(lost);
    this.workers = List.copyOf(workers);
    this.freshId = freshId;
    this.guard = new RecoveryGuard(view, lost, answering);
  }

  /**
   * A planned recovery.
   *
   * @param survivor the master that is rebuilt
   * @param revision the revision of its data; 0 if that is unknown
   * @param others the other survivors, which will rejoin
   * @param givenUp the masters that are permanently lost
   * @param fromFile whether its etcd does not respond, so that its database file may have to be
   *     used
   * @param goesOn whether it continues an interrupted recovery
   * @param startsOnly whether an earlier run rebuilt it, so that this run only starts it and the
   *     next run finds its members
   * @param unreached the unreachable masters that were not named as lost. The survivor probes them
   *     and refuses if one is running
   */
  record Planned(
      NodeSpec survivor,
      long revision,
      List<NodeSpec> others,
      List<NodeSpec> givenUp,
      boolean fromFile,
      boolean goesOn,
      boolean startsOnly,
      List<NodeSpec> unreached,
      Plan<Action> plan) {}

  /**
   * The plan.
   *
   * @throws Failure.Refused while a quorum is alive or could be, or where nothing survived
   */
  Planned plan() {
    view.clusterId();
    guard.refuseUnseen();
    guard.refuseServing();
    Optional<NodeSpec> begun = begun();
    if (begun.isPresent() && isStarted(begun.get()) && view.status(begun.get()).isEmpty()) {
      return startAlone(begun.get());
    }
    List<NodeSpec> rebuilt = begun.map(this::rebuiltWith).orElse(List.of());
    List<NodeSpec> survivors = survivors();
    if (begun.isPresent()) {
      guard.refuseQuorumBeside(begun.get(), isStarted(begun.get()), rebuilt);
    } else {
      guard.refuseStrangers();
      guard.refuseQuorum(survivors);
      guard.refuseUnknown(survivors);
      guard.refuseNone(survivors);
    }
    NodeSpec survivor = begun.orElseGet(() -> newest(survivors));
    String id =
        begun.flatMap(view::of).flatMap(EtcdFacts::restore).map(Restoring::id).orElse(freshId);
    List<NodeSpec> others =
        view.reachable().stream()
            .filter(master -> !master.equals(survivor) && !rebuilt.contains(master))
            .filter(master ->
                view.hostMatches(master, one -> one.hasData() || one.stage() != Stage.EMPTY))
            .toList();
    List<NodeSpec> givenUp =
        spec.masters().stream()
            .filter(master -> !master.equals(survivor) && !others.contains(master))
            .filter(master -> !rebuilt.contains(master))
            .toList();
    return new Planned(
        survivor,
        view.revision(survivor).orElse(0),
        others,
        givenUp,
        view.status(survivor).isEmpty(),
        begun.isPresent(),
        false,
        unreached(),
        steps(survivor, id, others, givenUp));
  }

  /**
   * Starts it and leaves all others alone: while its etcd does not answer nobody can tell who is in
   * its cluster. The next run sees that.
   */
  private Planned startAlone(NodeSpec begun) {
    String id = view.restore(begun).orElseThrow().id();
    draft.show(REBUILD, "start the surviving master");
    draft.add(
        REBUILD,
        begun,
        StepReason.QUORUM_LOST,
        "start etcd with the rebuilt data; the recovery then needs a second run"
            + " of this command",
        Disruption.NONE,
        Set.of(),
        rebuild(begun, id, List.of()));
    return new Planned(begun, 0, List.of(), List.of(), true, true, true, List.of(), draft.plan());
  }

  private Action rebuild(NodeSpec master, String id, List<NodeSpec> unreached) {
    return new EtcdAction.Rebuild(
        master, id, spec.kubernetesName(master).value(), PlanRestore.BUMP, unreached);
  }

  private List<NodeSpec> unreached() {
    return spec.masters().stream()
        .filter(master -> view.of(master).isEmpty() && !lost.contains(master.name()))
        .toList();
  }

  /** The masters in the cluster that the recovery of {@code begun} has made, if it came so far. */
  private List<NodeSpec> rebuiltWith(NodeSpec begun) {
    Optional<String> cluster = view.status(begun).map(EtcdFacts.Status::clusterId);
    if (!isStarted(begun) || cluster.isEmpty()) {
      return List.of();
    }
    return view.reachable().stream()
        .filter(master -> view.status(master).map(EtcdFacts.Status::clusterId).equals(cluster))
        .toList();
  }

  private boolean isStarted(NodeSpec begun) {
    return view.restore(begun)
        .filter(restore -> restore.step() == Restoring.Step.STARTED)
        .isPresent();
  }

  private Plan<Action> steps(
      NodeSpec survivor, String id, List<NodeSpec> others, List<NodeSpec> givenUp) {

    // their data is needed if the survivor cannot be rebuilt, so they are stopped after it; unless
    // they could form a quorum meanwhile: a majority of the members, or one that was rebuilt
    boolean asideFirst =
        others.size() >= view.quorum() || others.stream().anyMatch(other -> isRebuilt(view, other));

    Set<String> rebuilt = Set.of(PlanDraft.id(REBUILD, survivor));
    for (NodeSpec other : others) {
      draft.add(
          SET_ASIDE,
          other,
          StepReason.QUORUM_LOST,
          "stop the master, archive its old etcd data and run kubeadm reset so that the master"
              + " can rejoin",
          Disruption.NODE,
          asideFirst ? Set.of() : rebuilt,
          new EtcdAction.SetAside(other, id));
    }
    if (asideFirst) {
      draft.show(SET_ASIDE, "reset the other surviving masters");
    }
    draft.show(REBUILD, "rebuild etcd on the surviving master");
    draft.add(
        REBUILD,
        survivor,
        StepReason.QUORUM_LOST,
        "create a single-member etcd cluster from this master's data, and keep a copy of that"
            + " data",
        Disruption.CONTROL_PLANE,
        asideFirst ? draft.ids() : Set.of(),
        rebuild(survivor, id, unreached()));
    if (!asideFirst) {
      draft.show(SET_ASIDE, "reset the other surviving masters");
    }
    List<String> names =
        spec.masters().stream()
            .filter(master -> others.contains(master) || givenUp.contains(master))
            .map(spec::kubernetesName)
            .map(KubernetesName::value)
            .toList();
    if (!names.isEmpty()) {
      draft.show(FORGET, "delete the Nodes of the other masters");
      // deleting a Node deletes its pods, so the other survivors are stopped first
      draft.add(
          FORGET,
          Steps.onCluster(
              FORGET,
              StepReason.QUORUM_LOST,
              "delete the Node objects of " + String.join(", ", names),
              draft.ids(),
              new EtcdAction.ForgetNodes(survivor, names)));
    }
    draft.show(PlanRestore.FINISH, "finish the recovery");
    draft.add(
        PlanRestore.FINISH,
        survivor,
        StepReason.QUORUM_LOST,
        "mark the recovery as finished; the old data is kept in" + " /var/lib/mainstay/backup",
        Disruption.NONE,
        draft.ids(),
        new EtcdAction.Finish(survivor, id));
    draft.show(ANSWER, "check API access from the workers");
    for (NodeSpec worker : workers) {
      draft.add(
          ANSWER,
          worker,
          StepReason.QUORUM_LOST,
          "wait until the API responds through the local proxy",
          Disruption.NONE,
          rebuilt,
          new EtcdAction.Answer(worker));
    }
    return draft.plan();
  }

  /** Whether an unfinished recovery has made it a cluster of its own. */
  static boolean isRebuilt(EtcdView view, NodeSpec master) {
    return view.restore(master)
        .filter(one -> one.isUnfinished() && one.isRecovery())
        .map(one -> one.step().compareTo(Restoring.Step.SWAPPED) >= 0)
        .orElse(false);
  }

  /** The master whose recovery an earlier run began and did not finish; not one that is lost. */
  private Optional<NodeSpec> begun() {
    List<NodeSpec> begun = new ArrayList<>();
    for (NodeSpec master : view.reachable()) {
      if (lost.contains(master.name())) {
        continue; // it is removed like any other
      }
      Optional<Restoring> restore = view.restore(master);
      if (restore.isEmpty()
          || !restore.get().isUnfinished()
          // its etcd may have gone on since, so the prepared data is outdated
          || restore.get().step() == Restoring.Step.PREPARED) {
        continue;
      }
      if (!restore.get().isRecovery()) {
        if (restore.get().step() == Restoring.Step.STARTED) {
          continue; // the restored data is its data now
        }
        throw RecoveryGuard.unfinishedRestore(master, restore.get());
      }
      begun.add(master);
    }
    RecoveryGuard.refuseSeveral(begun);
    return begun.stream().findFirst();
  }

  /** The masters that have data and are not given up, in the file's order. */
  private List<NodeSpec> survivors() {
    return view.reachable().stream()
        .filter(master -> view.hostMatches(master, EtcdFacts::hasData))
        .filter(master -> !lost.contains(master.name()))
        .toList();
  }

  private NodeSpec newest(List<NodeSpec> survivors) {
    return survivors.stream()
        .max(
            Comparator.comparingLong((NodeSpec master) -> view.revision(master).orElse(-1))
                .thenComparingLong(
                    master -> view.status(master).map(EtcdFacts.Status::applied).orElse(0L))
                .thenComparingInt(master -> -survivors.indexOf(master)))
        .orElseThrow();
  }
}
