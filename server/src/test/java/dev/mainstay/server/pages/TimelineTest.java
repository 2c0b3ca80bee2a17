package dev.mainstay.server.pages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.runs.Progress.RunStep;
import dev.mainstay.server.runs.Progress.StepState;
import dev.mainstay.server.runs.RunState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TimelineTest {
  @ParameterizedTest
  @CsvSource({"SUCCEEDED, Done", "FAILED, Interrupted", "RUNNING, Interrupted"})
  void aNodeIsInterruptedOnlyUntilTheResumedRunSucceeds(RunState run, String label) {
    Optional<Instant> at = Optional.of(Instant.EPOCH);
    RunStep step = new RunStep("settings/m1", "m1", "restart", StepState.INTERRUPTED, at, at, "");
    assertThat(Timeline.of(List.of(step), run, Instant.EPOCH).lanes())
        .map(Timeline.Lane::state)
        .containsExactly(label);
  }
}
