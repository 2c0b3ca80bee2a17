package dev.mainstay.operations.simulation;

import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * {@code -Dseed=N -Dsequences=1} repeats a sequence. Parallel steps can still end in another order.
 */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Execution(ExecutionMode.CONCURRENT)
final class ServerSimulationTest {
  static LongStream seeds() {
    long first = Long.getLong("seed", 3);
    return LongStream.range(first, first + Long.getLong("sequences", 6));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noApplyBreaksARuleAndTheFileIsReached(long seed, @TempDir Path directory) throws Exception {
    Sequence sequence = new Sequence(seed, directory);
    try {
      sequence.run();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(
          "seed " + seed + ":\n" + String.join("\n", sequence.story) + "\n" + e.getMessage(), e);
    }
  }
}
