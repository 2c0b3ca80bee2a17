package dev.mainstay.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.model.Failure;
import org.junit.jupiter.api.Test;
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

  @Test
  void aRunExplainsNoOutage() {
    assertThat(Health.values())
        .filteredOn(Health::isExpectedDuringRun)
        .containsExactly(Health.DEGRADED, Health.UNKNOWN);
  }

  @Test
  void aReleasedClusterThatCouldBeAdoptedIsReleased() {
    Failure pending = new Failure.Failed(ObservationError.ADOPTION_PENDING, "pending", "");
    pending.initCause(new Failure.Failed(ObservationError.CLUSTER_RELEASED, "released", ""));
    assertThat(Health.of(pending)).isEqualTo(Health.RELEASED);
  }
}
