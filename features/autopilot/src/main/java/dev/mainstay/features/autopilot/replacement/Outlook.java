package dev.mainstay.features.autopilot.replacement;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.GoDuration;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.util.Optional;

/** What will become of one missing node. */
public sealed interface Outlook {
  NodeSpec node();

  /**
   * It will be replaced after {@code remaining} if it stays absent. Without a spare, a server is
   * created first.
   */
  record Planned(NodeSpec node, Duration remaining, Optional<NodeName> spare) implements Outlook {}

  /** It has not been absent for long enough, and the other conditions were not checked. */
  record Waiting(NodeSpec node, Duration after) implements Outlook {}

  /** A run holds the cluster lock, so the spares were not checked. */
  record Busy(NodeSpec node) implements Outlook {}

  /** A condition is not met. {@code why} is a clause. */
  record Blocked(NodeSpec node, String why, Message advice) implements Outlook {}

  default Problem problem() {
    return switch (this) {
      case Planned(NodeSpec node, Duration remaining, Optional<NodeName> spare) ->
          missing(
              node,
              "will be replaced with %s %s, if autopilot is running"
                  .formatted(
                      spare.map(name -> "the spare " + name).orElse("a new server"),
                      remaining.isPositive() ? "in about " + roughly(remaining) : "now"));
      case Waiting(NodeSpec node, Duration after) ->
          missing(
              node,
              "is missing, and may be replaced when it has been absent for "
                  + GoDuration.text(after));
      case Busy(NodeSpec node) ->
          missing(
              node,
              "is missing while a run is changing the cluster; unless that run is its replacement,"
                  + " autopilot decides afterwards");
      case Blocked(NodeSpec node, String why, Message advice) ->
          Problem.warning(
              ReplacementError.AUTOPILOT_CANNOT_REPLACE,
              node.label(),
              "is not replaced, because " + why,
              advice);
    };
  }

  private static Problem missing(NodeSpec node, String what) {
    return Problem.warning(
        ReplacementError.AUTOPILOT_NODE_MISSING,
        node.label(),
        what,
        Message.of(
            "Check its power and its network. To keep the node, cordon it or run %s.",
            mainstay("autopilot pause")));
  }

  private static String roughly(Duration time) {
    return time.toSeconds() < 120
        ? time.toSeconds() + " s"
        : Math.ceilDiv(time.toSeconds(), 60) + " minutes";
  }
}
