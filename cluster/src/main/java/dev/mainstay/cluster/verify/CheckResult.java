package dev.mainstay.cluster.verify;

import dev.mainstay.model.Worded;

/**
 * The result of one check.
 *
 * @param node empty for a check of the whole cluster
 * @param target the other node of a check between two pods; otherwise empty
 * @param detail why the check did not pass
 */
public record CheckResult(Check check, String node, String target, State state, String detail) {
  /** What is tested. */
  public enum Check implements Worded {
    START,
    PODS,
    MTU,
    SERVICE,
    DNS,
    API,
    LOGS,
    EXEC,
    SCHEDULE,
    VOLUME
  }

  /** From best to worst. */
  public enum State implements Worded {
    /** The check does not apply to this cluster. */
    SKIPPED,
    PASSED,
    UNKNOWN,
    FAILED
  }

  /** Passed if {@code failure} is empty. */
  static CheckResult of(Check check, String node, String failure) {
    return new CheckResult(
        check, node, "", failure.isEmpty() ? State.PASSED : State.FAILED, failure);
  }

  CheckResult as(State other) {
    return new CheckResult(check, node, target, other, detail);
  }

  public boolean isGood() {
    return state == State.PASSED || state == State.SKIPPED;
  }
}
