package dev.mainstay.engine;

import static java.util.Objects.requireNonNull;

import dev.mainstay.engine.StepResult.Outcome;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Runs a plan. Each step starts as soon as the steps that it depends on have succeeded, and at most
 * {@code window} steps run in parallel. A failed step blocks only the steps that depend on it, so
 * one bad worker does not delay the others. After a stop signal, running steps finish and no new
 * step starts.
 */
public final class Apply<A> {

  /** Runs one step: checks whether its result already holds, makes the change, and verifies it. */
  public interface StepRunner<A> {
    /**
     * Brings about the step's effect.
     *
     * @param progress says how far the step is, in a few words
     * @return whether anything had to be changed
     * @throws Failure if the effect could not be brought about
     */
    boolean run(Step<A> step, Progress progress) throws InterruptedException;
  }

  /** Receives the progress reports of a running step. */
  public interface Progress {
    /** How what {@link #warn} says begins. */
    String WARNING = "warning: ";

    void at(String progress);

    /** Says what the user has to see, though the step goes on. */
    default void warn(String warning) {
      at(WARNING + warning);
    }
  }

  private final StepRunner<A> runner;
  private final List<RunListener<A>> listeners;
  private final StopSignal stop;
  private final Semaphore window;
  private final LongSupplier nanoTime;
  private volatile Optional<Failure> unheard = Optional.empty();

  /**
   * Makes a walk that has not begun.
   *
   * @param listeners told in this order
   * @param window how many steps may run at once
   * @param nanoTime a clock that only goes forward, as {@link System#nanoTime}
   */
  public Apply(
      StepRunner<A> runner,
      List<RunListener<A>> listeners,
      StopSignal stop,
      int window,
      LongSupplier nanoTime) {
    this.runner = runner;
    this.listeners = List.copyOf(listeners);
    this.stop = stop;
    this.window = new Semaphore(window);
    this.nanoTime = nanoTime;
  }

  /** The same with the default window and the system clock. */
  public Apply(StepRunner<A> runner, List<RunListener<A>> listeners, StopSignal stop) {
    this(runner, listeners, stop, FanOut.WINDOW, System::nanoTime);
  }

  /**
   * Runs all of {@code plan} that can be run; one result a step, in the plan's order. A listener
   * that fails lets the running steps finish and no other begin.
   */
  public Map<Step<A>, StepResult> run(Plan<A> plan) throws InterruptedException {
    Map<String, CompletableFuture<StepResult>> results = new LinkedHashMap<>();
    for (Step<A> step : plan.steps()) {
      Map<String, CompletableFuture<StepResult>> before = new LinkedHashMap<>();
      step.after().stream().sorted().forEach(id -> before.put(id, requireNonNull(results.get(id))));
      CompletableFuture<StepResult> result = new CompletableFuture<>();
      results.put(step.id(), result);
      Thread.ofVirtual()
          .name(step.id())
          .start(() -> {
            try {
              result.complete(runAfter(step, before));
            } catch (Throwable broken) {
              result.completeExceptionally(broken);
            }
          });
    }
    Map<Step<A>, StepResult> ended = new LinkedHashMap<>();
    List<CompletionException> broken = new ArrayList<>();
    for (Step<A> step : plan.steps()) {
      try {
        ended.put(step, requireNonNull(results.get(step.id())).join());
      } catch (CompletionException bug) {
        broken.add(bug); // thrown once no step runs any more
      }
    }
    if (!broken.isEmpty()) {
      throw broken.getFirst();
    }
    return ended;
  }

  private StepResult runAfter(Step<A> step, Map<String, CompletableFuture<StepResult>> before) {
    for (Map.Entry<String, CompletableFuture<StepResult>> earlier : before.entrySet()) {
      if (!earlier.getValue().join().isDone()) {
        return ended(step, StepResult.skipped("depends on " + earlier.getKey()));
      }
    }
    window.acquireUninterruptibly();
    try {
      if (unheard.isPresent()) {
        return ended(step, forbidden(unheard.get()));
      }
      if (stop.isRequested()) {
        return ended(step, StepResult.skipped("the run was interrupted before this step started"));
      }
      long start = nanoTime.getAsLong();
      try {
        Optional<Failure> forbidden = stop.forbids();
        if (forbidden.isPresent()) {
          return ended(step, forbidden(forbidden.get()));
        }
        start = nanoTime.getAsLong();
        tell(listener -> listener.started(step));
        if (unheard.isPresent()) {
          return ended(step, forbidden(unheard.get()));
        }
        boolean changed =
            runner.run(step, text -> tell(listener -> listener.progressed(step, text)));
        return ended(
            step,
            new StepResult(changed ? Outcome.CHANGED : Outcome.UNCHANGED, "", elapsed(start)));
      } catch (RuntimeException | InterruptedException failed) {
        return ended(step, StepResult.failed(StepResult.failureOf(failed), elapsed(start)));
      }
    } finally {
      window.release();
    }
  }

  private Duration elapsed(long start) {
    return Duration.ofNanos(nanoTime.getAsLong() - start);
  }

  private static StepResult forbidden(Failure why) {
    return new StepResult(
        Outcome.SKIPPED, String.valueOf(why.getMessage()), Duration.ZERO, Optional.of(why));
  }

  private StepResult ended(Step<A> step, StepResult result) {
    tell(listener -> listener.ended(step, result));
    return result;
  }

  /**
   * A listener that fails, as a journal on a full disk does, ends no step and keeps no other
   * listener from the news; but nothing more is begun that it could not be told of.
   */
  private synchronized void tell(Consumer<RunListener<A>> news) {
    for (RunListener<A> listener : listeners) {
      try {
        news.accept(listener);
      } catch (RuntimeException failed) {
        if (unheard.isEmpty()) {
          unheard =
              Optional.of(
                  failed instanceof Failure failure
                      ? failure
                      : new Failure.Failed(
                          GeneralError.INTERNAL_ERROR,
                          "reporting the progress of the run failed: " + failed,
                          "Run the same command again."));
        }
      }
    }
  }
}
