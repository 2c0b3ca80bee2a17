package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.cli.terminal.Terminal;
import dev.mainstay.cli.text.VolumesText;
import dev.mainstay.cluster.etcd.BackupEtcd;
import dev.mainstay.cluster.volumes.VolumeError;
import dev.mainstay.cluster.volumes.backup.BackupInfo;
import dev.mainstay.cluster.volumes.backup.VolumeBackups;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.Failure;
import dev.mainstay.model.file.VolumeBackupKeys;
import dev.mainstay.operations.BackupOperation;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.servers.DestroyOperation;
import dev.mainstay.operations.volumes.VolumeQueries;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "destroy",
    description =
        "Delete every server and other resource that Mainstay created for the cluster at its"
            + " provider.")
public final class DestroyCommand extends ClusterCommand {
  @Option(
      names = "--backup",
      description =
          "First save an etcd backup on this machine, and back up the volumes to their bucket."
              + " Delete nothing if that fails. On a terminal, Mainstay offers this.")
  boolean backup;

  public DestroyCommand(Session session) {
    super(session);
  }

  @Override
  public Integer call() throws InterruptedException {
    ManagedCluster cluster = options.cluster(session, options.spec(session));
    DestroyOperation destroy = new DestroyOperation(cluster);
    Terminal terminal = session.terminal();
    if (VolumeBackupKeys.of(cluster.spec()).isPresent()
        && wantsBackup(cluster, "Back up the volumes to their bucket first?")) {
      backUpVolumes(cluster);
    } else if (backup && cluster.spec().has(BuiltInAddon.LOCAL_STORAGE)) {
      session
          .terminal()
          .tell("The volumes are not backed up, because `volumes.backup` is not set.");
    }
    if (wantsBackup(cluster, "Save a last etcd backup on this machine first?")) {
      BackupEtcd.Made made =
          new BackupOperation(cluster)
              .create(
                  new BackupEtcd.Request(
                      cluster.home().etcdBackups(),
                      Optional.empty(),
                      List.of(),
                      OptionalInt.empty()));
      terminal.tell(
          "Saved "
              + made.file()
              + "."
              + (made.record().encrypted().isPresent()
                  ? ""
                  : " It has no CA keys, so it cannot rebuild the cluster. For that, set"
                      + " etcd.backup.recipient."));
    }
    return options.runDestructive(session, cluster, destroy);
  }

  private boolean wantsBackup(ManagedCluster cluster, String question) {
    return backup
        || (!options.yes
            && session.terminal().interactive()
            && cluster.spec().masters().getFirst().hasMachine()
            && session.terminal().confirm(question));
  }

  private void backUpVolumes(ManagedCluster cluster) throws InterruptedException {
    VolumeBackups.Result made = new VolumeQueries(cluster).backUp(List.of());
    session.terminal().tell(VolumesText.table(made));
    if (!made.problems().isEmpty()) {
      throw new Failure.Failed(
          VolumeError.VOLUME_BACKUP_FAILED,
          "nothing was deleted, because not all volumes were backed up",
          "Fix the cause, or run the command without a backup.");
    }
    String live =
        made.backups().stream()
            .filter(one -> one.kind().equals("live"))
            .map(BackupInfo::claim)
            .collect(Collectors.joining(", "));
    if (!live.isEmpty()) {
      throw new Failure.Failed(
          VolumeError.VOLUME_BACKUP_FAILED,
          "nothing was deleted, because these volumes changed during their backup: " + live,
          "Stop their pods, or annotate the claims with mainstay.dev/backup=paused. If these"
              + " backups are good enough, run the command without a backup.");
    }
  }
}
