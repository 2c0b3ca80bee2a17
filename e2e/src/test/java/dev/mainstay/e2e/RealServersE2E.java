package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleCache;
import dev.mainstay.e2e.Program.Result;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.playground.HostOptions;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundSpec;
import dev.mainstay.ssh.config.SshConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The main job as a user does it: fetch a patch release that Mainstay has no pin for from a mirror,
 * and create a cluster on hosts that are named by ssh_config aliases. The user logs in with sudo
 * and tcsh, on another network than the one that the cluster uses.
 */
final class RealServersE2E {
  private static final String NAME = "release";
  private static final KubernetesVersion UNPINNED = new KubernetesVersion(1, 36, 9);
  private static final String M1 = "192.168.77.11";
  private static final String W1 = "192.168.77.21";
  private static final Cluster HOSTS = new Cluster(NAME);

  @TempDir private Path work = Path.of("");

  @BeforeEach
  @AfterEach
  void removeHosts() {
    HOSTS.down();
  }

  @Test
  void createsAClusterFromAFetchedPatchRelease() throws Exception {
    publishTheRelease();
    HOSTS.playground.up(
        PlaygroundSpec.DEFAULT
            .withMasters(1)
            .withWorkers(1)
            .withOptions(
                HostOptions.DEFAULT
                    .withSudoer("ops")
                    .withoutRootLogin()
                    .withPackages("tcsh", "curl")),
        PlaygroundProgress.SILENT);
    Path project = Files.createDirectory(work.resolve("project"));
    String file = project.resolve("cluster.yaml").toString();
    String master = HOSTS.playground.hosts().getFirst().address().value();
    String sshConfig = prepareLogins().toString();
    Map<String, String> cache =
        Map.of("XDG_CACHE_HOME", work.resolve("cache").toString(), SshConfig.VARIABLE, sshConfig);

    try (UpstreamServer mirror =
        new UpstreamServer(work.resolve("upstream"), work, master.replaceFirst("\\d+$", "1"))) {
      // w1 does not trust the mirror, so it gets its artifacts over SSH.
      HOSTS.on(
          "m1",
          "mkdir -p /etc/ssl/certs; echo '%s' >> /etc/ssl/certs/ca-certificates.crt"
              .formatted(Files.readString(mirror.caFile())));
      Files.writeString(
          Path.of(file), clusterFile() + "delivery: upstream\n" + mirror.clusterFileKeys());
      Program user =
          new Program(
              Map.of(
                  "XDG_CACHE_HOME",
                  work.resolve("cache").toString(),
                  SshConfig.VARIABLE,
                  sshConfig,
                  "SSL_CERT_FILE",
                  mirror.caFile().toString(),
                  UpstreamServer.PASSWORD_VARIABLE,
                  UpstreamServer.PASSWORD));
      Result missing = user.look("bundle", "fetch", "-f", file, "--kubernetes", "1.36.99");
      assertThat(missing.exit()).as(missing.toString()).isEqualTo(1);
      assertThat(missing.err()).contains("Kubernetes 1.36.99: this release does not exist");

      Result fetched = succeeded(user.run("bundle", "fetch", "-f", file));
      assertThat(fetched.err()).doesNotContain("kubeadm cannot run");
      assertThat(succeeded(user.run("apply", "--yes", "-f", file)).err().lines())
          .filteredOn(line -> line.contains("warning") && line.contains("downloading"))
          .isNotEmpty()
          .allMatch(line -> line.contains("w1"));
      assertThat(
              mirror.downloads.stream()
                  .filter(line -> line.startsWith(master + " "))
                  .toList()
                  .toString())
          .contains("/kubelet", "cni-plugins", "/etcd/blobs/", "/flannel/blobs/");
    }

    // From here on neither the mirror nor its password is needed.
    Result again = Program.here(cache).run("apply", "--yes", "-o", "json", "-f", file);
    Cluster.changedNothing(again);
    assertThat(again.err()).doesNotContain("[bundle-update-available]");
    try (EchoPods pods = new EchoPods(HOSTS::kubectl)) {
      pods.reachEachOther(2);
    }
    runsTheFetchedRelease();
    assertThat(HOSTS.kubectl("get nodes -o wide")).contains(M1, W1);
    assertThat(project.resolve("cluster.yaml.lock"))
        .content()
        .contains("kubelet " + UNPINNED.tag());
    hasStoredNoPassword(project);
  }

  @Test
  @Tag("long")
  void upgradesARunningClusterToAFetchedPatchRelease() throws Exception {
    publishTheRelease();
    HOSTS.playground.up(PreparedHost.SPEC.withMasters(1).withWorkers(1), PlaygroundProgress.SILENT);
    HOSTS.applyTwice();
    Path file = HOSTS.playground.clusterFile();
    try (UpstreamServer mirror = new UpstreamServer(work.resolve("upstream"), work, "127.0.0.1")) {
      Files.writeString(
          file,
          Files.readString(file).replace(KubernetesVersion.DEFAULT.toString(), UNPINNED.toString())
              + mirror.clusterFileKeys());
      Cluster user =
          new Cluster(
              NAME,
              Map.of(
                  "XDG_CACHE_HOME",
                  work.resolve("cache").toString(),
                  "SSL_CERT_FILE",
                  mirror.caFile().toString(),
                  UpstreamServer.PASSWORD_VARIABLE,
                  UpstreamServer.PASSWORD));
      // apply fetches the bundle by itself
      user.applyTwice();
      user.isHealthy();
    }
    try (EchoPods pods = new EchoPods(HOSTS::kubectl)) {
      pods.reachEachOther(2);
    }
    assertThat(HOSTS.kubectl("version")).contains("Server Version: " + UNPINNED.tag());
    assertThat(HOSTS.kubectl("get nodes -o jsonpath='{.items[*].status.nodeInfo.kubeletVersion}'"))
        .isEqualTo(UNPINNED.tag() + " " + UNPINNED.tag());
  }

  /** Writes the files that the mirror serves. */
  private void publishTheRelease() throws Exception {
    assertThat(Bundle.versions()).doesNotContain(UNPINNED);
    Bundle built =
        BundleCache.ofUser(System.getenv())
            .find(KubernetesVersion.DEFAULT, Architecture.here())
            .orElseThrow();
    new UpstreamRelease(built, UNPINNED, work.resolve("upstream")).write();
  }

  /** Every key except {@code upstream}. */
  private static String clusterFile() {
    return """
    name: %s
    kubernetes: %s
    masters:
      m1: {address: %s, ssh: {address: first}}
    workers:
      w1: {address: %s, ssh: {address: second}}
    """
        .formatted(NAME, UNPINNED, M1, W1);
  }

  /**
   * Connects the hosts by a network that this machine cannot reach, and returns an ssh_config with
   * which {@code ssh first} and {@code ssh second} work.
   */
  private Path prepareLogins() throws IOException {
    List<NodeSpec> hosts =
        ClusterFile.read(HOSTS.playground.clusterFile(), work).spec().orElseThrow().nodes();
    String setUp =
        """
        usermod -s /usr/bin/tcsh ops
        ip link add cluster0 type vxlan id 77 dstport 4789 remote %s dev host0
        ip address add %s/24 dev cluster0
        ip link set cluster0 up
        """;
    HOSTS.on("m1", setUp.formatted(hosts.getLast().address(), M1));
    HOSTS.on("w1", setUp.formatted(hosts.getFirst().address(), W1));
    Path config =
        Files.writeString(
            work.resolve("ssh_config"),
            """
            Host first
              HostName %s
            Host second
              HostName %s
              ProxyJump first
            Host *
              User ops
              IdentityFile %s
              UserKnownHostsFile %s
              HashKnownHosts yes
            """
                .formatted(
                    hosts.getFirst().address(),
                    hosts.getLast().address(),
                    hosts.getFirst().ssh().key().orElseThrow(),
                    work.resolve("known_hosts")));
    for (String alias : List.of("first", "second")) {
      assertThat(
              Program.local(
                  "ssh",
                  "-F",
                  config.toString(),
                  "-o",
                  "StrictHostKeyChecking=accept-new",
                  alias,
                  "echo $shell"))
          .contains("tcsh");
    }
    return config;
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
