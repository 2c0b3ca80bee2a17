package dev.mainstay.bundle.image;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ImageNameTest {
  @ParameterizedTest
  @CsvSource({
    "nginx, docker.io/library/nginx:latest",
    "team/app:1.2, docker.io/team/app:1.2",
    "docker.io/nginx:1, docker.io/library/nginx:1",
    "index.docker.io/team/app, docker.io/team/app:latest",
    "localhost/app:V_1, localhost/app:V_1",
    "registry:5000/a/b/c, registry:5000/a/b/c:latest",
    "[2001:db8::1]:5000/app:1, [2001:db8::1]:5000/app:1",
    "example.com:5000, docker.io/library/example.com:5000"
  })
  void namesAreNormalizedAsByContainerd(String text, String normalized) {
    assertThat(ImageName.parse(text).map(ImageName::toString)).contains(normalized);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "App",
        "app:",
        "a b",
        "/app",
        "a//b",
        "a/../b",
        "-app",
        "app@sha256:12",
        "https://example.com/app",
        "app:1\n"
      })
  void invalidNamesAreRejected(String text) {
    assertThat(ImageName.parse(text)).isEmpty();
  }
}
