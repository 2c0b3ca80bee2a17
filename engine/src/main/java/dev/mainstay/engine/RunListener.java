package dev.mainstay.engine;

/**
 * Receives the events of a run. {@link Apply} calls it from many threads, but only one method at a
 * time. An implementation must not block. If it throws, no further step starts.
 */
public interface RunListener<A> {
  void started(Step<A> step);

  void ended(Step<A> step, StepResult result);

  /** A running step says how far it is: {@code "312 of 640 MB"}. */
  default void progressed(Step<A> step, String progress) {}
}
