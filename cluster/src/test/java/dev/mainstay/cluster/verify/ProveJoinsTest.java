package dev.mainstay.cluster.verify;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.verify.CheckResult.Check;
import dev.mainstay.cluster.verify.CheckResult.State;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ProveJoinsTest {
  private final ProveJoins proof = new ProveJoins(Fixture.spec(3, 2).workers());

  private static CheckResult path(String from, String to, State state) {
    return new CheckResult(Check.PODS, from, to, state, "");
  }

  @Test
  void aNewNodeFailsIfItsPodDoesNotStartOrIsNotReached() {
    assertThat(proof.against(List.of(CheckResult.of(Check.START, "w1", "no sandbox")))).hasSize(1);
    assertThat(
            proof.against(
                List.of(
                    CheckResult.of(Check.START, "w1", ""),
                    path("m1", "w1", State.FAILED),
                    path("w2", "w1", State.PASSED))))
        .hasSize(1);
  }

  @Test
  void neitherAnOlderNodeNorAnUnknownResultFailsAJoin() {
    assertThat(
            proof.against(
                List.of(
                    path("m1", "w1", State.FAILED),
                    path("w1", "m1", State.FAILED),
                    path("m2", "w1", State.PASSED))))
        .isEmpty();
    assertThat(
            proof.against(
                List.of(
                    CheckResult.of(Check.START, "m1", "no sandbox"),
                    path("m2", "w1", State.UNKNOWN))))
        .isEmpty();
  }
}
