package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.options.LossOptions;
import dev.mainstay.cli.options.Usage;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.servers.DestroyOperation;
import dev.mainstay.operations.servers.DestroyRequest;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
          "First save an etcd backup on this machine, even if no backups are configured. Without"
              + " etcd.backup.recipient, the CA keys count as lost data.")
  boolean backup;

  @Option(
      names = "--no-backup",
      description =
          "Take no last backup. By default, Mainstay takes the configured backups of etcd and of"
              + " the volumes, and deletes nothing if one fails.")
  boolean noBackup;

  @Option(
      names = "--abandon-volumes",
      description = "Accept the loss of all data on the servers that is not backed up.")
  boolean abandonVolumes;

  @Mixin LossOptions losses = new LossOptions();

  @Override
  public Integer call() throws InterruptedException {
    if (backup && noBackup) {
      throw Usage.conflict("--backup", "--no-backup");
    }
    DestroyRequest request =
        new DestroyRequest(
            backup
                ? DestroyRequest.LastBackups.REQUIRED
                : noBackup
                    ? DestroyRequest.LastBackups.NONE
                    : DestroyRequest.LastBackups.IF_CONFIGURED,
            losses.accepted(),
            abandonVolumes,
            Optional.empty());
    ManagedCluster cluster = options.cluster(options.spec());
    return options.runDestructive(cluster, new DestroyOperation(cluster, request));
  }
}
