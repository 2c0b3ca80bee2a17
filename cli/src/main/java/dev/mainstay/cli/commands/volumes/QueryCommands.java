package dev.mainstay.cli.commands.volumes;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.options.GlobalOptions;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.cli.text.VolumesText;
import dev.mainstay.cluster.volumes.ClaimName;
import dev.mainstay.cluster.volumes.backup.VolumeBackups;
import dev.mainstay.cluster.volumes.status.VolumeList;
import dev.mainstay.model.Problem;
import dev.mainstay.operations.json.Json;
import dev.mainstay.operations.json.VolumesJson;
import dev.mainstay.operations.volumes.VolumeQueries;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The commands that change no volume. */
final class QueryCommands {
  private QueryCommands() {}

  @Command(
      name = "list",
      description =
          "List each claim with its node, size, policy for the loss of that node, and last backup."
              + " Also list the copies that no volume uses.")
  static final class ListVolumes extends ClusterCommand {
    ListVolumes(Session session) {
      super(session);
    }

    @Override
    public Integer call() throws InterruptedException {
      VolumeList list = new VolumeQueries(options.cluster(session)).list(true);
      session
          .terminal()
          .show(options.json() ? Json.text(VolumesJson.of(list)) : VolumesText.table(list));
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "backup",
      description =
          "Back up volumes to the bucket now, read them back, and delete the backups that have"
              + " expired.")
  static final class Backup extends ClusterCommand {
    @Parameters(
        paramLabel = "NAMESPACE/CLAIM",
        description = "The claims. The default is all of them.")
    List<String> claims = List.of();

    Backup(Session session) {
      super(session);
    }

    @Override
    public Integer call() throws InterruptedException {
      List<ClaimName> names = claims.stream().map(ClaimName::parse).toList();
      return show(session, options, new VolumeQueries(options.cluster(session)).backUp(names));
    }
  }

  @Command(
      name = "backups",
      description =
          "List the complete backups in the bucket, newest first. The list includes claims that"
              + " this cluster does not have.")
  static final class Backups extends ClusterCommand {
    @Parameters(
        paramLabel = "NAMESPACE/CLAIM",
        description = "The claims. The default is all of them.")
    List<String> claims = List.of();

    Backups(Session session) {
      super(session);
    }

    @Override
    public Integer call() throws InterruptedException {
      List<ClaimName> names = claims.stream().map(ClaimName::parse).toList();
      return show(session, options, new VolumeQueries(options.cluster(session)).backups(names));
    }
  }

  private static int show(Session session, GlobalOptions options, VolumeBackups.Result result) {
    session
        .terminal()
        .show(options.json() ? Json.text(VolumesJson.of(result)) : VolumesText.table(result));
    return result.problems().stream().anyMatch(Problem::isError) ? ExitCode.FAILED : ExitCode.DONE;
  }
}
