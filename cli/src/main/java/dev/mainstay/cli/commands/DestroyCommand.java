package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.cli.terminal.Terminal;
import dev.mainstay.cluster.etcd.BackupEtcd;
import dev.mainstay.operations.BackupOperation;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.servers.DestroyOperation;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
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
          "First save an etcd backup on this machine, and delete nothing if that fails. On a"
              + " terminal, Mainstay offers this.")
  boolean backup;

  public DestroyCommand(Session session) {
    super(session);
  }

  @Override
  public Integer call() throws InterruptedException {
    ManagedCluster cluster = options.cluster(session, options.spec(session));
    DestroyOperation destroy = new DestroyOperation(cluster);
    Terminal terminal = session.terminal();
    if (backup
        || (!options.yes
            && terminal.interactive()
            && cluster.spec().masters().getFirst().hasMachine()
            && terminal.confirm("Save a last etcd backup on this machine first?"))) {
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
}
