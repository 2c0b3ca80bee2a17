package dev.mainstay.controller.report;

/** What has become of fencing a node, or why it is not fenced. */
public enum Fencing {
  WAITING,
  DONE,
  FAILED,
  NO_SCRIPT,
  NOTHING_TO_FREE,
  /** The node has renewed its Lease, or packets arrive from its address. */
  RESPONDS,
  SHUT_DOWN,
  NEW_ADDRESS,
  /** A drill or a reboot explains the failure. */
  SUSPENDED,
  CORDONED,
  ZONE_DOWN,
  PAUSED,
  OVER_BUDGET,
  /** The machine may be under repair by now. */
  TOO_LATE;

  /** Whether stateful pods stay on a dead node until a person acts. */
  public boolean isWithheld() {
    return compareTo(CORDONED) >= 0;
  }

  /** A clause about "the node" that gives the reason. */
  public String reason() {
    return switch (this) {
      case WAITING -> "another attempt is running";
      case DONE -> "it is already fenced";
      case FAILED -> "the fence script has failed";
      case NO_SCRIPT -> "the cluster has no fence script";
      case NOTHING_TO_FREE -> "it has no stateful pod that could move";
      case RESPONDS -> "a machine responds at its address";
      case SHUT_DOWN -> "it has announced its shutdown";
      case NEW_ADDRESS -> "it has reached the masters from a new address";
      case SUSPENDED -> "a drill or a reboot is in progress";
      case CORDONED -> "it is cordoned";
      case ZONE_DOWN -> "its whole zone is unreachable";
      case PAUSED -> "fencing is paused";
      case OVER_BUDGET -> "the limit failover.fence.maxNodes is reached";
      case TOO_LATE -> "it has been down for too long, and may be under repair";
    };
  }
}
