package dev.mainstay.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ManifestJsonTest {
  private static final String TEXT =
      """
      {
        "format" : 3,
        "kubernetes" : "v1.36.3",
        "arch" : "amd64",
        "source" : "build",
        "pins" : "p",
        "artifacts" : [ {
          "name" : "kubeadm",
          "version" : "v1",
          "arch" : "amd64",
          "kind" : "binary",
          "file" : "f",
          "offset" : 512,
          "sha256" : "%s",
          "size" : 0,
          "destination" : "",
          "roles" : [ "master", "worker" ],
          "origin" : "o"
        } ]
      }
      """
          .formatted("a".repeat(64));

  private static Manifest read(String text) {
    return ManifestJson.read(text.getBytes(UTF_8), "manifest.json");
  }

  @Test
  void keepsTheBytesThatTheDigestOfABundleCovers() {
    for (String text : List.of(TEXT, TEXT.replaceFirst(".*offset.*\\R", ""))) {
      assertThat(ManifestJson.write(read(text))).asString(UTF_8).isEqualTo(text);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"pins", "name", "kind", "size", "roles"})
  void namesAMissingKey(String key) {
    assertThatThrownBy(() -> read(TEXT.replace(key, "other")))
        .isInstanceOf(BundleException.class)
        .hasMessageContaining("the key \"" + key + "\" is missing");
  }
}
