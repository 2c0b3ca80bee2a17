package dev.mainstay.cluster.network.policies;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Reports;
import dev.mainstay.cluster.remote.QueryError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.OptOut;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Output;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class CheckKernelTest {
  private static final ClusterSpec OFF = Fixture.spec(1, 2);

  private final FakeHosts hosts = new FakeHosts();

  private List<Problem> check(ClusterSpec spec) throws InterruptedException {
    FakeHost enforcing = FakeHost.of(spec, "m1");
    enforcing.runtime = Reports.runtime(Map.of("policy-rules", List.of("1")), Map.of());
    return new CheckKernel(hosts)
        .check(
            spec,
            Fixture.facts(
                List.of(
                    enforcing.facts(),
                    FakeHost.of(spec, "w1").facts(),
                    FakeHost.of(spec, "w2").facts()),
                Optional.empty()));
  }

  @Test
  void namesTheModulesAndTheKeyAndDoesNotTakeAFailedQueryForAnAnswer() throws InterruptedException {
    hosts.answer(
        "network/policies/missing-modules",
        ran ->
            ran.node().equals("w2")
                ? new Output(1, "", "broken")
                : new Output(0, "ip_set\nxt_set\n", ""));

    assertThat(check(OFF)).isEmpty();
    assertThat(check(OptOut.NETWORK_POLICIES.onByDefault(OFF)))
        .satisfiesExactly(
            w1 -> {
              assertThat(w1.isError()).isTrue();
              assertThat(w1.report().toString())
                  .contains("w1", "ip_set, xt_set", "network.policies: false");
            },
            w2 -> assertThat(w2.code()).isEqualTo(QueryError.OBSERVATION_FAILED));
  }
}
