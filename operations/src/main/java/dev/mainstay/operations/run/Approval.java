package dev.mainstay.operations.run;

import java.util.function.Predicate;

/** How an operation learns that its plan may run. */
public sealed interface Approval {
  Approval AUTOMATIC = new Automatic();

  /** Any plan may run. No person reviews it, so a node is removed only if the request names it. */
  record Automatic() implements Approval {}

  /**
   * A person has approved the proposal with this {@linkplain Proposal#digest digest}. Plans that
   * follow from it, such as those for later minor versions, run as with {@link Automatic}.
   */
  record Given(String digest) implements Approval {}

  /**
   * A person is asked about each plan. The lock is released while the question is open. If the plan
   * has changed by the time of the answer, the person is asked again.
   */
  record Ask(Predicate<Proposal> isApproved) implements Approval {}
}
