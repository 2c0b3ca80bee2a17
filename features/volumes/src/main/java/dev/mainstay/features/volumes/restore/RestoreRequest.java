package dev.mainstay.features.volumes.restore;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.SuggestedCommand;
import dev.mainstay.ssh.Shell;
import java.util.List;
import java.util.Optional;

/**
 * What to restore. An empty text is an option that was not given.
 *
 * @param claims empty for each claim of the cluster that has a backup of its files
 * @param backup an ID, a time or {@code latest}
 * @param node where the data goes; by default, it stays on its node if that is Ready
 * @param as the claim that gets the data instead, and that is created if it is missing
 * @param copy the ID of a copy on a node, which is used instead of a backup
 */
public record RestoreRequest(
    List<ClaimName> claims, String backup, String node, Optional<ClaimName> as, String copy) {
  /** Throws {@link Failure.Usage} if the options do not fit together. */
  public RestoreRequest {
    claims = claims.stream().distinct().toList();
    var _ = ChooseSnapshot.filter(backup);
    if (!copy.isEmpty()
        && (claims.size() != 1 || as.isPresent() || !backup.isEmpty() || !node.isEmpty())) {
      throw new Failure.Usage(
          GeneralError.USAGE,
          "`--copy` needs exactly one claim, and cannot be combined with `--backup`, `--to` or"
              + " `--as`",
          "A copy returns to its own claim on its own node. Move the volume afterwards if you need"
              + " to.");
    }
    if (claims.size() != 1 && (as.isPresent() || backup.matches("[0-9a-f]+"))) {
      throw new Failure.Usage(
          GeneralError.USAGE,
          "`--as` and the ID of a backup need exactly one claim",
          "Restore the claims one by one, or pass a time to `--backup`.");
    }
  }

  /** Whether an option says that the data must come from the bucket. */
  boolean needsBucket() {
    return claims.isEmpty() || !backup.isEmpty() || !node.isEmpty() || as.isPresent();
  }

  /** The command that makes this request. */
  public SuggestedCommand command() {
    return mainstay(
        "volumes restore "
            + (claims.isEmpty() ? "--all" : ClaimName.join(claims).replace(",", ""))
            + (backup.isEmpty() ? "" : " --backup " + backup)
            + (node.isEmpty() ? "" : " --to " + node)
            + (copy.isEmpty() ? "" : " --copy " + Shell.word(copy))
            + as.map(claim -> " --as " + claim).orElse(""));
  }
}
