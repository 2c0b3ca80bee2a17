package dev.mainstay.controller.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PersistentVolumeTest {
  @ParameterizedTest
  @CsvSource({
    "kubernetes.io/hostname, true",
    "topology.topolvm.io/node, true",
    "topology.kubernetes.io/zone, false"
  })
  void aVolumeOfOneNodeIsLocal(String key, boolean isLocal) {
    String json =
        """
        {"spec":{"nodeAffinity":{"required":{"nodeSelectorTerms":[{"matchExpressions":[{"key":"%s","operator":"In","values":["a"]}]}]}}}}
        """;
    assertThat(
            GoJson.read(json.replace("%s", key).getBytes(UTF_8), PersistentVolume.class).isLocal())
        .isEqualTo(isLocal);
  }

  @Test
  void aDirectoryIsLocalWithoutAnAffinity() {
    assertThat(
            GoJson.read("{\"spec\":{\"hostPath\":{}}}".getBytes(UTF_8), PersistentVolume.class)
                .isLocal())
        .isTrue();
  }
}
