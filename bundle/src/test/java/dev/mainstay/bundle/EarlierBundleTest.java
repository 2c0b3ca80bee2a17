package dev.mainstay.bundle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.model.Architecture;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Role;
import dev.mainstay.model.UpstreamSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Cached bundles that a version of Mainstay with other pins created. */
final class EarlierBundleTest {
  private static final KubernetesVersion VERSION = KubernetesVersion.DEFAULT;
  private static final Pins PINS = Pins.of(VERSION);
  private static final String EARLIER = "0123456789abcdef";
  private static final Artifact OLD_TOOLS =
      artifact("host-tools", "3.0.11-1", "Debian trixie: haproxy 3.0.11-1, socat 9.0-1");

  @TempDir private Path directory = Path.of("");

  private static Artifact artifact(String name, String version, String origin) {
    return new Artifact(
        name,
        version,
        "amd64",
        "0".repeat(64),
        0,
        origin,
        Kind.BINARY,
        "f",
        0,
        "/f",
        Set.of(Role.MASTER));
  }

  private static Artifact runc(String version) {
    return artifact("runc", "v" + version, "");
  }

  private Path cached(String key, Artifact... artifacts) throws IOException {
    Path bundle = Files.createDirectory(directory.resolve(VERSION.tag() + "-fetch-" + key));
    Files.write(
        bundle.resolve(Bundle.MANIFEST),
        ManifestJson.write(new Manifest(VERSION, "amd64", Source.FETCH, key, List.of(artifacts))));
    return bundle;
  }

  private Optional<Path> find(Map<String, String> overrides) {
    return new BundleCache(directory)
        .find(VERSION, Architecture.AMD64, overrides)
        .map(Bundle::directory);
  }

  @Test
  void isUsedUntilThereIsOneWithTodaysPins() throws IOException {
    Path earlier = cached(EARLIER, OLD_TOOLS);
    assertThat(find(Map.of())).contains(earlier);
    assertThat(new BundleCache(directory).find(VERSION, Architecture.ARM64)).isEmpty();

    Path current = cached(PINS.key(Source.FETCH, Architecture.AMD64));
    cached("fedcba9876543210", OLD_TOOLS);
    assertThat(find(Map.of())).contains(current);
  }

  @Test
  void isNotUsedWithoutHostToolsOrWithADamagedManifest() throws IOException {
    cached(EARLIER, runc("1.5.3"));
    Files.writeString(cached("fedcba9876543210", OLD_TOOLS).resolve(Bundle.MANIFEST), "{");

    assertThat(find(Map.of())).isEmpty();
  }

  @Test
  void isReusedByABuildOnlyIfNothingButItsHostToolsDiffers() throws IOException {
    BundleCache cache = new BundleCache(directory);
    cached(EARLIER, OLD_TOOLS);
    assertThat(cache.findBuiltWithEarlierTools(PINS, Architecture.AMD64)).isEmpty();

    String tools = HostToolPins.earlierFingerprints().getFirst();
    Path earlier = cached(PINS.key(Source.BUILD, Architecture.AMD64, tools), OLD_TOOLS);

    assertThat(cache.findBuiltWithEarlierTools(PINS, Architecture.AMD64).map(Bundle::directory))
        .contains(earlier);
    assertThat(cache.findBuiltWithEarlierTools(PINS, Architecture.ARM64)).isEmpty();
  }

  @Test
  void isRefusedForAFeatureThatNeedsANewerTool() throws IOException {
    Manifest manifest = Bundle.open(cached(EARLIER, OLD_TOOLS)).manifest();

    BundleUpdates.requireTools(manifest, List.of("socat"), "key");
    assertThatThrownBy(() -> BundleUpdates.requireTools(manifest, List.of("socat", "age"), "key"))
        .hasMessageContaining("key needs age on the masters");
  }

  @Test
  void mustMatchTheOverriddenVersions() throws IOException {
    Path overridden = cached(EARLIER + "_runc-1.6.1", OLD_TOOLS, runc("1.6.1"));

    assertThat(find(Map.of("runc", "1.6.1"))).contains(overridden);
    assertThat(find(Map.of("runc", "1.6.0"))).isEmpty();
    assertThat(find(Map.of())).as("after the override was removed").isEmpty();
  }

  @Test
  void isReportedWithWhatANewerBundleFixes() throws IOException {
    Bundle bundle =
        Bundle.open(
            cached(
                EARLIER,
                OLD_TOOLS,
                runc("1.5.3"),
                artifact("ghcr.io/flannel-io/flannel", "v0.28.4", "")));

    assertThat(BundleUpdates.warnings(bundle, UpstreamSpec.DEFAULT))
        .singleElement()
        .asString()
        .contains(
            "warning: this plan uses a cached amd64 bundle of Kubernetes 1.36.8",
            "instead of 1.5.3 (fixes CVE-2026-151720",
            "instead of 0.28.4 (fixes a crash",
            "haproxy " + HostToolPins.minimum().get("haproxy") + " instead of 3.0.11-1",
            "mainstay bundle fetch --kubernetes 1.36.8 --arch amd64")
        .doesNotContain("socat");
  }

  @Test
  void isNotReportedForAVersionThatTheUserChose() throws IOException {
    Bundle bundle = Bundle.open(cached(EARLIER, runc("1.5.3")));

    assertThat(BundleUpdates.warnings(bundle, new UpstreamSpec(Map.of("runc", "1.5.3"), Map.of())))
        .isEmpty();
  }
}
