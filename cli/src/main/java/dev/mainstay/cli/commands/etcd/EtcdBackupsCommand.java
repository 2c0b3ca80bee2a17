package dev.mainstay.cli.commands.etcd;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.options.Usage;
import dev.mainstay.cli.text.EtcdText;
import dev.mainstay.cluster.etcd.ListBackups;
import dev.mainstay.operations.BackupOperation;
import dev.mainstay.operations.json.EtcdJson;
import dev.mainstay.operations.json.Json;
import dev.mainstay.operations.run.ManagedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "backups",
    description =
        "List the verified backups on this machine, on the masters and in the S3 bucket. The list"
            + " includes the snapshots that Mainstay took before upgrades. This works even if all"
            + " masters are down.")
final class EtcdBackupsCommand extends ClusterCommand {
  @Option(
      names = "--in",
      paramLabel = "DIR",
      description = {
        "The directory on this machine in which to look for backups. The default is next to the"
            + " cluster file:",
        ".mainstay/CLUSTER/etcd, where CLUSTER is the name of the cluster."
      })
  @Nullable Path folder;

  @Override
  public Integer call() throws Exception {
    if (folder != null && !Files.isDirectory(folder)) {
      throw Usage.error("--in: " + folder + " is not a directory", "Check the path.");
    }
    ManagedCluster cluster = options.cluster();

    Path here = folder == null ? cluster.home().etcdBackups() : folder;
    ListBackups.Listed listed = new BackupOperation(cluster).list(here);
    show(options.json() ? Json.text(EtcdJson.of(listed)) : EtcdText.table(listed, here));
    return terminal().exitCodeWithout(listed.unreachable());
  }
}
