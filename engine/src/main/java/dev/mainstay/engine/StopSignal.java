package dev.mainstay.engine;

import dev.mainstay.model.Failure;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Mutable and thread-safe: stops a run after its running steps, either on request or because a
 * guard forbids the run to continue.
 */
public final class StopSignal {
  /** Checks a condition that must hold throughout a run, such as ownership of the cluster lock. */
  @FunctionalInterface
  public interface Guard {
    /** Why no further step may begin; empty where it may. */
    Optional<Failure> forbids() throws InterruptedException;
  }

  private final Guard guard;
  private final List<StopSignal> followers = new CopyOnWriteArrayList<>();
  private volatile boolean requested;
  private volatile boolean guarded = true;

  /** A signal that only a request gives. */
  public StopSignal() {
    this(Optional::empty);
  }

  /**
   * A signal that a request gives, or a guard.
   *
   * @param guard asked before each step begins, by several threads at once
   */
  public StopSignal(Guard guard) {
    this.guard = guard;
  }

  public void request() {
    requested = true;
    followers.forEach(StopSignal::request);
  }

  /** Passes a request on to {@code follower}, including one that has already been made. */
  public void forwardTo(StopSignal follower) {
    followers.add(follower);
    if (requested) {
      follower.request();
    }
  }

  public boolean isRequested() {
    return requested;
  }

  /**
   * Whether to wait on for what somebody else must bring about is in vain: a stop was asked for,
   * and the run is not where it must go on.
   */
  public boolean endsWaits() {
    return requested && guarded;
  }

  /** From now on the guard is not asked: the run is where to stand still is worse than to go on. */
  public void dismissGuard() {
    guarded = false;
  }

  /** What the guard says, dismissed or not. */
  public Optional<Failure> guardSays() throws InterruptedException {
    return guard.forbids();
  }

  /** Why, as the guard says, nothing more may be begun now; empty where it may. */
  public Optional<Failure> forbids() throws InterruptedException {
    return guarded ? guard.forbids() : Optional.empty();
  }
}
