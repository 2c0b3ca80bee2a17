package dev.mainstay.cluster.diff;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.patch.PatchFailedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LineDiffTest {
  @ParameterizedTest
  @ValueSource(ints = {2, 50, 1000, 100_000})
  void theDiffOfLongTextsTurnsOneIntoTheOther(int distinctLines) throws PatchFailedException {
    Random random = new Random(distinctLines);
    List<String> old = random.ints(700, 0, distinctLines).mapToObj(String::valueOf).toList();
    List<String> now = new ArrayList<>(old);
    for (int edit = 0; edit < 30; edit++) {
      String moved = now.remove(random.nextInt(now.size()));
      now.addAll(random.nextInt(now.size()), Collections.nCopies(random.nextInt(3), moved));
      List<String> diff = new ArrayList<>(List.of("--- old", "+++ now"));
      diff.addAll(LineDiff.hunks(String.join("\n", old) + "\n", String.join("\n", now) + "\n"));
      assertThat(DiffUtils.patch(old, UnifiedDiffUtils.parseUnifiedDiff(diff))).isEqualTo(now);
    }
  }
}
