package dev.mainstay.cli.commands;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.options.SshOptions;
import dev.mainstay.cli.options.Usage;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.text.Counts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.components.ApiServerFlags;
import dev.mainstay.operations.BackupKey;
import dev.mainstay.operations.InitOperation;
import dev.mainstay.operations.json.InitJson;
import dev.mainstay.operations.json.Json;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "init",
    description =
        "Write a commented template for a cluster file and the key backup.key for its backups, or"
            + " recreate the cluster file of a running cluster. An existing file is never"
            + " overwritten.")
public final class InitCommand extends ClusterCommand {
  @Option(
      names = "--from-cluster",
      paramLabel = "ADDRESS",
      description =
          "Recreate the cluster file from the configuration that is stored in a running cluster."
              + " ADDRESS is the address of one of its masters.")
  @Nullable String fromCluster;

  @Option(
      names = "--provider",
      paramLabel = "NAME",
      description =
          "Write a file that creates its own servers at this provider, such as hetzner, with types"
              + " that are on sale.")
  @Nullable String provider;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "With --provider: one of its settings, or the image. Can be repeated.")
  Map<String, String> settings = new TreeMap<>();

  @Mixin SshOptions ssh = new SshOptions();

  @Override
  public Integer call() throws InterruptedException {
    Path file = options.clusterFile();
    InitOperation init = new InitOperation(file);
    if (provider != null && fromCluster != null) {
      throw Usage.conflict("--provider", "--from-cluster");
    }
    if (provider == null && !settings.isEmpty()) {
      throw Usage.error("--set requires --provider", "Name the provider that the setting is for.");
    }
    if (fromCluster != null) {
      SshOptions.requireHost("--from-cluster", fromCluster);
      show(file, init.writeFromCluster(fromCluster, ssh.spec(), options::hosts, session().home()));
      return ExitCode.DONE;
    }
    if (ssh.areGiven()) {
      throw Usage.error(
          "the --ssh-* options require --from-cluster",
          "For a new cluster, set `ssh` in the cluster file instead.");
    }
    if (provider == null) {
      init.writeTemplate();
    } else {
      init.writeForProvider(provider, settings, session().home());
    }
    BackupKey key = init.backupKey();
    show(
        options.json()
            ? Json.text(InitJson.of(file, key))
            : Message.of(
                """
                Wrote %s. The key %s decrypts its etcd backups.
                    %s
                    %s. Then run %s, %s and %s.\
                """,
                file,
                key.file(),
                key.advice(),
                provider == null
                    ? "Enter the addresses of your hosts"
                    : "Choose a name that no other cluster in this account has",
                mainstay("check"),
                mainstay("plan"),
                mainstay("apply")));
    return ExitCode.DONE;
  }

  private void show(Path file, InitOperation.Recovered recovered) {
    ClusterSpec spec = recovered.spec();
    if (options.json()) {
      terminal().showJson(InitJson.of(file, spec));
      return;
    }
    show(
        "Wrote %s for cluster %s with %s and %s."
            .formatted(
                file,
                spec.name(),
                Counts.of(spec.masters().size(), "master"),
                Counts.of(spec.workers().size(), "worker")));
    if (!recovered.missingFiles().isEmpty()) {
      show(
          "    The stored configuration does not include these files: %s. Put them beside the cluster file. You can copy the files that the API server uses from %s on a master."
              .formatted(String.join(", ", recovered.missingFiles()), ApiServerFlags.FOLDER));
    }
    show(
        Message.of(
            "    Next, run %s. It asks you to confirm the SSH host keys of the other hosts, and"
                + " should report no changes.",
            mainstay("plan")));
  }
}
