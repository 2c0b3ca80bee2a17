package dev.mainstay.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ProblemSummaryTest {
  private static final ErrorCode CODE = GeneralError.LOCAL_IO;

  @Test
  void doesNotMergeProblemsWithDifferentCodes() {
    List<Problem> all =
        many(
            10,
            i -> Problem.error(i <= 5 ? CODE : GeneralError.INTERRUPTED, "w" + i, "failed", ""));
    assertThat(ProblemSummary.of(all)).isEqualTo(all);
  }

  private static List<Problem> many(int count, IntFunction<Problem> each) {
    return IntStream.rangeClosed(1, count).mapToObj(each).toList();
  }

  @Test
  void showsAProblemOfManyHostsOnceInThePlaceOfTheFirst() {
    Problem before = Problem.error(CODE, "etcd", "has no leader", "");
    Problem after = Problem.warning(CODE, "w1", "is not Ready", "");
    List<Problem> all = new ArrayList<>(List.of(before));
    all.addAll(many(970, i -> Problem.error(CODE, "w" + i, "is not Ready", "wait")));
    all.add(after);
    assertThat(ProblemSummary.of(all))
        .containsExactly(
            before,
            Problem.error(CODE, "970 hosts (w1, w2, w3, ...)", "is not Ready", "wait"),
            after);
  }

  @Test
  void givesAnExampleWhereOnlyNamesAndAddressesDiffer() {
    List<Problem> all =
        many(
            20,
            i ->
                Problem.error(
                    CODE,
                    "w" + i + " (fd00::a" + i + ")",
                    "w%d: no answer from [fd00::a%d]:22".formatted(i, i),
                    ""));
    assertThat(ProblemSummary.report(all).toString())
        .isEqualTo(
            "20 hosts (w1, w2, w3, ...)  for example w1: w1: no answer from [fd00::a1]:22"
                + " [local-io]");
  }

  @Test
  void keepsFewHostsOneHostAndLinesOfAFileAsTheyAre() {
    for (List<Problem> all :
        List.of(
            many(5, i -> Problem.error(CODE, "w" + i, "is not Ready", "")),
            many(9, i -> Problem.error(CODE, "m1", "port " + i + " is in use", "")),
            many(9, i -> Problem.error(CODE, "cluster.yaml:" + i + ":1", "unknown key", "")))) {
      assertThat(ProblemSummary.of(all)).isEqualTo(all);
    }
  }

  @Test
  void showsAProblemOfManyDomainsOnce() {
    assertThat(
            ProblemSummary.of(
                many(50, i -> Problem.warning(CODE, "s" + i + ".test", "has no record", ""))))
        .containsExactly(
            Problem.warning(
                CODE, "50 names (s1.test, s2.test, s3.test, ...)", "has no record", ""));
  }
}
