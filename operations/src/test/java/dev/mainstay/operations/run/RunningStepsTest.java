package dev.mainstay.operations.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RunningStepsTest {
  @Test
  void theLineReturnsToAStepThatIsStillRunning() {
    List<String> lines = new ArrayList<>();
    RunningSteps steps = new RunningSteps(lines::add);

    steps.show("drain", "drain");
    steps.show("hidden", "hidden");
    steps.show("drain", "drain: waiting");
    steps.show("quick", "quick");
    steps.end("hidden");
    steps.end("quick");
    steps.end("drain");

    assertThat(lines)
        .containsExactly("drain", "hidden", "drain: waiting", "quick", "drain: waiting");
  }
}
