package dev.mainstay.server.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.operations.json.LogsJson;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NodeQueriesTest {
  @Test
  void secretsInLogsAreMasked() {
    LogsJson logs =
        new LogsJson(
            List.of(new LogsJson.Line("", "m1", "kubelet", "failed: password=hunter2")),
            false,
            List.of());
    assertThat(NodeQueries.masked(logs).lines().getFirst().text())
        .isEqualTo("failed: password=***");
  }
}
