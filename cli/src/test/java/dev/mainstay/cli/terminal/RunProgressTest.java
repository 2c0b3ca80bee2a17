package dev.mainstay.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cli.Captured;
import dev.mainstay.cli.Golden;
import dev.mainstay.cli.text.JsonTest;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StepResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RunProgressTest {
  @TempDir Path home = Path.of("");
  private long now = 1_000_000_000L;

  private void later(double seconds) {
    now += (long) (seconds * 1e9);
  }

  /** A run in which the second step fails and the rest is skipped. */
  private String shown(RunProgress.Style style) {
    Captured captured = Captured.in(home);
    Plan<Action> plan = JsonTest.plan();
    List<Step<Action>> steps = plan.steps();
    RunProgress progress = new RunProgress(captured.session().terminal(), plan, style, () -> now);
    progress.started(steps.get(0));
    later(1.5);
    progress.progressed(steps.get(0), "312 of 640 MB");
    later(0.5);
    progress.ended(
        steps.get(0), new StepResult(StepResult.Outcome.CHANGED, "", Duration.ofSeconds(2)));
    progress.started(steps.get(1));
    later(60);
    progress.progressed(
        steps.get(1),
        "m2: is not Ready\nand w1, which says more than fits on one line of " + "x".repeat(80));
    later(1);
    progress.ended(
        steps.get(1),
        new StepResult(
            StepResult.Outcome.FAILED, "m2: it broke\n    mend it", Duration.ofSeconds(61)));
    for (int i = 2; i < 4; i++) {
      progress.ended(
          steps.get(i),
          new StepResult(
              StepResult.Outcome.SKIPPED, "waits for " + steps.get(i - 1).id(), Duration.ZERO));
    }
    return captured.out() + captured.err();
  }

  @Test
  void elsewhereThanOnATerminalEachStepIsALine() {
    Golden.check("text/progress-plain.txt", shown(RunProgress.Style.ENDS));
  }

  @Test
  void whoWantsMoreIsToldAllOfIt() {
    Golden.check("text/progress-all.txt", shown(RunProgress.Style.ALL));
  }

  @Test
  void verboseOutputRepeatsUnchangedProgressOnlyEveryTenSeconds() {
    Captured captured = Captured.in(home);
    Plan<Action> plan = JsonTest.plan();
    Step<Action> step = plan.steps().getFirst();
    RunProgress progress =
        new RunProgress(captured.session().terminal(), plan, RunProgress.Style.ALL, () -> now);
    progress.started(step);

    for (int second = 1; second <= 15; second++) {
      later(1);
      progress.progressed(step, second < 15 ? "waiting for web" : "waiting for db");
    }

    assertThat(captured.err().lines().skip(1).map(line -> line.replace(step.id(), "").strip()))
        .containsExactly(
            "1.0 s    waiting for web", "11.0 s    waiting for web", "15.0 s    waiting for db");
  }

  @Test
  void onATerminalEachPhaseIsOneLineRewrittenInPlace() {
    Golden.check(
        "text/progress-live.txt", shown(RunProgress.Style.LIVE).replace("\u001b", "<ESC>"));
  }

  @Test
  void aStepThatSaysNothingIsSaidToGoOnEveryTenSeconds() {
    Captured captured = Captured.in(home);
    Plan<Action> plan = JsonTest.plan();
    Step<Action> step = plan.steps().getFirst();
    RunProgress progress =
        new RunProgress(captured.session().terminal(), plan, RunProgress.Style.ENDS, () -> now);
    progress.started(step);
    for (int second = 0; second < 25; second++) {
      later(1);
      progress.remind();
    }
    assertThat(captured.err().lines())
        .hasSize(2)
        .allMatch(line -> line.endsWith(step.id() + "  in progress: " + step.what()));
  }

  @Test
  void aWarningIsALineThatStaysInEveryStyle() {
    for (RunProgress.Style style : RunProgress.Style.values()) {
      Captured captured = Captured.in(home);
      Plan<Action> plan = JsonTest.plan();
      Step<Action> step = plan.steps().getFirst();
      RunProgress progress = new RunProgress(captured.session().terminal(), plan, style, () -> now);
      progress.started(step);
      progress.progressed(step, "warning: the mirror is down");
      assertThat(captured.err()).contains(step.id() + "  warning: the mirror is down\n");
    }
  }
}
