package dev.mainstay.cluster.etcd.restore;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.etcd.BackupFile;
import dev.mainstay.cluster.etcd.BackupKeys;
import dev.mainstay.cluster.etcd.BackupRecord;
import dev.mainstay.cluster.etcd.Snapshot;
import dev.mainstay.cluster.etcd.VerifyBackup;
import dev.mainstay.cluster.etcd.members.EtcdError;
import dev.mainstay.cluster.etcd.members.EtcdView;
import dev.mainstay.cluster.etcd.members.ObserveEtcd;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.ReachablePlan;
import dev.mainstay.cluster.remote.Logins;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.RunListener;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StepResult;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Restores all etcd members from a snapshot. Names, certificates and workers are not changed. */
public record RestoreEtcd(Hosts hosts, Clock clock) {

  /**
   * A planned restore.
   *
   * @param sha256 the snapshot's digest
   * @param at when the snapshot was taken; empty if that is unknown
   * @param revision the revision of the snapshot; 0 if it is unknown because the restore is being
   *     resumed
   * @param now the current revision of etcd; 0 if that is unknown
   * @param goesOn whether it resumes an earlier run
   * @param endsOnly whether all masters already run on the restored data, so that no more data is
   *     replaced
   * @param without the unreachable masters that are skipped
   */
  public record Restore(
      ClusterSpec spec,
      String id,
      Plan<Action> plan,
      String sha256,
      Optional<Instant> at,
      long revision,
      long now,
      boolean goesOn,
      boolean endsOnly,
      List<NodeName> without,
      Snapshot snapshot) {
    public Restore {
      without = List.copyOf(without);
    }

    /** Whether the backup's encryption keys for Secrets replace those of the masters. */
    public boolean replacesEncryptionKeys() {
      return snapshot.encryptionConfig().isPresent();
    }
  }

  /**
   * Plans the restore of {@code path}; every byte of it is looked at, and changes nothing.
   *
   * @param identity the file of age's identities
   * @param freshId the id of the restore, if it does not go on with an earlier one
   * @throws Failure.Refused if it is not a verified snapshot of this cluster, or not all members
   *     can take part
   */
  public Restore plan(ClusterSpec spec, Path path, Optional<Path> identity, String freshId)
      throws InterruptedException {
    BackupFile file = BackupFile.open(path, identity);
    BackupFile.Checked checked = file.verified();
    EtcdView view = new ObserveEtcd(hosts).all(spec);
    String clusterId = view.clusterId();
    long revision;
    if (file.record().isPresent()) {
      BackupRecord record = file.record().get();
      if (!record.precedesAdoption()) {
        refuseOther(path, List.of(record.clusterId()), clusterId);
      }
      revision = record.revision();
    } else if (PlanRestore.hasBegun(view, checked.sha256())) {
      // it was verified then; by now no etcd may run that could do it again
      revision = 0;
    } else {
      VerifyBackup.Restored restored = restored(view, file, checked);
      refuseOther(path, restored.clusters(), clusterId);
      revision = restored.revision();
    }
    PlanRestore.Planned planned =
        new PlanRestore(view, workers(spec), checked.sha256(), revision, freshId).plan();
    return new Restore(
        spec,
        planned.id(),
        planned.plan(),
        checked.sha256(),
        file.record().map(BackupRecord::at),
        revision,
        view.newestRevision(),
        planned.goesOn(),
        planned.endsOnly(),
        planned.without().stream().map(NodeSpec::name).toList(),
        new Snapshot(
            VerifyBackup.stream(file),
            checked,
            file.record().filter(BackupRecord::precedesAdoption).isPresent() ? "-" : clusterId,
            BackupKeys.encryptionConfigOf(file, clusterId)));
  }

  /** The workers that let us in. */
  private List<NodeSpec> workers(ClusterSpec spec) throws InterruptedException {
    Set<NodeName> refused = Logins.refused(hosts, spec.workers()).keySet();
    return spec.workers().stream().filter(worker -> !refused.contains(worker.name())).toList();
  }

  /** Nobody verified it before us. */
  private VerifyBackup.Restored restored(EtcdView view, BackupFile file, BackupFile.Checked checked)
      throws InterruptedException {
    try {
      return new VerifyBackup(hosts)
          .restore(view, file, checked)
          .orElseThrow(() ->
              new Failure.Refused(
                  EtcdError.BACKUP_RECORD_MISSING,
                  file.path()
                      + " has no metadata file, and no master is reachable to verify the backup",
                  "Nothing was changed. Copy the metadata file to %s, or bring a master back."
                      .formatted(BackupFile.recordOf(file.path()))));
    } catch (Failure.Failed broken) {
      boolean served = view.facts().values().stream().anyMatch(one -> one.status().isPresent());
      throw new Failure.Refused(
          served ? broken.code() : EtcdError.BACKUP_RECORD_MISSING,
          String.valueOf(broken.getMessage()),
          served
              ? Message.of("Nothing was changed. %s", broken.remedy())
              : "Nothing was changed. The backup's metadata file is missing, and no running etcd member can verify the backup. Copy the metadata file from the backup's original directory to %s."
                  .formatted(BackupFile.recordOf(file.path())));
    }
  }

  private static void refuseOther(Path path, List<String> clusters, String ours) {
    if (!clusters.contains(ours)) {
      throw new Failure.Refused(
          EtcdError.BACKUP_OF_OTHER_CLUSTER,
          clusters.isEmpty()
              ? path + " has no metadata file, and the snapshot does not contain a cluster ID"
              : "%s is a snapshot of another cluster (id %s, not %s)"
                  .formatted(path, String.join(", ", clusters), ours),
          clusters.isEmpty()
              ? "Nothing was changed. Mainstay cannot tell whether the snapshot belongs to this cluster. Copy the backup's metadata file to %s, or use another backup of this cluster."
                  .formatted(BackupFile.recordOf(path))
              : "Nothing was changed. The Nodes, certificates and tokens in the snapshot would not"
                  + " match this cluster. Use a backup of this cluster.");
    }
  }

  /**
   * Carries it out; one result a step. Where it did not come to where masters start, it is undone:
   * the cluster then runs on what it had. Where nothing was prepared there is nothing to undo.
   *
   * @param told is told at its end what did not go well though it went on, and what the undoing
   *     did, a line each
   */
  public Map<Step<Action>, StepResult> run(
      Restore restore, List<RunListener<Action>> listeners, StopSignal stop, Consumer<Message> told)
      throws InterruptedException {
    List<String> warnings = new CopyOnWriteArrayList<>();
    EtcdSteps steps =
        new EtcdSteps(
            restore.spec(),
            new RemoteScripts(hosts, stop),
            new Observe(hosts, clock),
            restore.snapshot(),
            warnings::add);
    Map<Step<Action>, StepResult> results =
        new Apply<>(steps.guardedBy(stop), listeners, stop).run(restore.plan());
    warnings.stream().map(Message::from).forEach(told);
    // Data that was only prepared must be removed too, because it takes disk space.
    boolean hasBegun =
        hasRun(results, EtcdAction.Prepare.class) || hasRun(results, EtcdAction.Stop.class);
    if (!restore.goesOn() && hasBegun && !hasRun(results, EtcdAction.Start.class)) {
      undo(restore.spec(), stop, told);
    }
    return results;
  }

  private static boolean hasRun(
      Map<Step<Action>, StepResult> results, Class<? extends EtcdAction> type) {
    return results.entrySet().stream()
        .anyMatch(one ->
            type.isInstance(one.getKey().action())
                && one.getValue().outcome() != StepResult.Outcome.SKIPPED);
  }

  /**
   * Undoes it where that is safe, as {@link UndoEtcd} sees it anew: who lost the cluster's lock on
   * the way does not know how far somebody else has gone on with it.
   */
  private void undo(ClusterSpec spec, StopSignal stop, Consumer<Message> told)
      throws InterruptedException {
    try {
      Failure.throwIfPresent(stop.guardSays());
      StopSignal fresh = new StopSignal();
      UndoEtcd undoing = new UndoEtcd(hosts, clock);
      ReachablePlan undo = undoing.plan(spec, Set.of());
      List<Message> failed = new ArrayList<>();
      undo.unreachable().forEach(host -> failed.add(host.report()));
      new Apply<>(undoing.runner(spec, fresh), List.of(), fresh)
          .run(undo.plan()).values().stream()
              .filter(result -> !result.isDone())
              .forEach(result -> failed.add(result.report()));
      if (failed.isEmpty()) {
        told.accept(
            Message.of("the restore was rolled back: every master runs on its previous data"));
        return;
      }
      told.accept(
          Message.of(
              "the restore was not rolled back on every master; run %s to finish:",
              mainstay("etcd undo")));
      failed.forEach(told);
    } catch (Failure refused) {
      told.accept(Message.from("the restore was not rolled back: " + refused.getMessage()));
      told.accept(
          Message.of(
              "%s can roll back the restore, unless a master already runs with the restored data",
              mainstay("etcd undo")));
    }
  }
}
