package dev.mainstay.model;

/** A problem or an exception that a front end can show to the user as it is. */
public interface Reportable {
  ErrorCode code();

  /** What happened, what to do, and the code; see {@link Message#report}. */
  Message report();
}
