package dev.mainstay.cluster.history;

/**
 * The start or the end of a run, as the masters store it. It is a stored format.
 *
 * @param id the same in both records of a run
 * @param startedAt in milliseconds since the epoch
 * @param outcome {@code done}, {@code failed} or {@code interrupted}; empty at the start
 */
public record RunRecord(
    String id, long startedAt, String owner, String command, String detail, String outcome) {
  private static final int LONGEST_DETAIL = 300;

  public RunRecord {
    detail =
        detail.length() > LONGEST_DETAIL ? detail.substring(0, LONGEST_DETAIL - 3) + "..." : detail;
  }

  public RunRecord ended(String how) {
    return new RunRecord(id, startedAt, owner, command, detail, how);
  }
}
