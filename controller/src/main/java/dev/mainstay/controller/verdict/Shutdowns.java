package dev.mainstay.controller.verdict;

import dev.mainstay.controller.api.Condition;
import dev.mainstay.controller.api.Node;

/**
 * Recognizes a node that has announced its shutdown. It stops its own pods, and may be rebooting.
 */
public final class Shutdowns {
  /** Its value is the ID of the boot that ends. */
  public static final String MARK = NodeRecord.PREFIX + "shutdown";

  private Shutdowns() {}

  public static boolean isAnnounced(Node node) {
    String mark = node.metadata().annotation(MARK);
    return (!mark.isEmpty() && mark.equals(node.status().nodeInfo().bootId()))
        || node.ready()
            .map(Condition::message)
            .filter(message -> message.contains("node is shutting down"))
            .isPresent();
  }
}
