package dev.mainstay.cli.commands.volumes;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.text.VolumesText;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.features.volumes.backup.VolumeBackups;
import dev.mainstay.features.volumes.status.VolumeList;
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

    @Override
    public Integer call() throws InterruptedException {
      VolumeList list = new VolumeQueries(options.cluster()).list(true);
      show(options.json() ? Json.text(VolumesJson.of(list)) : VolumesText.table(list));
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "backup",
      description =
          "Back up volumes to the bucket now, read them back, and delete the backups that have"
              + " expired.")
  static final class Backup extends OnClaims {

    @Override
    public Integer call() throws InterruptedException {
      List<ClaimName> names = names();
      return report(new VolumeQueries(options.cluster()).backUp(names));
    }
  }

  @Command(
      name = "backups",
      description =
          "List the complete backups in the bucket, newest first. The list includes claims that"
              + " this cluster does not have.")
  static final class Backups extends OnClaims {

    @Override
    public Integer call() throws InterruptedException {
      List<ClaimName> names = names();
      return report(new VolumeQueries(options.cluster()).backups(names));
    }
  }

  abstract static class OnClaims extends ClusterCommand {
    @Parameters(
        paramLabel = "NAMESPACE/CLAIM",
        description = "The claims. The default is all of them.")
    List<String> claims = List.of();

    List<ClaimName> names() {
      return claims.stream().map(ClaimName::parse).toList();
    }

    int report(VolumeBackups.Result result) {
      show(options.json() ? Json.text(VolumesJson.of(result)) : VolumesText.table(result));
      return result.problems().stream().anyMatch(Problem::isError)
          ? ExitCode.FAILED
          : ExitCode.DONE;
    }
  }
}
