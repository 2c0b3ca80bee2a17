package dev.mainstay.operations.run;

import dev.mainstay.cluster.diff.FileDiff;
import java.util.List;

/**
 * A plan that has not run, and how it changes the files on hosts.
 *
 * @param removed the names of the nodes and add-ons that the plan removes
 * @param isPartial whether another plan follows it
 */
public record Preview(
    Proposal proposal, List<FileDiff> files, List<String> removed, boolean isPartial) {
  /** A plan without the details. */
  public Preview(Proposal proposal) {
    this(proposal, List.of(), List.of(), false);
  }
}
