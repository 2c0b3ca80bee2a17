package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleCache;
import dev.mainstay.e2e.Program.Result;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.playground.HostOptions;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundSpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The main job as a user does it: fetch a patch release that Mainstay has no pin for from a mirror,
 * and create a cluster with a sudo user.
 */
final class RealServersE2E {
  private static final String NAME = "release";
  private static final KubernetesVersion UNPINNED = new KubernetesVersion(1, 36, 9);
  private static final Cluster HOSTS = new Cluster(NAME);

  @TempDir private Path work = Path.of("");

  @BeforeEach
  @AfterEach
  void removeHosts() {
    HOSTS.down();
  }

  @Test
  void createsAClusterFromAFetchedPatchRelease() throws Exception {
    assertThat(Bundle.versions()).doesNotContain(UNPINNED);
    Bundle built =
        BundleCache.ofUser(System.getenv())
            .find(KubernetesVersion.DEFAULT, Architecture.here())
            .orElseThrow();
    new UpstreamRelease(built, UNPINNED, work.resolve("upstream")).write();
    HOSTS.playground.up(
        PlaygroundSpec.DEFAULT
            .withMasters(1)
            .withWorkers(1)
            .withOptions(HostOptions.DEFAULT.withSudoer("ops").withoutRootLogin()),
        PlaygroundProgress.SILENT);
    Path project = Files.createDirectory(work.resolve("project"));
    String file = project.resolve("cluster.yaml").toString();
    Map<String, String> cache = Map.of("XDG_CACHE_HOME", work.resolve("cache").toString());

    try (UpstreamServer mirror = new UpstreamServer(work.resolve("upstream"), work)) {
      Files.writeString(Path.of(file), clusterFile() + mirror.clusterFileKeys());
      Program user =
          Program.here(
              Map.of(
                  "XDG_CACHE_HOME",
                  work.resolve("cache").toString(),
                  "SSL_CERT_FILE",
                  mirror.caFile().toString(),
                  UpstreamServer.PASSWORD_VARIABLE,
                  UpstreamServer.PASSWORD));
      Result missing = user.look("bundle", "fetch", "-f", file, "--kubernetes", "1.36.99");
      assertThat(missing.exit()).as(missing.toString()).isEqualTo(1);
      assertThat(missing.err()).contains("Kubernetes 1.36.99: there is no such release");

      Result fetched = succeeded(user.run("bundle", "fetch", "-f", file));
      assertThat(fetched.err()).doesNotContain("kubeadm cannot run");
      succeeded(user.run("apply", "--yes", "--accept-new-host-keys", "-f", file));
    }

    // From here on neither the mirror nor its password is needed.
    Result again = Program.here(cache).run("apply", "--yes", "-o", "json", "-f", file);
    Cluster.changedNothing(again);
    assertThat(again.err()).doesNotContain("newer bundle");
    try (EchoPods pods = new EchoPods(HOSTS::kubectl)) {
      pods.reachEachOther(2);
    }
    runsTheFetchedRelease();
    assertThat(project.resolve("cluster.yaml.lock"))
        .content()
        .contains("kubelet " + UNPINNED.tag());
    hasStoredNoPassword(project);
  }

  /** Everything but the {@code upstream} key. */
  private String clusterFile() {
    ClusterSpec hosts = ClusterFile.read(HOSTS.playground.clusterFile(), work).spec().orElseThrow();
    return """
    name: %s
    kubernetes: %s
    ssh: {user: ops, key: %s}
    masters:
      m1: %s
    workers:
      w1: %s
    """
        .formatted(
            NAME,
            UNPINNED,
            hosts.masters().getFirst().ssh().key().orElseThrow(),
            hosts.masters().getFirst().address(),
            hosts.workers().getFirst().address());
  }

  private static Result succeeded(Result result) {
    assertThat(result.exit()).as(result.toString()).isZero();
    assertThat(result.out() + result.err()).doesNotContain(UpstreamServer.PASSWORD);
    return result;
  }

  private static void runsTheFetchedRelease() {
    String tag = UNPINNED.tag();
    assertThat(HOSTS.kubectl("version")).contains("Server Version: " + tag);
    assertThat(HOSTS.kubectl("get nodes -o jsonpath='{.items[*].status.nodeInfo.kubeletVersion}'"))
        .isEqualTo(tag + " " + tag);
    assertThat(HOSTS.on("w1", "ctr -n k8s.io images ls name==registry.k8s.io/kube-proxy:" + tag))
        .contains("application/vnd.docker.distribution.manifest.v2+json");
    String coredns = "for pid in $(pgrep -x coredns); do cat /proc/$pid/status; done";
    assertThat(HOSTS.on("m1", coredns) + HOSTS.on("w1", coredns))
        .contains("Uid:\t" + UpstreamImage.NONROOT, "CapEff:\t0000000000000400");
  }

  private static void hasStoredNoPassword(Path project) throws IOException {
    assertThat(HOSTS.kubectl("-n kube-system get configmap mainstay -o yaml"))
        .contains("dl.k8s.io")
        .doesNotContain(UpstreamServer.PASSWORD, UpstreamServer.PASSWORD_VARIABLE);
    try (Stream<Path> files = Files.walk(project)) {
      assertThat(files.filter(Files::isRegularFile))
          .hasSizeGreaterThan(3)
          .allSatisfy(file ->
              assertThat(file)
                  .content(StandardCharsets.ISO_8859_1)
                  .doesNotContain(UpstreamServer.PASSWORD));
    }
  }
}
