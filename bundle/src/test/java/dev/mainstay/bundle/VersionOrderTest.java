package dev.mainstay.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class VersionOrderTest {
  @ParameterizedTest
  @CsvSource({
    "0.28.4, 0.28.11",
    "9.0-1, 1:1.4.8-2",
    "3.0.11-1, 3.0.11-1+deb13u4",
    "3.0.11-1+deb13u9, 3.0.11-1+deb13u10",
    "3.5.9-1~deb13u1, 3.5.9-1",
    "1.0a, 1.0+",
    "1.9.1-flannel1, 1.10.0-flannel1"
  })
  void sortsAsDpkgDoes(String older, String newer) {
    assertThat(VersionOrder.isOlder(older, newer)).isTrue();
    assertThat(VersionOrder.isOlder(newer, older)).isFalse();
    assertThat(VersionOrder.isOlder(older, older)).isFalse();
  }
}
