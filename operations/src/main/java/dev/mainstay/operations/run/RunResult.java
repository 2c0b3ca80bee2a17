package dev.mainstay.operations.run;

import java.util.List;

/**
 * The result of an operation.
 *
 * @param plans its plans in the order in which they ran; at least one
 */
public record RunResult(List<PlanResult> plans) {
  public RunResult {
    plans = List.copyOf(plans);
  }

  /** The exit code of the command line: 0 if all steps succeeded and all hosts were reachable. */
  public int exitCode() {
    return plans.getLast().exitCode();
  }
}
