package dev.mainstay.controller.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

final class PodPauseTest {
  private static final LocalVolume VOLUME =
      new LocalVolume(
          TestNode.json("{\"spec\": {\"claimRef\": {\"namespace\": \"a\", \"name\": \"data\"}}}"));

  private static PodPause pause(JsonNode... pods) {
    return PodPause.of(List.of(VOLUME), List.of(pods), Duration.ofSeconds(60), List.of());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '#',
      value = {
        "'' # 60000",
        "'livenessProbe': {}, # 10500",
        "'livenessProbe': {'failureThreshold': 1}, # 500",
        "'livenessProbe': {}, 'readinessProbe': {'periodSeconds': 2, 'timeoutSeconds': 5}, # 4500"
      },
      quoteCharacter = '~')
  void noProbeCanFailWithinTheLimit(String probes, long millis) {
    String fields = probes.replace("''", "").replace('\'', '"');

    assertThat(pause(TestNode.pod("id", fields, "data")).limit()).hasMillis(millis);
  }

  @Test
  void leavesOutReadersAndOtherPods() {
    String strict = "\"livenessProbe\": {\"failureThreshold\": 1},";
    JsonNode reader = TestNode.pod("reader", strict, "data");
    ((ObjectNode) reader.at("/spec/containers/0/volumeMounts/0")).put("readOnly", true);

    assertThat(
            pause(
                reader, TestNode.pod("writer", "", "data"), TestNode.pod("other", strict, "more")))
        .isEqualTo(new PodPause(List.of("writer"), Duration.ofSeconds(60), List.of()));
  }
}
