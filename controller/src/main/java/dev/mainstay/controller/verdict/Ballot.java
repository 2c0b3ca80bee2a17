package dev.mainstay.controller.verdict;

/**
 * The facts from which one master decides what to do next about one node.
 *
 * @param isOutdated whether the node has renewed its Lease since the state was set
 * @param others how many other masters have voted since the last renewal
 * @param isUnsteady whether the node has renewed its Lease while it was suspected, or has returned
 *     twice recently
 * @param quietMillis for how long this master has seen a working API, but no renewal
 * @param isOverdue whether the node has been unreachable for {@code evictAfter}
 */
public record Ballot(
    State state,
    boolean isOutdated,
    boolean isSuspected,
    boolean hasVoted,
    int others,
    int masters,
    boolean isUnsteady,
    long quietMillis,
    boolean isOverdue) {
  /** A kubelet renews its Lease every ten seconds. */
  private static final long UNSTEADY_QUIET_MILLIS = 25_000;

  private static final long EVICTION_QUIET_MILLIS = 15_000;

  /** What a master does. */
  public enum Action {
    NONE,
    VOTE,
    WITHDRAW,
    /** Cast the deciding vote. */
    PRONOUNCE,
    REVERT,
    /** Take the pods out of their Services. */
    ISOLATE,
    /** Also evict pods, and consider fencing. */
    EVACUATE
  }

  public Action action() {
    if (state.isVerdict() && isOutdated) {
      return Action.REVERT;
    }
    if (!isSuspected) {
      return hasVoted ? Action.WITHDRAW : Action.NONE;
    }
    if (isUnsteady && quietMillis < UNSTEADY_QUIET_MILLIS) {
      return Action.NONE;
    }
    // A single master cannot tell a dead node from a broken link.
    boolean isMajority = others > 0 && 2 * (others + 1) > masters;
    if (!state.isVerdict() && isMajority) {
      return Action.PRONOUNCE;
    }
    if (!hasVoted) {
      return Action.VOTE;
    }
    if (!isMajority) {
      return Action.NONE;
    }
    return isOverdue && quietMillis >= EVICTION_QUIET_MILLIS ? Action.EVACUATE : Action.ISOLATE;
  }
}
