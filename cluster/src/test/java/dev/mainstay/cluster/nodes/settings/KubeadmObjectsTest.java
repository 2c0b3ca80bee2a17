package dev.mainstay.cluster.nodes.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.KubernetesVersion;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KubeadmObjectsTest {
  @ParameterizedTest
  @CsvSource({
    "1.34.7, false",
    "1.34.8, true",
    "1.35.4, false",
    "1.35.5, true",
    "1.36.0, false",
    "1.36.1, true",
    "1.37.0, true"
  })
  void theBindingForKubeletsIsRequiredSinceThePatchThatAddedIt(String version, boolean isRequired) {
    assertThat(KubeadmObjects.hasKubeletBinding(KubernetesVersion.parse(version).orElseThrow()))
        .isEqualTo(isRequired);
  }
}
