package dev.mainstay.server.runs;

/** The state of a run. A run passes through the first four in order. */
public enum RunState {
  PLANNING,
  AWAITING_APPROVAL,
  QUEUED,
  RUNNING,
  SUCCEEDED,
  FAILED,
  STOPPED,
  /** No plan could be made, so nothing was changed. */
  PLAN_FAILED,
  /** The plan or its approval is no longer valid. */
  LAPSED,
  CANCELED;

  public boolean isFinal() {
    return compareTo(RUNNING) > 0;
  }
}
