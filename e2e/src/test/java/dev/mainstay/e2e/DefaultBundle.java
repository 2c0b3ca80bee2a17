package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Pins;
import dev.mainstay.e2e.Program.Result;
import dev.mainstay.model.KubernetesVersion;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Builds the default bundle before the first test class. In a run of all classes, the other bundles
 * are then built in the background.
 */
public final class DefaultBundle implements BeforeAllCallback {
  /** Every node has this image. It contains busybox, so tests use it for their own pods. */
  static final String FLANNEL_IMAGE =
      "ghcr.io/flannel-io/flannel:v" + Pins.of(KubernetesVersion.DEFAULT).module("flannel");

  @Override
  public void beforeAll(ExtensionContext context) {
    context
        .getRoot()
        .getStore(ExtensionContext.Namespace.create(getClass()))
        .computeIfAbsent(
            getClass(),
            _ -> {
              Program program = new Program(Map.of());
              build(program);
              return System.getenv("MAINSTAY_BUILD_AHEAD") != null
                  ? new BackgroundBuilds(program)
                  : program;
            });
  }

  private static void build(Program program, String... options) {
    Result bundle =
        program.run(
            Stream.concat(Stream.of("bundle", "build"), Stream.of(options)).toArray(String[]::new));
    assertThat(bundle.exit()).as(bundle.toString()).isZero();
  }

  /** Builds the bundle of another version, unless it is in the cache. */
  static void of(String version, Program program) {
    build(program, "--kubernetes", version);
  }
}
