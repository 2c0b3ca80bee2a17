package dev.mainstay.cluster.logbook;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

final class LogbookScriptsIT extends ScriptSandbox {
  private String write(long sequence, boolean paused) throws IOException {
    return fed(
            "logbook/write",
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
                + script("logbook/read")
                + " | cut -d' ' -f2 | base64 -d");
    assertThat(LogbookStore.parse(result.out(), Pause.class))
        .as(result.err())
        .contains(new Pause(11, true, "$(reboot)"));
  }
}
