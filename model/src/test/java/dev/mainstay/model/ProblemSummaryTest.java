package dev.mainstay.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ProblemSummaryTest {
  private static List<Problem> many(int count, IntFunction<Problem> each) {
    return IntStream.rangeClosed(1, count).mapToObj(each).toList();
  }

  @Test
  void showsAProblemOfManyHostsOnceInThePlaceOfTheFirst() {
    Problem before = Problem.error("etcd", "has no leader", "");
    Problem after = Problem.warning("w1", "is not Ready", "");
    List<Problem> all = new ArrayList<>(List.of(before));
    all.addAll(many(970, i -> Problem.error("w" + i, "is not Ready", "wait")));
    all.add(after);
    assertThat(ProblemSummary.of(all))
        .containsExactly(
            before, Problem.error("970 hosts (w1, w2, w3, ...)", "is not Ready", "wait"), after);
  }

  @Test
  void givesAnExampleWhereOnlyNamesAndAddressesDiffer() {
    List<Problem> all =
        many(
            20,
            i ->
                Problem.error(
                    "w" + i + " (fd00::a" + i + ")",
                    "w%d: no answer from [fd00::a%d]:22".formatted(i, i),
                    ""));
    assertThat(ProblemSummary.text(all))
        .isEqualTo("20 hosts (w1, w2, w3, ...)  for example w1: w1: no answer from [fd00::a1]:22");
  }

  @Test
  void keepsFewHostsOneHostAndLinesOfAFileAsTheyAre() {
    for (List<Problem> all :
        List.of(
            many(5, i -> Problem.error("w" + i, "is not Ready", "")),
            many(9, i -> Problem.error("m1", "port " + i + " is in use", "")),
            many(9, i -> Problem.error("cluster.yaml:" + i + ":1", "unknown key", "")))) {
      assertThat(ProblemSummary.of(all)).isEqualTo(all);
    }
  }
}
