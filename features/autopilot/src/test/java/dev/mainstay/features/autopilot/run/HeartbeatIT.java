package dev.mainstay.features.autopilot.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import org.junit.jupiter.api.Test;

final class HeartbeatIT extends ScriptSandbox {
  @Test
  void aHeartbeatIsReadBack() throws Exception {
    String read = script("autopilot/run/read-heartbeat") + "\n";
    Result result =
        sandbox(read + script("autopilot/run/send-heartbeat") + " 'ann@desk, process 7'\n" + read);
    assertThat(result.out()).as(result.err()).startsWith("none\n");
    assertThat(Heartbeat.assess(result.out().lines().toList(), 1, false))
        .isInstanceOfSatisfying(
            Heartbeat.Running.class,
            running -> assertThat(running.name()).isEqualTo("ann@desk, process 7"));
  }
}
