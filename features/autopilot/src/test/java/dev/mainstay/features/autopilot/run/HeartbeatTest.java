package dev.mainstay.features.autopilot.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HeartbeatTest {
  @Test
  void theNewestHeartbeatNamesTheInstance() {
    assertThat(Heartbeat.assess(List.of("90 ann@desk", "none", "4 the server"), 3, true))
        .isEqualTo(new Heartbeat.Running("the server", Duration.ofSeconds(4)));
  }

  @Test
  void onlyAMajorityOfAnIdleClusterShowsThatNoInstanceRuns() {
    List<String> expired = List.of("121 ann@desk", "none");
    assertThat(Heartbeat.assess(expired, 3, false)).isInstanceOf(Heartbeat.None.class);
    assertThat(Heartbeat.assess(expired, 3, true)).isInstanceOf(Heartbeat.Unknown.class);
    assertThat(Heartbeat.assess(List.of("none", ""), 3, false))
        .isInstanceOf(Heartbeat.Unknown.class);
  }
}
