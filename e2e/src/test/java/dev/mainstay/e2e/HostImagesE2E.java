package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.playground.DebianRelease;
import dev.mainstay.playground.HostOptions;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Differences between distributions. For each kind of host, it creates a cluster of three masters
 * and a worker, checks that a second apply changes nothing, and checks that reset leaves nothing.
 */
@Tag("long")
final class HostImagesE2E {
  private static final Cluster CLUSTER = new Cluster("images", Program.here());

  /** Where the test keeps nft on hosts that are to have none. */
  private static final String NFT = "/root/nft";

  @BeforeEach
  @AfterEach
  void removeHosts() {
    CLUSTER.down();
  }

  @Test
  void debian11WithoutPackageManagerAndNetworkTools() throws IOException {
    makeHosts(
        HostOptions.DEFAULT.withDebian(DebianRelease.BULLSEYE),
        "delivery: relay\nkubeProxy: {mode: nftables}");
    onAll("cp /usr/sbin/nft " + NFT);
    onAll("rm -f {/usr,}/{s,}bin/{dpkg*,apt*,ip,ss,losetup,nsenter,nft,*tables*}");
    liveThrough(() -> CLUSTER.on("m1", "systemctl start mainstay-etcd-backup.service"));
  }

  @Test
  void debian12WithWhatUbuntuHas() throws IOException {
    makeHosts(
        HostOptions.DEFAULT.withPackages("apparmor", "systemd-resolved", "ufw"), "delivery: push");
    onAll(
        """
        set -e
        systemctl is-active systemd-resolved
        ln -sf /run/systemd/resolve/stub-resolv.conf /etc/resolv.conf
        ufw allow ssh
        ufw --force enable
        """);
    openFirewalls("ufw", "ufw allow from 10.244.0.0/16");
    liveThrough(() -> onAll("ufw reload"));
  }

  @Test
  void debian13WithWhatRedHatHas() throws IOException {
    makeHosts(
        HostOptions.DEFAULT
            .withDebian(DebianRelease.TRIXIE)
            .withPackages("firewalld", "network-manager"),
        "kubeProxy: {mode: nftables}");
    onAll(
        "rm /usr/bin/{dpkg,apt}* /usr/sbin/*tables* && systemctl restart firewalld NetworkManager");
    // on a playground host it times out, and holds up kubelet's first start for a minute
    onAll("systemctl mask NetworkManager-wait-online.service");
    openFirewalls(
        "firewall-cmd", "--zone=trusted --add-source=10.244.0.0/16; firewall-cmd --reload");
    liveThrough(() -> {
      onAll("firewall-cmd --reload");
      CLUSTER.kubectl("-n kube-system rollout restart daemonset kube-proxy");
      CLUSTER.kubectl("-n kube-system rollout status daemonset kube-proxy --timeout 3m");
      assertThat(CLUSTER.on("w1", "nmcli -t -f DEVICE,STATE device"))
          .contains("cni0:unmanaged", "flannel.1:unmanaged");
    });
  }

  @ParameterizedTest
  @EnumSource(names = {"TESTING", "UNSTABLE"})
  void debianBeforeItsRelease(DebianRelease release) throws IOException {
    makeHosts(HostOptions.DEFAULT.withDebian(release), "");
    assertThat(CLUSTER.on("m1", "cat /etc/debian_version")).endsWith("/sid\n");
    liveThrough(() -> CLUSTER.on("m1", "systemctl start mainstay-etcd-backup.service"));
  }

  private static void makeHosts(HostOptions options, String line) throws IOException {
    CLUSTER.playground.up(
        PlaygroundSpec.DEFAULT.withWorkers(1).withOptions(options), PlaygroundProgress.SILENT);
    Files.writeString(CLUSTER.playground.clusterFile(), line + "\n", StandardOpenOption.APPEND);
  }

  private static List<String> onAll(String script) {
    return SharedCluster.NODES.stream().map(host -> CLUSTER.on(host, script)).toList();
  }

  /** By the lines of the manual that begin with {@code command}; until then hosts are refused. */
  private static void openFirewalls(String command, String advice) throws IOException {
    Result closed = CLUSTER.mainstay("check");
    assertThat(closed.exit()).as(closed.toString()).isEqualTo(5);
    assertThat(closed.out() + closed.err()).contains("6443", "8472", advice);
    onAll(documentedRules(CLUSTER, command));
  }

  /**
   * The lines of the manual that begin with {@code command}, for the network of {@code cluster}.
   */
  static String documentedRules(Cluster cluster, String command) throws IOException {
    String nodes =
        cluster.playground.hosts().getFirst().address().value().replaceFirst("\\d+$", "0/24");
    return Files.readAllLines(Path.of("../docs/reference/requirements.md")).stream()
        .filter(line -> line.startsWith(command + " "))
        .collect(Collectors.joining(" && "))
        .replace("192.0.2.0/24", nodes);
  }

  /**
   * @param meanwhile what happens while pods run, which reach each other before and after it
   */
  private static void liveThrough(Runnable meanwhile) {
    List<String> before = onAll(SharedCluster.SNAPSHOT);
    CLUSTER.applyTwice();
    try (EchoPods pods = new EchoPods(CLUSTER::kubectl)) {
      pods.reachEachOther(before.size());
      meanwhile.run();
      pods.reachEachOther(before.size());
    }
    CLUSTER.isHealthy();
    Result reset = CLUSTER.mainstay("reset", "--yes");
    assertThat(reset.exit()).as(reset.toString()).isZero();
    assertThat(onAll(SharedCluster.SNAPSHOT))
        .zipSatisfy(
            before,
            (is, was) -> assertThat(is.lines()).containsExactlyElementsOf(was.lines().toList()));
    assertThat(
            onAll("ls /sys/class/net && $(command -v nft || echo %s) list ruleset".formatted(NFT)))
        .allSatisfy(left ->
            assertThat(left)
                .doesNotContainPattern("(?im)^(\\s*(table|chain) .*)?(kube|flannel|cni)"));
  }
}
