package dev.mainstay.cluster.etcd.restore;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.etcd.members.EtcdError;
import dev.mainstay.cluster.etcd.members.EtcdFacts;
import dev.mainstay.cluster.etcd.members.EtcdFacts.Restoring;
import dev.mainstay.cluster.etcd.members.EtcdView;
import dev.mainstay.cluster.facts.ClusterIds;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.DnsName;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Mutable: plans the restore of all etcd members from a snapshot. Each instance makes one plan.
 *
 * <pre>
 * 1. While the cluster is running, save a verified snapshot of the current data if etcd responds.
 *    Then restore the snapshot into a new data directory on every master.
 * 2. Stop every master.                        when all are prepared
 * 3. Switch every master to the restored data. when all are stopped
 * 4. Start every master.                       when all have switched
 * 5. Register the nodes that are missing from the snapshot.
 * 6. Archive the old data, which finishes the restore.
 * 7. Verify the cluster, which apply can also do.
 * </pre>
 *
 * <p>Each stage waits for the previous one on all masters, so no master runs on restored data while
 * another could run on old data. Each host records its stage, so a later run with the same snapshot
 * resumes the same restore. Everything can be undone until stage 4 starts. After that, masters that
 * are lost are skipped, provided that the others form a quorum.
 */
public final class PlanRestore {

  static final String KEEP = "etcd/keep";
  static final String PREPARE = "etcd/prepare";
  static final String STOP = "etcd/stop";
  static final String SWAP = "etcd/swap";
  static final String START = "etcd/start";
  static final String ENDPOINT = "etcd/endpoint";
  static final String FINISH = "etcd/finish";
  static final String REGISTER = "nodes/register";

  /** More than anybody can have seen since: watchers never see time go back. */
  static final long BUMP = 1_000_000_000;

  private final EtcdView view;
  private final ClusterSpec spec;
  private final String sha256;
  private final long revision;
  private final String freshId;
  private final List<NodeSpec> workers;
  private final PlanDraft draft = new PlanDraft();

  /**
   * Prepares a plan.
   *
   * @param workers those that can be reached
   * @param sha256 the snapshot's
   * @param revision the snapshot's
   * @param freshId the id of a restore that does not go on with another
   */
  PlanRestore(EtcdView view, List<NodeSpec> workers, String sha256, long revision, String freshId) {
    this.workers = List.copyOf(workers);
    this.view = view;
    this.spec = view.spec();
    this.sha256 = sha256;
    this.revision = revision;
    this.freshId = freshId;
  }

  /**
   * A planned restore.
   *
   * @param goesOn whether it resumes an earlier run
   * @param endsOnly whether all masters already run on the restored data, so that no more data is
   *     replaced
   * @param without the unreachable masters that are skipped because the restore has already started
   *     others
   */
  record Planned(
      String id, boolean goesOn, boolean endsOnly, List<NodeSpec> without, Plan<Action> plan) {}

  /**
   * The plan.
   *
   * @throws Failure.Refused if not all members can be restored together
   */
  Planned plan() {
    List<NodeSpec> masters = masters();
    Optional<String> begun = begun(masters);
    String id = begun.orElse(freshId);
    List<NodeSpec> part =
        begun.isEmpty()
            ? masters
            : masters.stream().filter(master -> stepOf(master, id).isPresent()).toList();
    Set<String> prepared = new HashSet<>();

    if (begun.isEmpty()) {
      Set<String> keep =
          addPhase(
              KEEP,
              "back up the current data",
              view.healthy().isEmpty() ? List.of() : view.sources().stream().limit(1).toList(),
              "save a verified snapshot of the current data",
              Disruption.NONE,
              Set.of(),
              master -> new EtcdAction.Keep(master, id));
      prepared.addAll(keep);
      Set<String> prepare =
          addPhase(
              PREPARE,
              "prepare the snapshot on every master",
              masters,
              "upload the snapshot and restore it into a new data directory while etcd keeps"
                  + " running",
              Disruption.NONE,
              keep,
              master ->
                  new EtcdAction.Prepare(
                      master, id, spec.kubernetesName(master).value(), cluster(masters), bump()));
      prepared.addAll(prepare);
    }
    Set<String> stop =
        addPhase(
            STOP,
            "stop every master",
            before(part, id, Restoring.Step.SWAPPED),
            "stop the kubelet and the control plane; workloads keep running",
            Disruption.CONTROL_PLANE,
            prepared,
            master -> new EtcdAction.Stop(master, id));
    Set<String> swap =
        addPhase(
            SWAP,
            "switch to the restored data",
            before(part, id, Restoring.Step.SWAPPED),
            "replace the member's data with the restored data, and keep the old data",
            Disruption.CONTROL_PLANE,
            stop,
            master -> new EtcdAction.Swap(master, id));
    List<NodeSpec> starting = before(part, id, Restoring.Step.DONE);
    Set<String> start =
        addPhase(
            START,
            "start every master",
            starting,
            "start the control plane with the restored data and wait until etcd and the API"
                + " respond",
            Disruption.CONTROL_PLANE,
            swap,
            master ->
                new EtcdAction.Start(
                    master,
                    id,
                    starting.subList(0, starting.indexOf(master)).stream()
                        .map(spec::dnsName)
                        .map(DnsName::value)
                        .toList()));
    afterStart(id, masters, part, start);
    return new Planned(
        id,
        begun.isPresent(),
        begun.isPresent() && allServe(part),
        isDispensable() ? unreached() : List.of(),
        draft.plan());
  }

  private void afterStart(
      String id, List<NodeSpec> masters, List<NodeSpec> part, Set<String> start) {

    Set<String> endpoint =
        addPhase(
            ENDPOINT,
            "keep the cluster's endpoint",
            ClusterIds.isAdopted(view.clusterId()) ? masters.subList(0, 1) : List.of(),
            "if the snapshot is from before the adoption, point kube-proxy and the ConfigMap"
                + " cluster-info to the current endpoint",
            Disruption.NONE,
            start,
            EtcdAction.KeepEndpoint::new);
    Set<String> register =
        addPhase(
            REGISTER,
            "register nodes that joined after the snapshot",
            Stream.concat(masters.stream(), workers.stream()).toList(),
            "restart the kubelet and the pods if the node is missing from the snapshot or had a"
                + " different pod CIDR",
            Disruption.NODE,
            endpoint.isEmpty() ? start : endpoint,
            Action.RegisterNode::new);
    Set<String> finish =
        addPhase(
            FINISH,
            "archive the old data",
            before(part, id, Restoring.Step.DONE),
            "move the old data to /var/lib/mainstay/backup",
            Disruption.NONE,
            // a node that does not register is waited for by the same restore, run again
            register,
            master -> new EtcdAction.Finish(master, id));
    draft.show(VerifyCluster.ID, VerifyCluster.TITLE);
    draft.add(VerifyCluster.ID, VerifyCluster.step(StepReason.RESTORE_ASKED, finish));
  }

  /** The masters that have a member, each of which must take part; but see isDispensable. */
  private List<NodeSpec> masters() {
    Set<String> memberNames = memberNames();
    List<NodeSpec> unreached = isDispensable() ? List.of() : unreached();
    List<NodeSpec> masters = new ArrayList<>();
    List<String> lacking = new ArrayList<>();
    for (NodeSpec master : spec.masters()) {
      String name = spec.kubernetesName(master).value();
      Optional<EtcdFacts> facts = view.of(master);
      if (facts.isEmpty()) {
        // whoever cannot be asked would keep its old data
        if (unreached.contains(master)) {
          Failure why = view.unreachable().get(master.name());
          lacking.add(why == null ? master.name().value() : String.valueOf(why.getMessage()));
        }
      } else if (facts.get().stage() == Stage.PROVISIONED) {
        masters.add(master);
      } else if (memberNames.contains(name) || facts.get().stage() == Stage.JOINED) {
        lacking.add(master.name() + " is not fully provisioned");
      }
    }
    if (masters.isEmpty() && view.unreachable().isEmpty() && !lacking.isEmpty()) {
      throw new Failure.Refused(
          EtcdError.CLUSTER_NOT_PROVISIONED,
          String.join("\n", lacking),
          Message.of(
              "Nothing was changed. Run %s to finish creating the cluster first.",
              mainstay("apply")));
    }
    if (!lacking.isEmpty()) {
      throw new Failure.Refused(
          EtcdError.RESTORE_NEEDS_ALL_MEMBERS,
          "a restore needs every etcd member, because a missing member would come back with its old"
              + " data:\n"
              + String.join("\n", lacking),
          Message.of(
              "Nothing was changed. Bring each unreachable master back, and finish any incomplete"
                  + " join with %s. If a master is permanently lost, delete it from the cluster"
                  + " file and run %s first. If etcd has no quorum without the lost masters, run %s"
                  + " and then restore.\n"
                  + "To roll back an interrupted restore, run %s. That is no longer possible once a"
                  + " master runs with the restored data. In that case, run the restore again; a"
                  + " majority of the masters is then enough.",
              mainstay("apply"),
              mainstay("apply --remove NAME"),
              mainstay("etcd recover"),
              mainstay("etcd undo")));
    }
    view.refuseStrangers(view.members());
    if (masters.isEmpty()) {
      throw new Failure.Refused(
          EtcdError.CLUSTER_NOT_PROVISIONED,
          "no master has an etcd member",
          Message.of(
              "Nothing was changed. Run %s to create the cluster first.", mainstay("apply")));
    }
    return masters;
  }

  /** The masters that cannot be asked and may be members. */
  private List<NodeSpec> unreached() {
    Set<String> memberNames = memberNames();
    return spec.masters().stream()
        .filter(master -> view.of(master).isEmpty())
        .filter(master ->
            memberNames.isEmpty() || memberNames.contains(spec.kubernetesName(master).value()))
        .toList();
  }

  private Set<String> memberNames() {
    return view.members().stream().map(EtcdFacts.Member::name).collect(Collectors.toSet());
  }

  /**
   * Whether masters that cannot be reached may be left out: where the restore of this snapshot has
   * started one, all had put their old data aside before; and with a quorum the others go on.
   */
  private boolean isDispensable() {
    Set<String> started = new HashSet<>();
    Set<String> unfinished = new HashSet<>();
    for (NodeSpec master : view.reachable()) {
      view.restore(master)
          .filter(one -> one.isOf(sha256))
          .ifPresent(one -> {
            if (one.step().compareTo(Restoring.Step.STARTED) >= 0) {
              started.add(one.id());
            }
            if (one.isUnfinished()) {
              unfinished.add(one.id());
            }
          });
    }
    return unfinished.stream()
        .filter(started::contains)
        .anyMatch(id ->
            view.reachable().stream().filter(master -> stepOf(master, id).isPresent()).count()
                >= view.quorum());
  }

  /** The id of the restore that a run before this one began to carry out and did not end. */
  private Optional<String> begun(List<NodeSpec> masters) {
    Set<String> ids = new HashSet<>();
    for (NodeSpec master : masters) {
      view.restore(master)
          .filter(one -> one.isUnfinished() && one.step() != Restoring.Step.PREPARED)
          .ifPresent(one -> {
            if (one.isOf(sha256)) {
              ids.add(one.id());
            } else if (!serves(master, one)) {
              throw new Failure.Refused(
                  EtcdError.RESTORE_CONFLICT,
                  one.isRecovery()
                      ? "%s: an earlier recovery (%s) has not finished"
                          .formatted(master.name(), one.id())
                      : "%s: an earlier restore of a different snapshot has not finished (%s, snapshot SHA-256 %s)"
                          .formatted(master.name(), one.id(), one.snapshot().orElse("")),
                  Message.of(
                      one.isRecovery()
                          ? "Finish that recovery first with %s, or roll it back with %s."
                          : "Finish that restore first by running %s with the earlier snapshot, or"
                              + " roll the restore back with %s.",
                      mainstay(one.isRecovery() ? "etcd recover" : "etcd restore FILE"),
                      mainstay("etcd undo")));
            }
          });
    }
    if (ids.size() > 1) {
      throw new Failure.Refused(
          EtcdError.RESTORE_CONFLICT,
          "different restores are in progress on the masters: " + String.join(", ", ids),
          Message.of(
              "Nothing was changed. Run %s to roll them back. A rollback is not possible if a"
                  + " master already runs with restored data. In that case, read"
                  + " /var/lib/mainstay/etcd-restore/state on each master to see the ID and the"
                  + " stage of its restore.",
              mainstay("etcd undo")));
    }
    ids.forEach(id -> refuseHalf(masters, id));
    return ids.stream().findFirst();
  }

  /** Whether a run before this one began to restore the snapshot with {@code sha256}. */
  static boolean hasBegun(EtcdView view, String sha256) {
    return view.facts().values().stream()
        .flatMap(one -> one.restore().stream())
        .filter(one -> one.isUnfinished() && one.step() != Restoring.Step.PREPARED)
        .anyMatch(one -> one.isOf(sha256));
  }

  /** Whether a master that was started on new data does what it should: it only was not noted. */
  private boolean serves(NodeSpec master, Restoring restore) {
    return restore.step() == Restoring.Step.STARTED && view.hostMatches(master, EtcdFacts::healthy);
  }

  private boolean allServe(List<NodeSpec> masters) {
    return masters.stream()
        .allMatch(master ->
            view.restore(master)
                .map(one -> one.step() == Restoring.Step.DONE || serves(master, one))
                .orElse(false));
  }

  /** All take part in restore {@code id}; but those that joined once the others were well again. */
  private void refuseHalf(List<NodeSpec> masters, String id) {
    List<NodeSpec> part =
        masters.stream().filter(master -> stepOf(master, id).isPresent()).toList();
    boolean allServe = allServe(part);
    for (NodeSpec master : masters) {
      if (!part.contains(master) && !allServe) {
        boolean othersWentOn = !view.healthy().isEmpty();
        String names = RecoveryGuard.names(part);
        boolean started =
            part.stream()
                .anyMatch(one ->
                    stepOf(one, id)
                        .map(step -> step.compareTo(Restoring.Step.STARTED) >= 0)
                        .orElse(false));
        throw new Failure.Refused(
            EtcdError.RESTORE_CONFLICT,
            "a restore (%s) is in progress on %s, but %s is not part of it"
                .formatted(id, names, master.name()),
            started && othersWentOn
                ? Message.of(
                    "Nothing was changed. The restored data is only on %s; the rest of the cluster"
                        + " still runs with the old data. To discard the restored data and rejoin"
                        + " %s, run %s.",
                    names, names, mainstay("apply --replace " + names.replace(", ", " --replace ")))
                : Message.of(
                    "Nothing was changed. Run %s to roll back the unfinished restore, then restore"
                        + " again.",
                    mainstay("etcd undo")));
      }
    }
  }

  private Optional<Restoring.Step> stepOf(NodeSpec master, String id) {
    return view.restore(master).filter(one -> one.id().equals(id)).map(Restoring::step);
  }

  /** Those that have not come to {@code step} of restore {@code id}. */
  private List<NodeSpec> before(List<NodeSpec> masters, String id, Restoring.Step step) {
    return masters.stream()
        .filter(master -> stepOf(master, id).map(is -> is.compareTo(step) < 0).orElse(true))
        .toList();
  }

  /** Enough that the restored revision is ahead of every one that anybody has seen. */
  private long bump() {
    return Math.max(0, view.newestRevision() - revision) + BUMP;
  }

  private String cluster(List<NodeSpec> masters) {
    return masters.stream()
        .map(master -> spec.kubernetesName(master) + "=https://" + spec.dnsName(master) + ":2380")
        .collect(Collectors.joining(","));
  }

  /** Adds a phase with one step for each node, and returns the IDs of the steps. */
  private Set<String> addPhase(
      String path,
      String title,
      List<NodeSpec> nodes,
      String what,
      Disruption disrupts,
      Set<String> after,
      Function<NodeSpec, Action> action) {
    draft.show(path, title);
    for (NodeSpec node : nodes) {
      draft.add(path, node, StepReason.RESTORE_ASKED, what, disrupts, after, action.apply(node));
    }
    return draft.ids(path);
  }
}
