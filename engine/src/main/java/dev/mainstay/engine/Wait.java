package dev.mainstay.engine;

import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Repeats a check until it succeeds, fails for good, runs out of time or is stopped. The check runs
 * at least once. A stop ends the wait only while the check is pending.
 *
 * @param limit a check that is pending after this time is the last one
 * @param pause the time between two checks
 * @param stop whether the user or the run wants waits to end
 * @param progress receives the reason of each pending check
 */
public record Wait(
    Duration limit, Duration pause, BooleanSupplier stop, Consumer<String> progress, Timer timer) {
  /** A monotonic clock. */
  public interface Timer {
    Timer SYSTEM =
        new Timer() {
          @Override
          public Duration now() {
            return Duration.ofNanos(System.nanoTime());
          }

          @Override
          public void sleep(Duration time) throws InterruptedException {
            Thread.sleep(time);
          }
        };

    Duration now();

    void sleep(Duration time) throws InterruptedException;
  }

  /** One attempt. An exception ends the wait. */
  @FunctionalInterface
  public interface Check<T> {
    Result<T> run() throws InterruptedException;
  }

  /** A check without a value or a reason. */
  @FunctionalInterface
  public interface Condition {
    boolean holds() throws InterruptedException;
  }

  /** A check is done, pending or hopeless. A wait that times out is still pending. */
  public enum State {
    DONE,
    PENDING,
    /** No amount of waiting helps. */
    HOPELESS,
    STOPPED
  }

  /**
   * The result of a check or of a wait.
   *
   * @param value present if it is done
   * @param why what is missing; may be empty
   */
  public record Result<T>(State state, Optional<T> value, String why) {
    public boolean isDone() {
      return state == State.DONE;
    }

    /**
     * The value.
     *
     * @param failure describes a timeout or a hopeless check, given the reason
     * @throws Failure.Failed with the code {@code interrupted} if the wait was stopped
     */
    public T orThrow(Function<String, Failure> failure) {
      return unlessStopped().value.orElseThrow(() -> failure.apply(why));
    }

    /** This result. Throws {@link Failure.Failed} if the wait was stopped. */
    public Result<T> unlessStopped() {
      if (state == State.STOPPED) {
        throw new Failure.Failed(
            GeneralError.INTERRUPTED,
            "the run was stopped while a check was still failing"
                + (why.isEmpty() ? "" : ": " + why),
            "Run the same command again to resume.");
      }
      return this;
    }
  }

  public static <T> Result<T> done(T value) {
    return new Result<>(State.DONE, Optional.of(value), "");
  }

  public static Result<Boolean> done() {
    return done(true);
  }

  public static <T> Result<T> pending(String why) {
    return new Result<>(State.PENDING, Optional.empty(), why);
  }

  public static <T> Result<T> hopeless(String why) {
    return new Result<>(State.HOPELESS, Optional.empty(), why);
  }

  /** Checks once a second, and is never stopped. */
  public static Wait upTo(Duration limit) {
    return new Wait(limit, Duration.ofSeconds(1), () -> false, _ -> {}, Timer.SYSTEM);
  }

  /** For a watch or a heartbeat, which a stop or an interrupt ends. */
  public static Wait forever() {
    return upTo(ChronoUnit.FOREVER.getDuration());
  }

  public Wait every(Duration other) {
    return new Wait(limit, other, stop, progress, timer);
  }

  public Wait stoppedBy(BooleanSupplier other) {
    return new Wait(limit, pause, other, progress, timer);
  }

  public Wait reporting(Consumer<String> other) {
    return new Wait(limit, pause, stop, other, timer);
  }

  public Wait on(Timer other) {
    return new Wait(limit, pause, stop, progress, other);
  }

  public <T> Result<T> until(Check<T> check) throws InterruptedException {
    Duration start = timer.now();
    while (true) {
      Result<T> result = check.run();
      if (result.state() != State.PENDING || timer.now().minus(start).compareTo(limit) >= 0) {
        return result;
      }
      if (stop.getAsBoolean()) {
        return new Result<>(State.STOPPED, Optional.empty(), result.why());
      }
      if (!result.why().isEmpty()) {
        progress.accept(result.why());
      }
      timer.sleep(pause);
    }
  }

  public Result<Boolean> untilTrue(Condition condition) throws InterruptedException {
    return until(() -> condition.holds() ? done() : pending(""));
  }
}
