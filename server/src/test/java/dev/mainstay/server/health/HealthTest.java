package dev.mainstay.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.model.Failure;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HealthTest {
  @ParameterizedTest
  @CsvSource({
    "ADOPTION_PENDING, ADOPTION_PENDING, false",
    "CLUSTER_RELEASED, RELEASED, false",
    "HOSTS_UNREACHABLE, UNREACHABLE, true"
  })
  void anUnmanagedClusterIsNotUnreachableAndRaisesNoAlert(
      ObservationError code, Health expected, boolean alerts) {
    Health health = Health.of(new Failure.Failed(code, "no status", ""));
    assertThat(health).isEqualTo(expected);
    assertThat(health.isProblem()).isEqualTo(alerts);
  }
}
