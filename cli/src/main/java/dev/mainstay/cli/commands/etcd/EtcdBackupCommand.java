package dev.mainstay.cli.commands.etcd;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.options.Usage;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.text.Counts;
import dev.mainstay.cli.text.EtcdText;
import dev.mainstay.cluster.etcd.BackupEtcd;
import dev.mainstay.cluster.etcd.BackupRecord;
import dev.mainstay.operations.BackupOperation;
import dev.mainstay.operations.json.EtcdJson;
import dev.mainstay.operations.run.ManagedCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "backup",
    description =
        "Take a snapshot from a healthy etcd follower and download it. To verify the snapshot,"
            + " Mainstay restores it into a temporary directory and compares the result with the"
            + " running members. The snapshot contains every Secret of the cluster.")
final class EtcdBackupCommand extends ClusterCommand {
  @Option(
      names = "--to",
      paramLabel = "DIR",
      description = {
        "Write the backup to this directory. The default is next to the cluster file:",
        ".mainstay/CLUSTER/etcd, where CLUSTER is the name of the cluster."
      })
  @Nullable Path folder;

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description = "Write the backup to this file, which must not exist.")
  @Nullable Path file;

  @Option(
      names = "--keep",
      paramLabel = "N",
      description =
          "After the backup, keep only the N newest backups of this cluster in the backup"
              + " directory, and delete the older ones.")
  @Nullable Integer keep;

  @Option(
      names = "--recipient",
      paramLabel = "age1...",
      description =
          "Encrypt the backup with this age public key. Can be repeated. The default is"
              + " etcd.backup.recipient in the cluster file.")
  List<String> recipients = List.of();

  @Override
  public Integer call() throws Exception {
    if (file != null && (folder != null || keep != null)) {
      throw Usage.conflict("--out", "--to or --keep");
    }
    if (keep != null && keep < 1) {
      throw Usage.error("--keep " + keep + " would delete every backup", "Pass 1 or more.");
    }
    ManagedCluster cluster = options.cluster();

    BackupEtcd.Request request =
        new BackupEtcd.Request(
            folder == null ? cluster.home().etcdBackups() : folder,
            Optional.ofNullable(file),
            recipients,
            keep == null ? OptionalInt.empty() : OptionalInt.of(keep));
    long start = System.nanoTime();
    BackupEtcd.Made made = new BackupOperation(cluster).create(request);
    double seconds = Math.round((System.nanoTime() - start) / 1e6) / 1e3;
    made.failed().forEach(terminal()::tell);
    if (options.json()) {
      terminal().showJson(EtcdJson.of(made, seconds));
      return ExitCode.DONE;
    }
    BackupRecord record = made.record();
    terminal().out().println(made.file());
    terminal()
        .err()
        .printf(
            Locale.ROOT,
            "Backed up %s from %s (%s): revision %d, %d keys, %s, verified against %s, %.1f s%n",
            record.cluster(),
            record.from(),
            record.role(),
            record.revision(),
            record.keys(),
            EtcdText.size(record.size()),
            Counts.of(record.members(), "member"),
            seconds);
    if (record.encrypted().isEmpty()) {
      tell(
          "This backup is not encrypted, so it does not include the CA keys. It can be restored"
              + " only while a master survives. To create a backup that survives the loss of"
              + " all masters, pass --recipient.");
      if (record.encryptionConfig().isPresent()) {
        tell(
            "The .pki file contains the keys that decrypt the Secrets in the backup. Keep the"
                + " .pki file with the backup, and protect both files.");
      }
    }
    made.removed().forEach(old -> tell("Deleted " + old));
    return ExitCode.DONE;
  }
}
