package dev.mainstay.e2e;

import dev.mainstay.bundle.BundleCache;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.playground.HostOptions;
import dev.mainstay.playground.Playground;
import dev.mainstay.playground.PlaygroundHome;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundSpec;
import java.io.IOException;
import java.nio.file.Path;

/** Prepares what bench/provision needs and the command line does not offer. */
final class BenchSetup {
  private BenchSetup() {}

  /**
   * {@code hosts NAME} creates empty hosts that have curl. {@code publish DIRECTORY} writes the
   * built bundle in upstream's formats.
   */
  public static void main(String[] arguments) throws IOException {
    if (arguments[0].equals("hosts")) {
      Playground.of(PlaygroundHome.ofUser(System.getenv()), arguments[1])
          .up(
              PlaygroundSpec.DEFAULT.withOptions(HostOptions.DEFAULT.withPackages("curl", "wget")),
              PlaygroundProgress.SILENT);
    } else {
      KubernetesVersion version = KubernetesVersion.DEFAULT;
      new UpstreamRelease(
              BundleCache.ofUser(System.getenv()).find(version, Architecture.here()).orElseThrow(),
              version,
              Path.of(arguments[1]))
          .write();
    }
  }
}
