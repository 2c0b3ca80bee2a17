package dev.mainstay.operations.json;

import dev.mainstay.engine.Runs;
import dev.mainstay.operations.RunHistory;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A recorded run.
 *
 * @param <S> the number of steps in {@code runs list}, and the list of them in {@code runs show}
 */
public record RunJson<S>(
    String id, String startedAt, String command, String owner, String result, S steps) {
  /** A step of a recorded run. */
  public record StepJson(
      String id,
      String reason,
      String what,
      String result,
      double seconds,
      @Nullable String detail,
      @Nullable String code) {}

  public static RunJson<Integer> brief(Runs.Run run) {
    return of(run, run.steps().size());
  }

  public static RunJson<List<StepJson>> detailed(Runs.Run run) {
    return of(
        run,
        run.steps().stream()
            .map(step ->
                new StepJson(
                    step.id(),
                    step.reason(),
                    step.what(),
                    step.result(),
                    step.seconds(),
                    step.detail().isEmpty() ? null : step.detail(),
                    step.code().isEmpty() ? null : step.code()))
            .toList());
  }

  private static <S> RunJson<S> of(Runs.Run run, S steps) {
    return new RunJson<>(
        run.id(),
        run.startedAt(),
        RunHistory.command(run),
        RunHistory.owner(run),
        run.result(),
        steps);
  }
}
