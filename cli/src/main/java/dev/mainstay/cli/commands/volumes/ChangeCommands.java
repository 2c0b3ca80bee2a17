package dev.mainstay.cli.commands.volumes;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.options.LossOptions;
import dev.mainstay.cli.options.Usage;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.features.volumes.restore.RestoreRequest;
import dev.mainstay.operations.volumes.VolumeOperation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that bind a claim to other data, or delete a copy. */
final class ChangeCommands {
  private ChangeCommands() {}

  /** Mutable (filled by picocli). */
  static final class Timeout {
    @Option(
        names = "--timeout",
        paramLabel = "DURATION",
        description =
            "How long to wait for the pods to stop, and to become ready again (default: 5m).")
    @Nullable String text;

    Duration get() {
      return text == null ? VolumeOperation.DEFAULT_TIMEOUT : Usage.timeout("--timeout", text);
    }
  }

  abstract static class OnClaim extends ClusterCommand {
    @Parameters(paramLabel = "NAMESPACE/CLAIM", description = "The claim.")
    String claim = "";
  }

  @Command(
      name = "move",
      description =
          "Move a volume, and the other volumes of its pods, to another node. Mainstay copies while"
              + " the pods run, and stops them only for the last changes. The claim is not edited.")
  static final class Move extends OnClaim {

    @Option(names = "--to", paramLabel = "NODE", required = true, description = "The new node.")
    String node = "";

    @Mixin Timeout timeout = new Timeout();

    @Override
    public Integer call() throws InterruptedException {
      ClaimName name = ClaimName.parse(claim);
      return options.run(cluster -> VolumeOperation.move(cluster, name, node, timeout.get()));
    }
  }

  @Command(
      name = "restore",
      description =
          "Restore volumes, and restart their pods. The data comes from the directory of a deleted"
              + " claim, or else from the bucket. Mainstay keeps the replaced data until you"
              + " discard it. A claim that does not exist yet binds to its restored volume when it"
              + " is created.")
  static final class Restore extends ClusterCommand {
    @Parameters(
        paramLabel = "NAMESPACE/CLAIM",
        description = "The claims whose backups to restore.")
    List<String> claims = List.of();

    @Option(
        names = "--all",
        description = "Restore each claim of the cluster that has a backup of its files.")
    boolean all;

    @Option(
        names = "--backup",
        paramLabel = "ID|TIME",
        description =
            "The ID of a backup, or a time such as 2027-01-31T12:00:00Z for the last backup until"
                + " then. The default is the latest backup.")
    String backup = "";

    @Option(
        names = "--to",
        paramLabel = "NODE",
        description =
            "The node for the data. The default is its current node, or else a suitable one.")
    String node = "";

    @Option(
        names = "--as",
        paramLabel = "NAMESPACE/CLAIM",
        description = "Restore into this claim instead, and create it if it is missing.")
    @Nullable String as;

    @Option(
        names = "--copy",
        paramLabel = "ID",
        description = "Restore this copy from the list of volumes instead of a backup.")
    String copy = "";

    @Mixin LossOptions losses = new LossOptions();

    @Mixin Timeout timeout = new Timeout();

    @Override
    public Integer call() throws InterruptedException {
      if (all != claims.isEmpty()) {
        throw Usage.error(
            "restore needs either claims or --all",
            "Name the claims as NAMESPACE/CLAIM, or pass only --all.");
      }
      RestoreRequest request =
          new RestoreRequest(
              claims.stream().map(ClaimName::parse).toList(),
              backup,
              node,
              Optional.ofNullable(as).map(ClaimName::parse),
              copy);
      return options.runDestructive(
          cluster -> VolumeOperation.restore(cluster, request, timeout.get(), losses.accepted()));
    }
  }

  @Command(
      name = "undo",
      description =
          "Return a claim to the data that a restore has replaced, or cancel its unfinished move or"
              + " restore.")
  static final class Undo extends OnClaim {

    @Mixin Timeout timeout = new Timeout();

    @Override
    public Integer call() throws InterruptedException {
      ClaimName name = ClaimName.parse(claim);
      return options.runDestructive(cluster -> VolumeOperation.undo(cluster, name, timeout.get()));
    }
  }

  @Command(
      name = "discard",
      description =
          "Delete the copies of a volume that are not in use, such as the data that a restore has"
              + " replaced, or the directory of a deleted claim.")
  static final class Discard extends OnClaim {

    @Option(
        names = "--copy",
        paramLabel = "ID",
        description =
            "Delete only this copy from the list of volumes. The default is all copies of the"
                + " claim, except those of an earlier claim with its name.")
    String copy = "";

    @Override
    public Integer call() throws InterruptedException {
      ClaimName name = ClaimName.parse(claim);
      return options.runDestructive(cluster -> VolumeOperation.discard(cluster, name, copy));
    }
  }
}
