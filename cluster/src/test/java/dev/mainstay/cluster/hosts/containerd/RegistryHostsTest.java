package dev.mainstay.cluster.hosts.containerd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.ComponentSettings.ContainerdSettings;
import dev.mainstay.model.RegistrySpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RegistryHostsTest {
  private static String file(String... mirrors) {
    return hostFile(mirrors).content();
  }

  private static HostFile hostFile(String... mirrors) {
    ContainerdSettings containerd =
        Samples.containerdSettings(Map.of("docker.io", List.of(mirrors)));
    return RegistryHosts.of(containerd, Set.of()).getFirst();
  }

  @Test
  void aRegistryWithItsOwnFileKeepsTheDefaultMirrorsAndTheirCertificates() {
    RegistrySpec withCa =
        new RegistrySpec(Optional.of(Path.of("ca.pem")), Optional.empty(), Optional.empty(), false);
    RegistrySpec plain =
        new RegistrySpec(Optional.empty(), Optional.empty(), Optional.empty(), true);
    ContainerdSettings settings =
        new ContainerdSettings(
            Map.of("_default", List.of("https://m.test:5000/hub")),
            Optional.empty(),
            Map.of("m.test:5000", withCa, "r.test", plain),
            Map.of());
    assertThat(RegistryHosts.of(settings, Set.of()).getLast().content())
        .endsWith(
            """
            server = "http://r.test"
            [host."https://m.test:5000/hub"]
              capabilities = ["pull", "resolve"]
              ca = "/etc/mainstay/registries/m.test:5000-ca.crt"
            """);
  }

  @Test
  void onlyRootCanReadAFileWithCredentials() {
    assertThat(hostFile("https://a.example.com", "https://ann:sesame@b.example.com").mode())
        .isEqualTo("600");
    assertThat(hostFile("https://a.example.com/path@1").mode()).isEqualTo("644");
  }

  /** containerd would ask /v2/dockerhub/v2/. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://harbor.example.com/v2/dockerhub",
        "https://harbor.example.com/v2/dockerhub/",
        "http://harbor.example.com:5000/proxy/v2/docker/hub"
      })
  void aPathBelowV2IsTheRootOfTheApi(String url) {
    assertThat(file(url))
        .endsWith(
            """
            [host."%s"]
              capabilities = ["pull", "resolve"]
              override_path = true
            """
                .formatted(url));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://mirror.example.com",
        "https://mirror.example.com/v2",
        "https://mirror.example.com/v2/",
        "https://mirror.example.com/dockerhub",
        "https://mirror.example.com/v20/dockerhub",
        "https://v2/dockerhub"
      })
  void containerdAddsV2ToAllOthers(String url) {
    assertThat(file(url)).doesNotContain("override_path");
  }

  @Test
  void eachMirrorHasItsOwn() {
    assertThat(file("https://a.example.com/v2/hub", "https://b.example.com"))
        .endsWith(
            """
            [host."https://a.example.com/v2/hub"]
              capabilities = ["pull", "resolve"]
              override_path = true
            [host."https://b.example.com"]
              capabilities = ["pull", "resolve"]
            """);
  }
}
