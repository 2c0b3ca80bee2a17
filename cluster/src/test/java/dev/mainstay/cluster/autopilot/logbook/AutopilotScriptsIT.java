package dev.mainstay.cluster.autopilot.logbook;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

final class AutopilotScriptsIT extends ScriptSandbox {
  private String write(long sequence, boolean paused) throws IOException {
    return fed(
            "autopilot/logbook/write",
            JsonMapper.shared().writeValueAsString(new Pause(sequence, paused, "$(reboot)")),
            "pause")
        + "\n";
  }

  @Test
  void aLateWriteDoesNotUndoAPause() throws Exception {
    Result result =
        sandbox(
            "mkdir -p /etc/kubernetes; touch /etc/kubernetes/admin.conf\n"
                + write(9, false)
                + write(11, true)
                + write(10, false)
                + script("autopilot/logbook/read")
                + " | cut -d' ' -f2 | base64 -d");
    assertThat(LogbookStore.parse(result.out(), Pause.class))
        .as(result.err())
        .contains(new Pause(11, true, "$(reboot)"));
  }

  @Test
  void aHeartbeatIsReadBack() throws Exception {
    String read = script("autopilot/logbook/read-heartbeat") + "\n";
    Result result =
        sandbox(
            read + script("autopilot/logbook/send-heartbeat") + " 'ann@desk, process 7'\n" + read);
    assertThat(result.out()).as(result.err()).startsWith("none\n");
    assertThat(Heartbeat.assess(result.out().lines().toList(), 1, false))
        .isInstanceOfSatisfying(
            Heartbeat.Running.class,
            running -> assertThat(running.name()).isEqualTo("ann@desk, process 7"));
  }
}
