package dev.mainstay.cluster.volumes.restore;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.volumes.ClaimName;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.SuggestedCommand;
import java.util.List;
import java.util.Optional;

/**
 * What to restore. An empty text is an option that was not given.
 *
 * @param claims empty for each claim of the cluster that has a backup of its files
 * @param backup an ID, a time or {@code latest}
 * @param node where the data goes; by default, it stays on its node if that is Ready
 * @param as the claim that gets the data instead, and that is created if it is missing
 */
public record RestoreRequest(
    List<ClaimName> claims, String backup, String node, Optional<ClaimName> as) {
  /** Throws {@link Failure.Usage} if the options do not fit together. */
  public RestoreRequest {
    claims = claims.stream().distinct().toList();
    var _ = ChooseSnapshot.filter(backup);
    if (claims.size() != 1 && (as.isPresent() || backup.matches("[0-9a-f]+"))) {
      throw new Failure.Usage(
          GeneralError.USAGE,
          "`--as` and the ID of a backup need exactly one claim",
          "Restore the claims one by one, or pass a time to `--backup`.");
    }
  }

  /** The command that makes this request. */
  public SuggestedCommand command() {
    return mainstay(
        "volumes restore "
            + (claims.isEmpty() ? "--all" : ClaimName.join(claims).replace(",", ""))
            + (backup.isEmpty() ? "" : " --backup " + backup)
            + (node.isEmpty() ? "" : " --to " + node)
            + as.map(claim -> " --as " + claim).orElse(""));
  }
}
