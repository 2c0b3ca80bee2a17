package dev.mainstay.model.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.SecretSource;
import dev.mainstay.model.UpstreamSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UpstreamReaderTest {
  private static final String BASE = "name: demo\nkubernetes: 1.36.9\nmasters: {m1: 192.0.2.11}\n";
  private static final String FULL =
      """
      upstream:
        versions: {runc: v1.6.1, containerd: 2.3.9}
        mirrors:
          dl.k8s.io: https://nexus.example.com/repository/k8s/
          deb.debian.org: http://debian.example.com/debian
          github.com: {url: "https://nexus.example.com/github", username: ann, password: sesame}
          ghcr.io: {url: "https://harbor.example.com/ghcr", username: ann, password: {env: TOKEN}}
          registry.k8s.io: {url: "https://harbor.example.com", username: ann, password: {file: token}}
      """;

  @TempDir private Path directory = Path.of("");

  private ClusterFile.Decoded decode(String text) {
    return ClusterFile.decode(text, directory.resolve("cluster.yaml"), directory);
  }

  private SecretSource password(String host) {
    UpstreamSpec upstream = decode(BASE + FULL).spec().orElseThrow().delivery().upstream();
    return Objects.requireNonNull(upstream.mirrors().get(host)).login().orElseThrow().password();
  }

  @Test
  void readsVersionsAndMirrors() {
    ClusterFile.Decoded decoded = decode(BASE + FULL);

    assertThat(decoded.problems()).isEmpty();
    UpstreamSpec upstream = decoded.spec().orElseThrow().delivery().upstream();
    assertThat(upstream.versions()).isEqualTo(Map.of("runc", "1.6.1", "containerd", "2.3.9"));
    assertThat(Objects.requireNonNull(upstream.mirrors().get("dl.k8s.io")).url())
        .hasToString("https://nexus.example.com/repository/k8s");
  }

  @Test
  void revealsEachFormOfSecret() throws IOException {
    Files.writeString(directory.resolve("token"), " from file\r\n");

    assertThat(password("github.com").reveal("key", Map.of())).isEqualTo("sesame");
    assertThat(password("ghcr.io").reveal("key", Map.of("TOKEN", "t"))).isEqualTo("t");
    assertThat(password("registry.k8s.io").reveal("key", Map.of())).isEqualTo(" from file");
  }

  @Test
  void namesAMissingSecret() {
    assertThatThrownBy(() -> password("ghcr.io").reveal("key", Map.of()))
        .isInstanceOf(Failure.InvalidFile.class)
        .hasMessageContaining("key: the environment variable TOKEN is not set");
    assertThatThrownBy(() -> password("registry.k8s.io").reveal("key", Map.of()))
        .isInstanceOf(Failure.InvalidFile.class)
        .hasMessageContaining("token does not exist");
  }

  @Test
  void storesVersionsAndUrlsButNoCredentials() {
    ClusterSpec spec = decode(BASE + FULL).spec().orElseThrow();
    String stored = ClusterFileText.of(spec);

    assertThat(spec.toString()).doesNotContain("sesame");
    assertThat(stored).doesNotContain("sesame", "ann", "TOKEN");
    ClusterSpec restored = decode(stored).spec().orElseThrow();
    assertThat(restored.delivery().upstream().versions()).containsEntry("runc", "1.6.1");
    assertThat(ClusterFileText.of(restored)).isEqualTo(stored).contains("harbor.example.com/ghcr");
  }

  @Test
  void warnsAboutAMirrorWithoutTls() {
    ClusterFile.Decoded decoded =
        decode(BASE + "upstream: {mirrors: {dl.k8s.io: 'http://nexus.example.com'}}");

    assertThat(decoded.spec()).isPresent();
    assertThat(decoded.problems().toString()).contains("without TLS");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          versions: {runc: 1.6}                                                     | "1.6" is not a runc version
          versions: {containerd: 1.7.29}                                            | containerd 1.7.29 is not supported
          versions: {etcd: 3.6.9}                                                   | unknown key
          mirrors: {gcr.io: 'https://a.example'}                                    | did you mean "ghcr.io"
          mirrors: {ghcr.io: a.example}                                             | is not the URL of a mirror
          mirrors: {ghcr.io: 'https://a.example/?sesame'}                           | is not the URL of a mirror
          mirrors: {ghcr.io: 'https://ann:sesame@a.example'}                        | must not contain credentials
          mirrors: {ghcr.io: {username: a, password: sesame}}                       | url is missing
          mirrors: {ghcr.io: {url: 'https://a.example', password: sesame}}          | needs both username and password
          mirrors: {ghcr.io: {url: 'https://a', username: a, password: {sesame}}}   | exactly one key, either "env" or "file"
          mirrors: {ghcr.io: {url: 'https://a', username: a, password: {env: $X}}}  | not the name of an environment variable
          """)
  void refusesBadInputWithoutQuotingSecrets(String value, String message) {
    ClusterFile.Decoded decoded = decode(BASE + "upstream: {" + value + "}");

    assertThat(decoded.spec()).isEmpty();
    assertThat(decoded.problems().toString()).contains(message).doesNotContain("sesame");
  }
}
