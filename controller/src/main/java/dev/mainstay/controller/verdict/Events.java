package dev.mainstay.controller.verdict;

import dev.mainstay.controller.api.Event;
import dev.mainstay.controller.api.Kubernetes;
import dev.mainstay.controller.host.Host;
import java.time.Instant;
import java.util.Locale;

/** Logs what happens to a node, and records it as an Event. The timeline reads these log lines. */
public record Events(Kubernetes api, Host host) {
  public void warning(NodeRecord node, String reason, String message) {
    record(node, "Warning", reason, message);
  }

  public void normal(NodeRecord node, String reason, String message) {
    record(node, "Normal", reason, message);
  }

  private void record(NodeRecord node, String type, String reason, String message) {
    api.create(about(node, type, reason, message, host.now()));
    host.log(node.nodeName() + ": " + message);
  }

  /** The name follows from the verdict, so several masters create only one Event. */
  public static Event about(
      NodeRecord node, String type, String reason, String message, Instant now) {
    String digits =
        node.verdict()
            .chars()
            .filter(c -> c >= '0' && c <= '9')
            .limit(30)
            .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
            .toString();
    String name =
        node.nodeName()
            + "."
            + reason.toLowerCase(Locale.ROOT)
            + "."
            + (digits.isEmpty() ? "0" : digits);
    return new Event(name, node.nodeName(), type, reason, message, now);
  }
}
