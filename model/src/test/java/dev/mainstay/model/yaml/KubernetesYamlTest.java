package dev.mainstay.model.yaml;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KubernetesYamlTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "no",
        "No",
        "on",
        "OFF",
        "y",
        "N",
        "yes",
        "true",
        "~",
        "null",
        "Null",
        "",
        "<<",
        "=",
        "0755",
        "0o17",
        "0x1f",
        "0b11",
        "+12",
        "12",
        "1_000",
        "1e3",
        "1E3",
        ".5",
        "1.",
        "1.36",
        "-0.5e-7",
        "12:30:45",
        "1:30",
        "-190:20:30.15",
        ".inf",
        "-.Inf",
        ".NaN",
        "2026-01-01",
        "2026-1-1 10:00:00",
        "2026-01-01T10:00:00Z"
      })
  void quotesTextThatKubernetesWouldReadAsSomethingElse(String text) {
    assertThat(KubernetesYaml.isText(text)).isFalse();
    assertThat(KubernetesYaml.of(Map.of("a", text))).isEqualTo("a: '" + text + "'\n");
    assertThat(KubernetesYaml.of(Map.of("a", List.of(text)))).isEqualTo("a:\n- '" + text + "'\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "demo",
        "none",
        "nope",
        "10.77.0.11",
        "10.244.0.0/16",
        "v1.36.3",
        "1.36.3",
        "5s",
        "100Mi",
        "m1.demo.internal",
        "https://127.0.0.1:2379",
        "127.0.0.1:6443",
        "0s",
        "3e",
        "1-2-3",
        "10%",
        "_1",
        "e3",
        "system:masters"
      })
  void leavesOrdinaryTextWithoutQuotes(String text) {
    assertThat(KubernetesYaml.isText(text)).isTrue();
    assertThat(KubernetesYaml.of(Map.of("a", text))).isEqualTo("a: " + text + "\n");
  }

  @Test
  void whatIsNoTextStaysSo() {
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("flag", false);
    document.put("number", 200);
    document.put("part", 0.5);
    document.put("no", "no");
    assertThat(KubernetesYaml.of(document))
        .isEqualTo(
            """
            flag: false
            number: 200
            part: 0.5
            'no': 'no'
            """);
  }

  @Test
  void theSameMapTwiceIsWrittenTwice() {
    Map<String, Object> shared = Map.of("directory", "/patches");
    Map<String, Object> document = new LinkedHashMap<>(Map.of("apply", shared));
    document.put("node", shared);
    assertThat(KubernetesYaml.of(document))
        .isEqualTo("apply:\n  directory: /patches\nnode:\n  directory: /patches\n");
  }
}
