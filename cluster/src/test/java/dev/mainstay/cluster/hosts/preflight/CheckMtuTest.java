package dev.mainstay.cluster.hosts.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class CheckMtuTest {
  private static final ClusterSpec SPEC = Fixture.spec(1, 1);

  private static List<Problem> problems(String master, String worker) {
    return CheckMtu.problems(
        SPEC, Fixture.facts(List.of(), Optional.empty()), SPEC.nodes(), List.of(master, worker));
  }

  @Test
  void advisesTheSmallestSizeThatWasMeasured() {
    List<Problem> problems =
        problems(
            "link-mtu 1500\npath-limit 10.77.0.21 1420 1500\n",
            "link-mtu 1500\npath-limit 10.77.0.11 1400 1500\n");
    assertThat(problems.getFirst().what())
        .isEqualTo(
            "packets of 1500 bytes to w1 are dropped; the largest packet that gets through is 1420"
                + " bytes");
    assertThat(problems)
        .hasSize(2)
        .allMatch(
            problem -> problem.isError() && problem.advice().contains("network: {mtu: 1400}"));
  }

  @Test
  void aSmallerInterfaceOnTheOtherHostIsNoFault() {
    assertThat(problems("link-mtu 9000\npath-limit 10.77.0.21 1500 9000\n", "link-mtu 1500\n"))
        .isEmpty();
  }
}
