package dev.mainstay.model.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterFile.Decoded;
import dev.mainstay.model.ClusterSpec;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DeliveryReaderTest {
  private static Decoded decode(String lines) {
    return ClusterFile.decode(
        "name: demo\nkubernetes: 1.36.3\nmasters: {m1: 192.0.2.11}\n" + lines,
        Path.of("cluster.yaml"),
        Path.of("/home/ann"));
  }

  @Test
  void theClusterRemembersItsMirrorButNotThePassword() {
    ClusterSpec spec =
        decode("delivery: pull\nartifactMirror: http://ann:sesame@[2001:db8::1]:8000/k8s/")
            .spec()
            .orElseThrow();
    assertThat(spec.delivery().mirrorInUse()).contains("http://ann:sesame@[2001:db8::1]:8000/k8s");
    assertThat(ClusterFileText.of(spec))
        .endsWith("delivery: pull\nartifactMirror: http://[2001:db8::1]:8000/k8s\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "delivery: pul | must be auto, push, relay, pull or upstream",
        "delivery: pull | pull requires an artifact mirror",
        "artifactMirror: mirror.example.com | is not the URL",
        "artifactMirror: https://example.com:80800 | is not the URL",
        "artifactMirror: https:///k8s | is not the URL",
        "artifactMirror: https://example.com/a b | is not the URL",
        "artifactMirror: https://example.com/?token=sesame | is not the URL",
        "artifactMirror: https://ann:12/sesame@example.com | is not the URL",
      })
  void namesMistakes(String line, String what) {
    Decoded decoded = decode(line);
    assertThat(decoded.spec()).isEmpty();
    assertThat(decoded.problems())
        .singleElement()
        .asString()
        .contains(what)
        .doesNotContain("sesame");
  }
}
