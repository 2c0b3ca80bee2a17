package dev.mainstay.server.runs;

import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.RunListener;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StepResult;
import dev.mainstay.server.runs.Progress.LogLine;
import dev.mainstay.server.runs.Progress.RunStep;
import dev.mainstay.server.runs.Progress.StepState;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Mutable and thread-safe: collects the events of one attempt in memory, because a listener must
 * not wait for the database. {@link #flush} stores them.
 */
final class Recorder implements RunListener<Action> {
  private final Run run;
  private final Progress progress;
  private final UnaryOperator<String> shown;
  private final Clock clock;
  private final List<RunStep> steps = new ArrayList<>();
  private final Map<String, Integer> positions = new HashMap<>();
  private final Map<Integer, RunStep> changed = new HashMap<>();
  private final List<LogLine> lines = new ArrayList<>();
  private final Object flushing = new Object();

  /** Keeps the steps that earlier attempts have started. {@code shown} is applied to all text. */
  Recorder(Run run, Progress progress, UnaryOperator<String> shown, Clock clock) {
    this.run = run;
    this.progress = progress;
    this.shown = shown;
    this.clock = clock;
    progress.steps(run).stream()
        .filter(step -> step.startedAt().isPresent())
        .map(step ->
            step.state() == StepState.RUNNING
                ? step.with(StepState.INTERRUPTED, "", clock.instant())
                : step)
        .forEach(this::add);
  }

  private synchronized void add(RunStep step) {
    positions.put(step.id(), steps.size());
    changed.put(steps.size(), step);
    steps.add(step);
  }

  /** Adds the steps of a plan that is about to start. */
  void planned(Plan<Action> plan) {
    plan.steps()
        .forEach(step ->
            add(
                new RunStep(
                    step.id(),
                    step.node(),
                    shown.apply(step.what()),
                    StepState.PENDING,
                    Optional.empty(),
                    Optional.empty(),
                    "")));
  }

  @Override
  public void started(Step<Action> step) {
    update(step, StepState.RUNNING, "");
    note(step.id() + ": " + step.what());
  }

  @Override
  public void progressed(Step<Action> step, String text) {
    update(step, StepState.RUNNING, text);
  }

  @Override
  public void ended(Step<Action> step, StepResult result) {
    update(step, StepState.valueOf(result.outcome().name()), result.detail());
    note(
        String.format(
            Locale.ROOT,
            "%s: %s after %.1f s%s",
            step.id(),
            result.outcome().word(),
            result.elapsed().toMillis() / 1000.0,
            result.detail().isEmpty() ? "" : ": " + result.detail()));
  }

  private synchronized void update(Step<Action> step, StepState state, String detail) {
    Integer position = positions.get(step.id());
    if (position != null) {
      steps.set(position, steps.get(position).with(state, shown.apply(detail), clock.instant()));
      changed.put(position, steps.get(position));
    }
  }

  synchronized void note(String text) {
    lines.add(new LogLine(clock.instant(), shown.apply(text)));
  }

  /** Stores what is new. If that fails, the next call tries again. */
  void flush() {
    synchronized (flushing) {
      Map<Integer, RunStep> newSteps;
      List<LogLine> newLines;
      int count;
      synchronized (this) {
        newSteps = Map.copyOf(changed);
        newLines = List.copyOf(lines);
        count = steps.size();
      }
      if (!newSteps.isEmpty() || !newLines.isEmpty()) {
        progress.write(run, newSteps, count, newLines);
      }
      synchronized (this) {
        newSteps.forEach(changed::remove);
        lines.subList(0, newLines.size()).clear();
      }
    }
  }
}
