package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.BundleCache;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A cloud controller manager that is built on k8s.io/cloud-provider, as an add-on. */
final class CloudController {
  private static final Path SOURCES =
      Path.of("src/test/resources/dev/mainstay/e2e/cloud-controller").toAbsolutePath();

  private CloudController() {}

  /** Its entry under {@code addons}. The image is built if its sources have changed. */
  static String addon() {
    String digest =
        Program.local(
                "sh",
                "-c",
                "cd \"$1\" && cat main.go go.mod go.sum image.sh | sha256sum",
                "sh",
                SOURCES.toString())
            .substring(0, 12);
    Path archive =
        BundleCache.ofUser(System.getenv())
            .directory()
            .resolveSibling("cloud-controller-" + digest + ".tar");
    if (!Files.exists(archive)) {
      Program.Result built =
          new Program(Map.of(), _ -> List.of("bash", SOURCES.resolve("image.sh").toString()))
              .start("example.test/cloud-controller:1", archive.toString())
              .await(Duration.ofMinutes(30));
      assertThat(built.exit()).as(built.toString()).isZero();
    }
    return "cloud: {manifests: %s, namespace: kube-system, timeout: 2m, images: [%s]}"
        .formatted(SOURCES.resolve("controller.yaml"), archive);
  }
}
