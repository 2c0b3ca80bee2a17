package dev.mainstay.e2e;

import dev.mainstay.bundle.BundleProgress;
import dev.mainstay.bundle.Manifest;
import dev.mainstay.bundle.Pins;
import dev.mainstay.bundle.addons.CachedAddons;
import dev.mainstay.bundle.addons.Pack;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.operations.BundleSupply;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Provides the default bundle before the first end-to-end class. Other tests need none. */
public final class DefaultBundle implements BeforeAllCallback {
  /** Every node has this image. It contains busybox, so tests use it for their own pods. */
  static final String FLANNEL_IMAGE =
      "ghcr.io/flannel-io/flannel:v" + Pins.of(KubernetesVersion.DEFAULT).module("flannel");

  /** The command of a pod that serves "hello" on port 8080. Upstream's image has no httpd. */
  static final String WEB_SERVER =
      """
      [/bin/busybox, sh, -c, "/bin/busybox mkdir -p /tmp/www; echo hello > /tmp/www/index.html; \
      /bin/busybox httpd -f -p 8080 -h /tmp/www || \
      nc -lk -p 8080 -e sh -c 'sed -n /^.$/q; echo HTTP/1.0 200 OK; echo; echo hello'"]\
      """;

  static final String VERSION = KubernetesVersion.DEFAULT.toString();

  @Override
  public void beforeAll(ExtensionContext context) {
    if (context.getRequiredTestClass().getName().endsWith("E2E")) {
      of(VERSION);
      // A running cluster would slow down a build from source.
      Stream.of(Pack.NETWORK_POLICY, Pack.WIREGUARD)
          .forEach(
              pack -> CachedAddons.ofUser(System.getenv()).contents(pack, Architecture.here()));
    }
  }

  /** Downloads a bundle unless it is cached, or builds it if upstream is unreachable. */
  static void of(String version) {
    try {
      KubernetesVersion wanted = KubernetesVersion.parse(version).orElseThrow();
      BundleSupply supply = new BundleSupply(System.getenv(), new Printer());
      Manifest found = supply.forPlayground(wanted).manifest();
      Architecture here = Architecture.here();
      // The playground also accepts a cached bundle with earlier pins.
      if (!found.pins().equals(Pins.of(wanted).key(found.source(), here))) {
        switch (found.source()) {
          case FETCH -> supply.fetch(wanted, here);
          case BUILD -> supply.build(wanted, here);
        }
      }
    } catch (InterruptedException interrupted) {
      throw new AssertionError("interrupted", interrupted);
    }
  }

  private static final class Printer implements BundleSupply.Listener, BundleProgress {
    @Override
    public BundleProgress starting() {
      return this;
    }

    @Override
    public void part(String part, long done, long total, Duration elapsed) {
      if (elapsed.isZero()) {
        note(part);
      }
    }

    @Override
    public void note(Message message) {
      note(message.toString());
    }

    @Override
    public void note(String text) {
      System.out.println("e2e: bundle: " + text);
    }
  }
}
