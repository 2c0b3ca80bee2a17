package dev.mainstay.cluster.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.mainstay.cluster.causes.Causes;
import dev.mainstay.cluster.checks.pods.OutcomeError;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LastingProblemsTest {
  @ParameterizedTest
  @CsvSource({
    "Unknown directive 'froward', true",
    "Back-off pulling image, true",
    "dial tcp 127.0.0.1:7443: connection refused, false",
    "x509: certificate has expired or is not yet valid, false"
  })
  void aPlanWaitsOnlyForACrashThatMayEndByItself(String error, boolean isRefused) {
    ClusterStatus status =
        new ClusterStatus(
            Fixture.spec(1, 0),
            ClusterStatus.State.DEGRADED,
            new ClusterStatus.Etcd(1, 1, "m1", 0),
            List.of(),
            List.of(Problem.error(OutcomeError.SYSTEM_POD_FAILING, "coredns", error, "")),
            List.of(),
            List.of(),
            Causes.NONE);
    assertThat(
            catchThrowable(() -> LastingProblems.refuseToWait(status, Instant.EPOCH))
                instanceof Failure.Failed)
        .isEqualTo(isRefused);
  }
}
