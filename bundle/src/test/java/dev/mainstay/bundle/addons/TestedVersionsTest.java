package dev.mainstay.bundle.addons;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** If the downloaded version of a component is not the tested one, its page names both. */
final class TestedVersionsTest {
  private static void check(Pack pack, String downloadedTag, String tested) throws IOException {
    String downloaded = downloadedTag.replaceFirst("^v", "");
    String page =
        Files.readString(
            Path.of(
                "../docs/tasks",
                pack == Pack.NETWORK_POLICY ? "network-policies.md" : "built-in-addons.md"));
    if (downloaded.equals(tested)) {
      assertThat(page).doesNotContain("| " + downloaded + " |");
    } else {
      assertThat(page).contains("| " + downloaded + " | " + tested + " |");
    }
  }

  @ParameterizedTest
  @EnumSource(PackImage.class)
  void thePageOfAnImageNamesBothVersions(PackImage image) throws IOException {
    Pack pack =
        Stream.of(Pack.values())
            .filter(its -> PackImage.of(its).contains(image))
            .findFirst()
            .orElseThrow();
    check(
        pack,
        image.released().version(),
        image == PackImage.BUSYBOX
            ? "Debian's package"
            : PackSources.of(pack).getFirst().version());
  }

  @Test
  void thePageOfTheIngressNamesBothVersionsOfTheGatewayApi() throws IOException {
    String modules =
        Files.readString(
            Path.of(
                "src/main/resources/dev/mainstay/bundle/pins",
                "traefik-" + PackSources.TRAEFIK.version(),
                "go.mod"));
    check(
        Pack.INGRESS,
        PackFetch.GATEWAY_API,
        modules.replaceFirst("(?s).*sigs.k8s.io/gateway-api v(\\S+).*", "$1"));
  }
}
