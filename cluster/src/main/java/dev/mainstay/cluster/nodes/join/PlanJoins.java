package dev.mainstay.cluster.nodes.join;

import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.health.NodeRegistration;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Plans how the first master creates the cluster and how the other nodes join it.
 *
 * <p>A host with an unfinished init or join is cleaned up first. No host is initialized if a
 * provisioned master exists, and etcd members are added one at a time.
 *
 * @param prepared the ids of the steps that prepare a node's host
 */
public record PlanJoins(
    ClusterSpec spec,
    ClusterFacts facts,
    PlanDraft draft,
    Function<NodeSpec, Set<String>> prepared) {
  public static final String INIT = "masters/init";
  public static final String MASTERS = "masters/join";
  public static final String WORKERS = "workers/join";
  public static final String REGISTER = "nodes/register";
  private static final String CLEAN_UP = "hosts/clean-up";

  private NodeSpec founder() {
    return facts.founder(spec);
  }

  /** The step after which the cluster that this plan makes has a finished master. */
  public String foundersFinish() {
    return finishId(INIT, founder());
  }

  /**
   * Adds the steps that create the first master, unless it is already provisioned.
   *
   * @param rebuild from what a cluster is made anew
   */
  public void foundCluster(Optional<Rebuild> rebuild) {
    Optional<HostFacts> host = facts.host(founder().name());
    if (host.isEmpty() || host.get().isProvisioned()) {
      return;
    }
    Set<String> after = prepared.apply(founder());
    if (!facts.clusterExists()) {
      if (host.get().stage() == Stage.STARTED) {
        after = Set.of(cleanUp(INIT, founder(), after));
      }
      after =
          Set.of(
              draft.add(
                  INIT,
                  founder(),
                  StepReason.CLUSTER_MISSING,
                  "create the cluster with kubeadm init"
                      + rebuild
                          .map(from ->
                              ", using the keys and data of the backup from " + from.backup().at())
                          .orElse(
                              spec.security().encryptSecrets()
                                  ? ", and generate the key that encrypts Secrets"
                                  : ""),
                  Disruption.NONE,
                  after,
                  new JoinAction.Initialise(founder(), rebuild)));
    }
    finish(INIT, founder(), after);
  }

  private static String finishId(String phase, NodeSpec master) {
    return PlanDraft.id(phase, master) + "/finish";
  }

  private String finish(String phase, NodeSpec master, Set<String> after) {
    return draft.add(
        phase,
        new Step<>(
            finishId(phase, master),
            master.name().value(),
            StepReason.MASTER_NOT_FINISHED,
            "register the etcd member by name, and point the kubeconfigs and the local proxy to"
                + " this master",
            Disruption.NONE,
            after,
            new JoinAction.FinishMaster(master)));
  }

  /**
   * Joins the masters that are missing, one at a time.
   *
   * @param ready the steps after which the masters that are there serve
   * @return the steps after which all masters do
   */
  public Set<String> joinMasters(Set<String> ready) {
    Set<String> previous = ready;
    // a learner that an unfinished join left behind would hold up every join: all of them go first
    // The last one to start is the most likely to be unhealthy, which would block the other
    // removals.
    for (NodeSpec master : unfinished(Stage.STARTED).reversed()) {
      Set<String> after = new HashSet<>(prepared.apply(master));
      after.addAll(previous);
      previous = Set.of(cleanUp(MASTERS, master, after));
    }
    previous = snapshotOfOnlyCopy(previous);
    Optional<NodeSpec> overlapped = Optional.empty();
    Set<String> start = previous;
    for (NodeSpec master : joining()) {
      // An overlapping join also waits for all that the previous join waits for.
      start = new HashSet<>(overlapped.isPresent() ? start : previous);
      start.addAll(prepared.apply(master));
      Set<String> after = new HashSet<>(previous);
      if (facts.stage(master) == Stage.JOINED) {
        after.addAll(start);
      } else {
        after.add(
            draft.add(
                MASTERS,
                master,
                StepReason.NODE_MISSING,
                "join the control plane with kubeadm join",
                Disruption.NONE,
                start,
                new JoinAction.JoinMaster(master, overlapped)));
        // A cluster with data gets no further member until this master has proved to work.
        overlapped = Optional.of(master).filter(_ -> !facts.clusterExists());
      }
      previous = Set.of(finish(MASTERS, master, after));
    }
    return previous;
  }

  /**
   * Between one member and three there are two, of which neither can be lost: what etcd holds is
   * kept first.
   */
  private Set<String> snapshotOfOnlyCopy(Set<String> after) {
    Set<String> leaving = new HashSet<>();
    facts.removals().forEach(removal -> leaving.addAll(removal.memberIds()));
    boolean only =
        facts
            .api()
            .map(api -> new Quorum(api.members()).without(leaving).voters().size() == 1)
            .orElse(false);
    if (!only || unfinished(Stage.EMPTY, Stage.STARTED).isEmpty()) {
      return after;
    }
    return Set.of(
        draft.add(
            MASTERS,
            Steps.onNode(
                "masters/snapshot",
                founder(),
                StepReason.ONLY_COPY,
                "save a verified etcd snapshot in /var/lib/mainstay/backup",
                Disruption.NONE,
                after,
                new Action.SnapshotEtcd(founder(), "before-growth"))));
  }

  /** The masters besides the first that are not finished, in the order in which they join. */
  public List<NodeSpec> joining() {
    return unfinished(Stage.values());
  }

  /** Those of them that are at one of {@code stages}. */
  private List<NodeSpec> unfinished(Stage... stages) {
    return facts.reachable(spec.masters()).stream()
        .filter(master -> !master.equals(founder()))
        .filter(master -> List.of(stages).contains(facts.stage(master)))
        .filter(master -> facts.stage(master) != Stage.PROVISIONED)
        .toList();
  }

  private String cleanUp(String phase, NodeSpec node, Set<String> after) {
    return draft.add(
        phase,
        Steps.onNode(
            CLEAN_UP,
            node,
            StepReason.JOIN_UNFINISHED,
            "remove any leftover etcd member and Node object, then run kubeadm reset",
            Disruption.NODE,
            after,
            new JoinAction.CleanUp(node)));
  }

  /**
   * Joins the workers that are missing, side by side.
   *
   * @param founded the steps after which there is a finished master that answers
   */
  public void joinWorkers(Set<String> founded) {
    for (NodeSpec worker : spec.workers()) {
      Optional<HostFacts> host = facts.host(worker.name());
      if (host.isEmpty() || host.get().isProvisioned()) {
        continue;
      }
      Set<String> after = new HashSet<>(prepared.apply(worker));
      after.addAll(founded);
      if (host.get().stage() != Stage.EMPTY) {
        after = Set.of(cleanUp(WORKERS, worker, after));
      }
      draft.add(
          WORKERS,
          worker,
          StepReason.NODE_MISSING,
          "join the cluster with kubeadm join",
          Disruption.NONE,
          after,
          new JoinAction.JoinWorker(worker));
    }
  }

  /** The step after which the cluster has a second node that takes pods; empty without one. */
  public Optional<String> firstJoin() {
    return Stream.of(MASTERS, WORKERS)
        .flatMap(phase -> draft.steps(phase).stream())
        .filter(step ->
            step.action() instanceof JoinAction.FinishMaster
                || step.action() instanceof JoinAction.JoinWorker)
        // A worker joins in a fraction of a master's time.
        .min(
            Comparator.comparing(step ->
                !(step.action() instanceof JoinAction.JoinWorker(NodeSpec worker)
                    && worker.marks().taints().orElse(List.of()).isEmpty())))
        .map(Step::id);
  }

  /**
   * Registers the nodes again that somebody deleted, or that a restored backup did not have. If a
   * kubelet has done that by itself, its Node still needs its role and its pods their new range.
   */
  public void registerNodes(Set<String> ready) {
    for (NodeSpec node : spec.nodes()) {
      boolean isForgotten = facts.api().isPresent() && facts.kubeNode(spec, node).isEmpty();
      List<String> defects = NodeRegistration.defects(spec, facts, node);
      if (!facts.isProvisioned(node) || (!isForgotten && defects.isEmpty())) {
        continue;
      }
      boolean keepsPods =
          !isForgotten && NodeRegistration.otherPodRange(spec, facts, node).isEmpty();
      Set<String> after = new HashSet<>(prepared.apply(node));
      after.addAll(ready);
      draft.add(
          REGISTER,
          node,
          isForgotten ? StepReason.NODE_FORGOTTEN : StepReason.NODE_REGISTERED_AGAIN,
          isForgotten
              ? "restart the kubelet so that it registers the node again; its pods are recreated"
              : "%s (%s)"
                  .formatted(
                      keepsPods
                          ? "restore the labels and the taint of a master"
                          : "set the Node up again, and recreate its pods",
                      String.join("; ", defects)),
          keepsPods ? Disruption.NONE : Disruption.NODE,
          after,
          new Action.RegisterNode(node));
    }
  }
}
