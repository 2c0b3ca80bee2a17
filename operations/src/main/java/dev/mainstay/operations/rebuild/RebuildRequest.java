package dev.mainstay.operations.rebuild;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.gate.LossGate;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.SuggestedCommand;
import dev.mainstay.ssh.Shell;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.Set;

/**
 * The options of a rebuild.
 *
 * @param identity the age identity file that decrypts the etcd backups
 * @param at the time until which backups count; empty for the latest ones
 * @param replaced listed hosts that have a new machine at their address, and servers that still
 *     exist but are given up
 * @param accepted the claims without a usable backup that may start empty
 */
public record RebuildRequest(
    Path identity, Optional<Instant> at, Set<NodeName> replaced, Set<String> accepted) {
  public RebuildRequest {
    replaced = Set.copyOf(replaced);
    accepted = Set.copyOf(accepted);
  }

  /** Throws {@link Failure.Usage} unless {@code text} is a time with its zone. */
  public static Instant time(String text) {
    try {
      return OffsetDateTime.parse(text).toInstant();
    } catch (DateTimeParseException _) {
      throw new Failure.Usage(
          GeneralError.USAGE,
          "--at: \"" + text + "\" is not a time with a time zone",
          "Write a time such as 2027-01-31T12:00:00Z or 2027-01-31T13:00+01:00.");
    }
  }

  /** The command that makes this request. */
  SuggestedCommand command() {
    return mainstay(
        "rebuild --identity "
            + Shell.word(identity.toString())
            + at.map(time -> " --at " + time).orElse("")
            + RunOptions.options("--replace", replaced)
            + LossGate.options(accepted));
  }
}
