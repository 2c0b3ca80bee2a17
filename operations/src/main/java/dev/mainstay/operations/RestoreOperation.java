package dev.mainstay.operations;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.changes.ApplyChanges;
import dev.mainstay.cluster.changes.ApplyContext;
import dev.mainstay.cluster.changes.Changes;
import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.etcd.BackupSource;
import dev.mainstay.cluster.etcd.ClusterBackup;
import dev.mainstay.cluster.etcd.restore.MastersLeft;
import dev.mainstay.cluster.etcd.restore.RestoreEtcd;
import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.cluster.pipeline.Scope;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.SuggestedCommand;
import dev.mainstay.operations.apply.NodeRound;
import dev.mainstay.operations.run.ApplyLoop;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.LockedPlan;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Operation;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.PlanRunner;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.RunObserver;
import dev.mainstay.operations.run.RunResult;
import dev.mainstay.operations.volumes.VolumeOperation;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Shell;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Restores etcd from a backup. What happens depends on the masters that are left:
 *
 * <pre>
 * some:  all of them switch to the data of the backup in one plan.
 * none:  the first master is rebuilt from the backup, and an apply then adds the other nodes.
 * begun: an earlier run has rebuilt the first master, so only the apply is left.
 * </pre>
 */
public final class RestoreOperation implements Operation {
  private static final String COMMAND = "etcd restore";
  private static final String LATER_WRITES =
      "Data written since that restore is kept. To restore the backup a second time, run the same"
          + " command again after this run has finished.";

  /**
   * The add-ons return with the backup. A chart that is unavailable must not keep nodes from
   * joining.
   */
  public static final RunOptions REJOIN =
      RunOptions.NONE.without(Scope.Work.ADDONS).without(Scope.Work.LOAD_BALANCER);

  private final ManagedCluster cluster;
  private final String backup;
  private final Optional<Path> identity;
  private final Set<NodeName> replaced;

  /**
   * Prepares a restore.
   *
   * @param identity the age identity file, if the backup is encrypted
   * @param replaced masters that have a new machine; allowed only if no master is left
   */
  public RestoreOperation(
      ManagedCluster cluster, Path backup, Optional<Path> identity, Set<NodeName> replaced) {
    this(cluster, backup.toString(), identity, replaced);
  }

  /**
   * The same for a backup that may be stored on a master or in the bucket.
   *
   * @param backup a path, a name or reference from {@link BackupOperation#list}, or {@code latest}
   */
  public RestoreOperation(
      ManagedCluster cluster, String backup, Optional<Path> identity, Set<NodeName> replaced) {
    RunOptions.NONE.replacing(replaced).requireNodesIn(cluster.spec());
    this.cluster = cluster.with(cluster.servers().usedBy(cluster.spec()));
    this.backup = backup;
    this.identity = identity;
    this.replaced = Set.copyOf(replaced);
  }

  @Override
  public Proposal plan() throws InterruptedException {
    try (BackupSource source = source();
        Hosts hosts = cluster.connect(replaced)) {
      MastersLeft masters = new MastersLeft(hosts, cluster.clock());
      masters.refuseOtherMachines(cluster.spec());
      return switch (masters.look(cluster.spec())) {
        case SOME -> restore(hosts, source, RunObserver.NONE).proposal();
        case BEGUN ->
            NodeRound.of(cluster, REJOIN).preview(Consent.Level.REVIEWED, false).proposal();
        case NONE -> {
          ClusterBackup from = ClusterBackup.open(source.file(hosts, true), identity);
          yield rebuild(
              source,
              from,
              cluster.changes(hosts).plan(cluster.spec(), cluster.bundles(), firstMaster(from)));
        }
      };
    }
  }

  @Override
  public RunResult run(Approval approval, RunObserver observer, StopSignal stop)
      throws InterruptedException {
    PlanRunner runner = new PlanRunner(cluster, approval, observer, stop);
    Attempt attempt;
    PlanResult result;
    try (BackupSource source = source()) {
      attempt = new Attempt(source, observer);
      result = runner.run(COMMAND, replaced, attempt);
    }
    if (result.isDone() && attempt.left != MastersLeft.Left.SOME) {
      if (attempt.left == MastersLeft.Left.NONE) {
        // workers that find no API server for minutes lose their pods, so do not wait for an answer
        runner.approveRemainingPlans();
      }
      new ApplyLoop(runner, "apply").run(NodeRound.of(cluster, REJOIN));
    }
    if (runner.result().exitCode() == 0 && cluster.spec().has(BuiltInAddon.LOCAL_STORAGE)) {
      runner.approveRemainingPlans();
      VolumeOperation.follow(cluster).run(runner);
    }
    return runner.result();
  }

  private BackupSource source() {
    return new BackupSource(cluster.spec(), cluster.home(), cluster.clock(), backup, identity);
  }

  /** Mutable: makes the first plan, and remembers which masters were left. */
  private final class Attempt implements LockedPlan.Source {
    private final BackupSource source;
    private final RunObserver observer;
    private MastersLeft.Left left = MastersLeft.Left.SOME;

    Attempt(BackupSource source, RunObserver observer) {
      this.source = source;
      this.observer = observer;
    }

    @Override
    public LockedPlan open(Hosts hosts) throws InterruptedException {
      MastersLeft masters = new MastersLeft(hosts, cluster.clock());
      masters.refuseOtherMachines(cluster.spec());
      LockedPlan locked =
          LockedPlan.take(
              cluster,
              hosts,
              () -> {
                left = masters.look(cluster.spec());
                return left == MastersLeft.Left.SOME
                    ? restore(hosts, source, observer)
                    : nothingToRestore(source);
              });
      if (left != MastersLeft.Left.NONE) {
        return locked;
      }
      // the rebuild is an apply, which takes the lock itself
      locked.close();
      ClusterBackup from = ClusterBackup.open(source.file(hosts, true), identity);
      ApplyChanges.Run run =
          cluster.changes(hosts).begin(cluster.spec(), cluster.bundles(), firstMaster(from));
      return LockedPlan.of(run, rebuild(source, from, run.changes()), Map.of());
    }
  }

  private PreparedPlan restore(Hosts hosts, BackupSource source, RunObserver observer)
      throws InterruptedException {
    if (!replaced.isEmpty()) {
      throw new Failure.Usage(
          GeneralError.USAGE,
          "--replace is only for a cluster that has lost all of its masters, but this cluster still"
              + " has a master",
          Message.of(
              "Nothing was restored. Run the command again without `--replace`. To replace a master"
                  + " after the restore, run %s.",
              mainstay("apply --replace NAME")));
    }
    RestoreEtcd restore = new RestoreEtcd(hosts, cluster.clock());
    RestoreEtcd.Restore planned =
        restore.plan(
            cluster.spec(),
            source.file(hosts, false),
            identity,
            RunIds.create("restore", cluster.clock()));
    String danger =
        planned.endsOnly()
            ? "This completes a restore of etcd in cluster " + cluster.spec().name() + "."
            : "This replaces the etcd data of cluster %s with the backup%s."
                .formatted(cluster.spec().name(), planned.at().map(at -> " from " + at).orElse(""));
    Proposal proposal =
        new Proposal(
                cluster.spec(),
                planned.plan(),
                notes(source, planned),
                Optional.of(danger),
                new Proposal.Wording(success(planned), command(source)))
            .using(List.of(planned.sha256()));
    return PreparedPlan.of(
        proposal, (listeners, stop) -> restore.run(planned, listeners, stop, observer::note));
  }

  private PreparedPlan nothingToRestore(BackupSource source) {
    Message state =
        Message.from(
            "The first master has already been rebuilt. Mainstay now joins the other nodes.");
    return PreparedPlan.of(
        new Proposal(
            cluster.spec(),
            new Plan<>(List.of()),
            List.of(),
            new Proposal.Wording(state, state, command(source))),
        (_, _) -> Map.of());
  }

  /** The plan that creates the first master from a backup, and prepares the other new hosts. */
  public static ApplyContext firstMaster(ClusterBackup from) {
    return ApplyContext.of(
        REJOIN.rebuildingFrom(from).onlyPhases(List.of("hosts", "masters/init")),
        Consent.Level.REVIEWED);
  }

  private Proposal rebuild(BackupSource source, ClusterBackup from, Changes changes) {
    String danger =
        "Cluster %s has no master left. This rebuilds it on %s, using the backup taken at %s. The old masters must never be started again."
            .formatted(
                cluster.spec().name(), cluster.spec().masters().getFirst().name(), from.at());
    return new Proposal(
            changes.spec(),
            changes.plan(),
            Stream.concat(changes.warnings().stream(), cluster.servers().warnings().stream())
                .toList(),
            List.of(),
            chosen(source),
            Optional.of(danger),
            new Proposal.Wording(
                Message.from(
                    "The cluster is running again on one master. Mainstay now joins the other"
                        + " nodes."),
                command(source)))
        .using(changes.contents());
  }

  private SuggestedCommand command(BackupSource source) {
    return mainstay(
        COMMAND
            + " "
            + Shell.word(source.name())
            + identity.map(file -> " --identity " + Shell.word(file.toString())).orElse("")
            + RunOptions.options("--replace", replaced));
  }

  private List<Message> chosen(BackupSource source) {
    return source.name().equals(backup)
        ? List.of()
        : List.of(Message.of("The backup is %s.", source.name()));
  }

  private List<Message> notes(BackupSource source, RestoreEtcd.Restore planned) {
    List<Message> notes = new ArrayList<>(chosen(source));
    if (planned.endsOnly()) {
      notes.add(
          Message.of(
              "An earlier attempt (%s) has already restored this backup, and all masters are"
                  + " serving its data. Only the remaining steps run now. %s",
              planned.id(), LATER_WRITES));
    } else if (planned.goesOn()) {
      notes.add(Message.from("Resuming an unfinished restore of this backup."));
    } else {
      notes.add(
          Message.of(
              "The backup%s has revision %d, and the current revision is %s. Everything written"
                  + " since the backup will be lost. The API is unavailable for about 30 seconds,"
                  + " and workloads keep running.",
              planned.at().map(at -> " from " + at).orElse(""),
              planned.revision(),
              planned.now() == 0 ? "unknown" : String.valueOf(planned.now())));
    }
    if (cluster.spec().has(BuiltInAddon.LOCAL_STORAGE)) {
      notes.add(
          Message.from(
              "The volumes keep their current data. Afterwards, Mainstay binds each claim to its"
                  + " newest data, and names those that differ from the backup."));
    }
    if (planned.replacesEncryptionKeys() && !planned.endsOnly()) {
      notes.add(
          Message.from(
              "The masters also get the keys that the backup's Secrets are encrypted with. If you"
                  + " rotated the encryption key after the backup, the restore reverts that"
                  + " rotation."));
    }
    if (!planned.without().isEmpty()) {
      notes.add(
          Message.of(
              "The restore continues without these unreachable masters: %s. Replace them"
                  + " afterwards, or run the same command again when they are back.",
              planned.without().stream().map(NodeName::value).collect(Collectors.joining(", "))));
    }
    return notes;
  }

  private static Message success(RestoreEtcd.Restore planned) {
    return Message.of(
        "%s The data from before the restore is kept in /var/lib/mainstay/backup on the masters."
            + " Delete it when you no longer need it.\n"
            + "%s",
        planned.endsOnly() ? planned.id() + " is complete. " + LATER_WRITES : "etcd is restored.",
        planned.without().isEmpty()
            ? Message.of(
                "Now run %s to reapply the changes that you made to the cluster file after the"
                    + " backup.",
                mainstay("apply"))
            : Message.of(
                "Now run %s to replace the masters that were skipped.",
                mainstay("apply" + RunOptions.options("--replace", planned.without()))));
  }
}
