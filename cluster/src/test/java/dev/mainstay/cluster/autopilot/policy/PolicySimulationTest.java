package dev.mainstay.cluster.autopilot.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class PolicySimulationTest {
  /** bench/autopilot runs 10,000. */
  private static final int SEQUENCES = Integer.getInteger("sequences", 500);

  @Test
  void noSequenceCostsTheQuorumReplacesARunningNodeOrExceedsALimit() throws InterruptedException {
    Map<String, Integer> tally = new TreeMap<>();
    for (int seed = 0; seed < SEQUENCES; seed++) {
      try {
        new SimulatedCluster(seed, tally).run(60);
      } catch (AssertionError | RuntimeException violation) {
        throw new AssertionError("seed " + seed, violation);
      }
    }
    System.out.println("simulation: " + SEQUENCES + " sequences: " + tally);
    assertThat(tally)
        .containsKeys(
            "MOVE",
            "REPLACE",
            "UPDATE_OS",
            "crashes",
            "failed repairs",
            "autopilot-limit-reached",
            "autopilot-cannot-replace",
            "search-ambiguous");
  }
}
