package dev.mainstay.cli.commands.etcd;

import dev.mainstay.cli.options.BackupChoice;
import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cluster.etcd.VerifyBackup;
import dev.mainstay.operations.BackupOperation;
import dev.mainstay.operations.json.EtcdJson;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "verify",
    description =
        "Verify a backup: check its checksums and metadata, and restore it into a temporary"
            + " directory on a master. The output lists what was and was not verified.")
final class EtcdVerifyCommand extends ClusterCommand {
  @Mixin BackupChoice backup = new BackupChoice();

  @Override
  public Integer call() throws Exception {
    VerifyBackup.Proof proof =
        new BackupOperation(options.cluster()).verify(backup.file, backup.identity());
    if (options.json()) {
      terminal().showJson(EtcdJson.of(proof));
    } else {
      if (!proof.file().toString().equals(backup.file)) {
        tell("The backup is " + proof.file() + ".");
      }
      proof.proven().forEach(line -> show("verified: " + line));
      proof.open().forEach(line -> show("not verified: " + line));
    }
    return proof.open().isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
  }
}
