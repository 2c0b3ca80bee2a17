package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.Pins;
import dev.mainstay.e2e.Program.Result;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.KubernetesVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/**
 * Before the first class of a run the bundle is there that clusters are made of. In a run with a
 * time limit, as ./check has one, the others are made meanwhile.
 */
public final class DefaultBundle implements BeforeAllCallback {
  /** Every node has this image. It contains busybox, so tests use it for their own pods. */
  static final String FLANNEL_IMAGE =
      "ghcr.io/flannel-io/flannel:v" + Pins.of(KubernetesVersion.DEFAULT).module("flannel");

  /** A bundle that the cache does not have takes so long on a slow day. */
  private static final Duration BUILD = Duration.ofMinutes(25);

  /** What CI gives a run beyond the moment at which the last test begins. */
  private static final Duration GRACE = Duration.ofMinutes(15);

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
              return TimeLimit.end().isPresent() ? new BackgroundBuilds(program) : program;
            });
  }

  private static void build(Program program, String... options) {
    Result bundle =
        program.run(
            Stream.concat(Stream.of("bundle", "build"), Stream.of(options)).toArray(String[]::new));
    assertThat(bundle.exit()).as(bundle.toString()).isZero();
  }

  /** Makes that of another version, or leaves the test out where the run would take too long. */
  static void of(String version, Program program) {
    boolean isThere =
        BundleCache.ofUser(System.getenv())
            .find(KubernetesVersion.parse(version).orElseThrow(), Architecture.here())
            .isPresent();
    if (!isThere
        && TimeLimit.end()
            .filter(end -> Instant.now().plus(BUILD).isAfter(end.plus(GRACE)))
            .isPresent()) {
      throw new TestAbortedException(TimeLimit.OVER + ": no bundle of " + version);
    }
    build(program, "--kubernetes", version);
  }
}
