package dev.mainstay.features.volumes.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.engine.FanOut;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The newest data of a claim stays on a disk, unless a person accepted its loss or the disk has
 * died. {@code -Dseed=N -Dsequences=1} repeats a sequence.
 */
final class VolumeSimulationTest {
  private static final long SEED = Long.getLong("seed", 1);
  private static final int SEQUENCES = Integer.getInteger("sequences", 128);

  /** The sequences mostly wait, so many run in parallel. */
  private static final int BATCH = 32;

  private static List<String> violations(long first, int count, Set<World.Guard> removed)
      throws InterruptedException {
    return FanOut.present(
        LongStream.range(first, first + count).boxed().toList(),
        seed -> new Sequence(seed, removed).run());
  }

  @Test
  void noSequenceLosesData() throws InterruptedException {
    assertThat(
            violations(SEED, SEQUENCES, Set.of()).stream()
                .sorted(Comparator.comparingInt(String::length))
                .limit(3))
        .isEmpty();
  }

  @ParameterizedTest
  @EnumSource(World.Guard.class)
  void aSequenceBreaksARuleWithoutTheGuard(World.Guard guard) throws InterruptedException {
    List<String> found = List.of();
    for (int first = 1; found.isEmpty() && first < 8 * BATCH; first += BATCH) {
      found = violations(first, BATCH, Set.of(guard));
    }
    assertThat(found).isNotEmpty();
  }
}
