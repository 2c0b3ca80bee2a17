package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.BundleCache;
import dev.mainstay.e2e.conformance.ConformanceRun;
import dev.mainstay.e2e.conformance.TestImages;
import dev.mainstay.e2e.conformance.TestPrograms;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kubernetes' conformance tests, on a cluster with the default settings. */
final class ConformanceE2E {
  private static final Path CACHE =
      BundleCache.ofUser(System.getenv()).directory().resolveSibling("conformance");

  private final Cluster cluster = new Cluster("conformance", Program.here());

  @BeforeEach
  @AfterEach
  void delete() {
    cluster.down();
  }

  @Test
  void allTestsPassAndLeaveTheClusterHealthy(@TempDir Path work) throws Exception {
    TestPrograms programs = TestPrograms.build(KubernetesVersion.DEFAULT, CACHE);
    Path kubeconfig = work.resolve("kubeconfig");
    ConformanceRun run =
        new ConformanceRun(
            programs, CACHE.resolve("run-" + productDigest()), Kubectl.BINARY, kubeconfig);
    cluster.playground.up(PlaygroundSpec.DEFAULT, PlaygroundProgress.SILENT);
    cluster.applyTwice();
    new TestImages(programs, work).build(this::importOnWorkers);
    Files.writeString(kubeconfig, cluster.succeeds("kubeconfig").out());

    // Two tests pull an image, and the hosts have no internet access.
    try (TestRegistry registry = new TestRegistry(cluster, work)) {
      Map.of("w1", "kitten", "m1", "etcd")
          .forEach((host, name) ->
              cluster.on(
                  host,
                  "image=$(ctr -n k8s.io images ls -q | grep /%s:); ctr -n k8s.io images push --plain-http %s/${image#*/} $image"
                      .formatted(name, registry.plain())));
      cluster.set(
          "containerd",
          "{registryMirrors: {registry.k8s.io: ['http://%s']}}".formatted(registry.plain()));
      cluster.applyTwice();
      assertThat(run.finish()).as("the tests that did not pass").isEmpty();
    }

    cluster.isHealthy(Duration.ofMinutes(2));
    cluster.applyChangesNothing();
  }

  /** A run is resumed only with the code that started it. */
  private static String productDigest() {
    return Program.local(
            "bash",
            "-eo",
            "pipefail",
            "-c",
            "cd ..; find ./*/src/main -type f -exec sha256sum {} + | sort | sha256sum")
        .substring(0, 12);
  }

  private void importOnWorkers(Path archive) {
    Stream.of("w1", "w2")
        .parallel()
        .forEach(worker -> {
          cluster.copy(archive, worker, "/root/image.tar");
          cluster.on(
              worker, "ctr -n k8s.io images import --local /root/image.tar && rm /root/image.tar");
        });
  }
}
