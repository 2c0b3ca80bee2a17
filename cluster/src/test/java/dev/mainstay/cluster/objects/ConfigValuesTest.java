package dev.mainstay.cluster.objects;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.api.KubeObject;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

final class ConfigValuesTest {
  private static final KubeObject MAP =
      LiveObject.declaredIn(
              "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {config: ''}}")
          .getFirst();
  private static final Map<String, Object> SETTINGS =
      Map.of(
          "mode",
          "nftables",
          "limits",
          Map.of("pods", 50, "burst", 0),
          "period",
          "1m",
          "size",
          1000,
          "strict",
          false);
  private final ObjectNode live = (ObjectNode) MAP.tree().deepCopy();

  private List<String> restore(String document) {
    live.withObject("/data").put("config", document);
    return ConfigValues.restore(
        ConfigValues.ofSettings("config", SETTINGS).requireIn(MAP).tree(), live);
  }

  @Test
  void onlyTheValuesOfTheFileAreRestored() {
    assertThat(
            restore(
                "limits: {pods: 7, own: 1}\nmode: ipvs\nstrict: true\nmine: 'no'\nunset: null\n"))
        .containsExactly(
            "sets pods to 7 instead of 50",
            "sets mode to \"ipvs\" instead of \"nftables\"",
            "sets strict to true instead of false");
    assertThat(live.at("/data/config").asString())
        .isEqualTo(
            """
            limits:
              pods: 50
              own: 1
            mode: nftables
            strict: false
            mine: 'no'
            unset: null
            """);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{mode: nftables, limits: {pods: 50, burst: 10}, period: 1m0s, size: 1k} # kept",
        "mode: [",
        "text"
      })
  void whatKubeadmRewritesOrNobodyCanParseStays(String document) {
    assertThat(restore(document)).isEmpty();
    assertThat(live.at("/data/config").asString()).isEqualTo(document);
  }

  @Test
  void aValueThatKubeadmOverridesIsNotRequired() {
    assertThat(ConfigValues.ofSettings("kubelet", Map.of("rotateCertificates", false)).values())
        .isEmpty();
  }
}
