package dev.mainstay.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Problem;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class EndOfLifeTest {
  private static final KubernetesVersion OLD = new KubernetesVersion(1, 34, 9);

  @Test
  void warnsFromTheDayAfterSupportEnds() {
    assertThat(EndOfLife.warning(OLD, Instant.parse("2026-10-27T23:59:59Z"))).isEmpty();

    Problem warning = EndOfLife.warning(OLD, Instant.parse("2026-10-28T00:00:00Z")).orElseThrow();

    assertThat(warning.isError()).isFalse();
    assertThat(warning.what()).contains("1.34 is out of support", "2026-10-27");
    assertThat(warning.advice()).contains("1.35 or later");
  }

  @Test
  void recommendsOnlyAVersionThatIsStillSupported() {
    assertThat(EndOfLife.warning(OLD, Instant.parse("2027-03-01T00:00:00Z")).orElseThrow().advice())
        .contains("1.36 or later");
  }

  @Test
  void knowsTheDateOfEveryMinorVersion() {
    for (int minor : KubernetesVersion.SUPPORTED_MINORS) {
      assertThat(
              EndOfLife.warning(
                  new KubernetesVersion(1, minor, 0), Instant.parse("2040-01-01T00:00:00Z")))
          .hasValueSatisfying(
              warning -> assertThat(warning.advice()).contains("newer release of Mainstay"));
    }
  }
}
