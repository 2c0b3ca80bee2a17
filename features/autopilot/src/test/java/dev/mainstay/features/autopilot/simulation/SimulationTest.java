package dev.mainstay.features.autopilot.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Drives the real node controllers and the real policy of autopilot together, on a virtual clock.
 */
final class SimulationTest {
  /** bench/autopilot runs 10,000. */
  private static final int SEQUENCES = Integer.getInteger("sequences", 500);

  /** Repeats one sequence: -Dseed=N -Dsequences=1. */
  private static final int FIRST_SEED = Integer.getInteger("seed", 0);

  private static Map<String, Integer> run(long seed, Regression regression) {
    Sequence sequence = new Sequence(seed, regression);
    try {
      sequence.run();
      return sequence.world.tally;
    } catch (AssertionError | RuntimeException violation) {
      throw new AssertionError(
          "seed %d: %s%n%s"
              .formatted(seed, violation.getMessage(), String.join("\n", sequence.world.log)),
          violation);
    }
  }

  @Test
  void nothingDoesHarmAndEveryLostMasterIsReplaced() {
    Map<String, Integer> tally = new TreeMap<>();
    for (int seed = FIRST_SEED; seed < FIRST_SEED + SEQUENCES; seed++) {
      run(seed, Regression.NONE).keySet().forEach(event -> tally.merge(event, 1, Integer::sum));
    }
    System.out.println(
        "simulation: of " + SEQUENCES + " sequences, so many had each event: " + tally);
    assertThat(tally)
        .containsKeys(
            "verdicts",
            "evictions",
            "fenced nodes",
            "failed fence scripts",
            "replaced masters",
            "replaced workers",
            "masters replaced together",
            "repairs during an upgrade",
            "reports of a new address",
            "controllers killed in a request",
            "failed runs",
            "postponed runs",
            "finished MOVE",
            "finished UPGRADE",
            "autopilot-limit-reached",
            "autopilot-cannot-replace",
            "search-ambiguous");
  }

  @ParameterizedTest
  @CsvSource({
    "FENCES_WITHOUT_NEED, fencing frees a pod",
    "FENCES_WITHOUT_BUDGET, the budget of fencing",
    "IGNORES_MASS_FAILURE_FOREVER, a lost master is not replaced",
    "IGNORES_UNHEARD_NODES, a lost master is not replaced"
  })
  void itFindsAFaultThatIsPutBack(Regression regression, String violation) {
    assertThatThrownBy(() -> IntStream.range(0, 1000).forEach(seed -> run(seed, regression)))
        .hasMessageContaining(violation);
  }
}
