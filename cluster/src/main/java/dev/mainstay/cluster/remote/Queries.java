package dev.mainstay.cluster.remote;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Output;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;

/**
 * Runs read-only scripts. A query that fails has no result, so a caller cannot mistake it for an
 * empty one.
 */
public record Queries(RemoteScripts remote) {

  public Queries(Hosts hosts) {
    this(new RemoteScripts(hosts));
  }

  /** The standard output of {@code script}; empty if the query failed. */
  public Optional<String> run(
      NodeSpec node, String script, List<String> arguments, Duration deadline) {
    try {
      return Optional.of(require(List.of(node), "the host", script, arguments, deadline));
    } catch (Failure unknown) {
      return Optional.empty();
    }
  }

  /**
   * The standard output of {@code script} on the first of {@code nodes} where it succeeds.
   *
   * @param subject what the script checks, as a noun phrase
   * @throws Failure.Failed if it fails on all of them
   * @throws CancellationException if the thread is interrupted
   */
  public String require(
      List<NodeSpec> nodes,
      String subject,
      String script,
      List<String> arguments,
      Duration deadline) {
    String reason = "no host is available";
    for (NodeSpec node : nodes) {
      try {
        Output output = remote.look(node, script, arguments, deadline);
        if (output.isSuccess()) {
          return output.stdout();
        }
        reason = reason(node, output);
      } catch (Failure failed) {
        reason = String.valueOf(failed.getMessage());
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new CancellationException();
      }
    }
    throw failed(subject, reason);
  }

  /** Standard output may contain secrets. */
  private static String reason(NodeSpec node, Output output) {
    return node.label()
        + ": "
        + (output.stderr().isBlank()
            ? "exit status " + output.exit()
            : RemoteScripts.message(new Output(output.exit(), "", output.stderr()), 2));
  }

  /** The failure of a query about {@code subject} that ended with {@code output}. */
  public static Failure failed(String subject, NodeSpec node, Output output) {
    return failed(subject, reason(node, output));
  }

  public static Failure failed(String subject, String reason) {
    return new Failure.Failed(
        QueryError.OBSERVATION_FAILED,
        "could not check " + subject + ": " + reason,
        "Nothing was changed. Fix the cause, then run the same command again.");
  }

  /** The warning for a failed query that would only have produced warnings. */
  public static Problem unchecked(String where, String subject) {
    return Problem.warning(
        QueryError.OBSERVATION_FAILED,
        where,
        "could not check " + subject,
        Message.of("Run %s to check again.", mainstay("plan")));
  }
}
