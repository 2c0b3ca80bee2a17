package dev.mainstay.features.servers.providers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

final class ServerTest {
  @Test
  void readsWhatWasStoredWithoutAProviderId() {
    String stored =
        """
        {"id": "1", "name": "m1", "labels": {}, "type": "small", "location": "a",
         "address": "10.0.0.2", "sshAddress": "", "state": "off"}
        """;
    assertThat(JsonMapper.shared().readValue(stored, Server.class))
        .isEqualTo(new Server("1", "m1", Map.of(), "small", "a", "10.0.0.2", "", "off", ""));
  }
}
