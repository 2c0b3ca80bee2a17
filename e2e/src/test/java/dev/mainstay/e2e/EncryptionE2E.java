package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import dev.mainstay.playground.IpFamilies;
import dev.mainstay.playground.PlaygroundProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** A default dual-stack cluster whose bridge is captured through all changes. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class EncryptionE2E {

  private static final Cluster CLUSTER = new Cluster("sealed", Program.here());
  private static final NodeName WORKER = new NodeName("w1");
  private static final String WG = "/usr/local/lib/mainstay/wireguard/bin/wg show flannel.wg ";

  private static Optional<ChattyPods> pods = Optional.empty();
  private static Optional<Eavesdropper> capture = Optional.empty();

  @BeforeAll
  static void create() throws IOException {
    CLUSTER.down();
    CLUSTER.playground.up(
        PreparedHost.SPEC.withMasters(1).withWorkers(1).withFamilies(IpFamilies.DUAL_STACK),
        PlaygroundProgress.SILENT);
    CLUSTER.playground.add(Role.WORKER, new NodeName("w2"), PreparedHost.OPTIONS);
    capture = Optional.of(new Eavesdropper(CLUSTER));
    CLUSTER.applyTwice();
    pods = Optional.of(new ChattyPods(CLUSTER::kubectl));
  }

  @AfterAll
  static void delete() throws IOException {
    if (capture.isPresent()) {
      capture.get().close();
    }
    CLUSTER.down();
  }

  /** The large packets show that the capture has seen the requests. */
  private static void podsTalkInSecret(int nodes) {
    int before = capture.orElseThrow().largePackets(7447);
    pods.orElseThrow().awaitAllPairs(nodes);
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> capture.orElseThrow().largePackets(7447) > before);
    assertThat(capture.orElseThrow().hasSeen(ChattyPods.MARKER)).isFalse();
  }

  private static void edit(UnaryOperator<String> change) throws IOException {
    Path file = CLUSTER.playground.clusterFile();
    Files.writeString(file, change.apply(Files.readString(file)));
  }

  private static void setEncryption(boolean isOn) throws IOException {
    edit(text ->
        text.replaceFirst("network: \\{(encrypt: \\w+, )?", "network: {encrypt: " + isOn + ", "));
  }

  private static void applyWhileTheWorkerIsOff(String option) {
    CLUSTER.on("w1", "sync");
    CLUSTER.playground.stop(WORKER);
    System.out.println(CLUSTER.mainstay("apply", "--yes", option));
    CLUSTER.playground.start(WORKER);
  }

  @Test
  @Order(1)
  void aNewClusterEncryptsAndItsPrivateKeysStayOnTheirNodes() throws IOException {
    podsTalkInSecret(2);
    assertThat(CLUSTER.kubectl("exec daemonset/chat -- /bin/busybox cat /sys/class/net/eth0/mtu"))
        .isEqualTo("1370\n");
    String key = CLUSTER.on("w1", WG + "private-key").strip();
    assertThat(
            CLUSTER.on("m1", "grep -rlF '%s' /etc /var/lib/{mainstay,etcd} || true".formatted(key)))
        .isEmpty();
    assertThat(
            Program.local(
                "bash",
                "-c",
                "grep -rlF \"$1\" \"$2\" || [ $? = 1 ]",
                "-",
                key,
                CLUSTER.playground.clusterFile().resolveSibling(".mainstay").toString()))
        .isEmpty();
    assertThat(Cluster.problems(CLUSTER.isHealthy())).isEmpty();
    CLUSTER.succeeds("etcd", "backup");
  }

  @Test
  @Order(2)
  void aNodeThatWasOffDuringAJoinLearnsTheNewKeyWithoutAnApply() throws IOException {
    edit(text ->
        text.replace(
            "workers:\n",
            "workers:\n  w2: " + CLUSTER.playground.host(new NodeName("w2")).address() + "\n"));
    applyWhileTheWorkerIsOff("--accept-new-host-keys");
    podsTalkInSecret(3);
    CLUSTER.applyTwice();
  }

  @Test
  @Order(3)
  void aRestoreOfAnOlderListKeepsTheNewNode() {
    CLUSTER.succeeds("etcd", "restore", "latest", "--yes");
    assertThat(
            CLUSTER.on(
                "w1", "systemctl restart mainstay-wireguard; cat /etc/mainstay/wireguard-peers"))
        .contains("\nw2 ");
    CLUSTER.applyTwice();
    assertThat(CLUSTER.kubectl("-n kube-system get configmap mainstay-wireguard -o yaml"))
        .contains(" w2 ");
    podsTalkInSecret(3);
  }

  @Test
  @Order(4)
  void allHostsMove() {
    CLUSTER.moveAllHosts(address -> address.replaceFirst("[.](\\d\\d)$", ".1$1"));
    CLUSTER.applyTwice();
    podsTalkInSecret(3);
  }

  @Test
  @Order(5)
  void aNodeThatBootsWithoutItsTunnelSendsNothingUntilAnApplyRepairsIt() {
    CLUSTER.on("w1", "systemctl disable --now mainstay-wireguard; ip link del flannel.wg; sync");
    CLUSTER.playground.stop(WORKER);
    CLUSTER.playground.start(WORKER);
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() ->
            assertThat(
                    CLUSTER.on(
                        "w1", "crictl logs $(crictl ps -q --name '^chat$') 2>&1 | grep -c failed"))
                .matches("([3-9]|\\d\\d+)\n"));
    assertThat(CLUSTER.status().path("problems").toString()).contains("wireguard-down");
    CLUSTER.applyTwice();
    podsTalkInSecret(3);
  }

  @Test
  @Order(6)
  void theStatusNamesThePairAndThePortWithoutAHandshake() {
    CLUSTER.on(
        "w1",
        """
        nft 'add table ip mine; add chain ip mine in { type filter hook input priority 0; }; add rule ip mine in ip saddr %s udp dport 7447 drop'
        ip link del flannel.wg
        """
            .formatted(CLUSTER.playground.host(new NodeName("w2")).address()));
    await()
        .pollInSameThread()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> {
          Program.Result status = CLUSTER.look("status");
          assertThat(status.exit()).isEqualTo(11);
          assertThat(status.out())
              .containsPattern("w1 +has no WireGuard handshake with w2 on UDP port 7447");
        });
    CLUSTER.on("w1", "nft delete table ip mine");
    podsTalkInSecret(3);
  }

  @Test
  @Order(7)
  void aRemovedNodeLosesItsAccessEvenToANodeThatWasOff() throws IOException {
    String key = CLUSTER.on("w2", WG + "public-key");
    assertThat(CLUSTER.on("w1", WG + "peers")).contains(key);
    edit(text -> text.replaceFirst("  w2:.*\n", ""));
    applyWhileTheWorkerIsOff("--remove=w2");
    assertThat(CLUSTER.on("m1", WG + "peers")).doesNotContain(key);
    assertThat(CLUSTER.on("w2", "ip rule; ip -6 rule; ip link; nft list tables"))
        .doesNotContain("7447", "flannel", "mainstay");
    podsTalkInSecret(2);
    await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() -> assertThat(CLUSTER.on("w1", WG + "peers")).doesNotContain(key));
    CLUSTER.applyTwice();
  }

  @Test
  @Order(8)
  void withoutEncryptionTheCaptureFindsTheMarker() throws IOException {
    setEncryption(false);
    pods.orElseThrow().noticeNothingOf(CLUSTER::applyTwice);
    assertThat(capture.orElseThrow().hasSeen(ChattyPods.MARKER)).isTrue();
    assertThat(
            CLUSTER.on(
                "w1",
                "ls /etc/mainstay /etc/systemd/system{,/kubelet.service.d} /usr/local/lib/mainstay;"
                    + " nft list tables"))
        .doesNotContain("wireguard");
    assertThat(CLUSTER.kubectl("-n kube-system get configmaps,roles,rolebindings"))
        .doesNotContain("wireguard");

    setEncryption(true);
    pods.orElseThrow().noticeNothingOf(CLUSTER::applyTwice);
    capture.orElseThrow().close();
    capture = Optional.of(new Eavesdropper(CLUSTER));
    podsTalkInSecret(2);
  }

  @Test
  @Order(9)
  void aReleaseSaysThatItEndsTheEncryptionAndFailsNoRequest() {
    pods.orElseThrow()
        .noticeNothingOf(() ->
            assertThat(CLUSTER.succeeds("release", "--yes").toString()).contains("clear text"));
    assertThat(CLUSTER.on("m1", "ip rule; ip link; nft list tables"))
        .doesNotContain("7447", "flannel.wg", "wireguard");
  }
}
