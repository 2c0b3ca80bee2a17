package dev.mainstay.operations.run;

import java.util.function.Predicate;

/** How an operation learns that its plan may run. */
public sealed interface Approval {
  Approval AUTOMATIC = new Automatic();
  Approval UNATTENDED = new Unattended();

  /**
   * Any plan may run, as with {@code --yes}. No person reviews it, so a node is removed only if the
   * request names it, or if it is outdated, has no data and gets a successor.
   */
  record Automatic() implements Approval {}

  /** The same, but no node is removed unless the request names it or its server is gone. */
  record Unattended() implements Approval {}

  /**
   * A person has approved the proposal with this {@linkplain Proposal#digest digest}. Plans that
   * follow from it, such as those for later minor versions, run as with {@link Unattended}.
   */
  record Given(String digest) implements Approval {}

  /**
   * A person is asked about each plan. The lock is released while the question is open. If the plan
   * has changed by the time of the answer, the person is asked again.
   */
  record Ask(Predicate<Proposal> isApproved) implements Approval {}
}
