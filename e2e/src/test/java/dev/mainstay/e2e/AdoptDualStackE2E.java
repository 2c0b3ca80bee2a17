package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.NodeName;
import dev.mainstay.playground.IpFamilies;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * A dual-stack cluster with IPv6 first. The master got its addresses from kubeadm, and the worker
 * has them in /etc/default/kubelet.
 */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class AdoptDualStackE2E {
  private static final Cluster CLUSTER = new Cluster("dual", Program.here());
  private static final PlainCluster PLAIN = new PlainCluster(CLUSTER, "dual");

  @BeforeAll
  static void createCluster() {
    PLAIN.startHosts(IpFamilies.IPV6);
    CLUSTER.on("m1", "ip address add %s/24 dev host0".formatted(extraAddress()));
    CLUSTER.on(
        "w1",
        "echo KUBELET_EXTRA_ARGS=--node-ip=%s,%s > /etc/default/kubelet"
            .formatted(ipv6("w1"), PLAIN.address("w1")));
    PLAIN.create(
        Map.of(
            "INIT",
            "nodeRegistration: {kubeletExtraArgs: [{name: node-ip, value: '%s,%s'}]}"
                .formatted(ipv6("m1"), extraAddress()),
            "CLUSTER",
            "apiServer: {extraArgs: [{name: bind-address, value: '::'}]}"),
        "m1",
        "w1");
  }

  @AfterAll
  static void removeHosts() {
    CLUSTER.down();
  }

  @Test
  @Order(1)
  void isAcceptedOnceEtcdListensOnBothLoopbackAddresses() throws IOException {
    assertThat(PLAIN.tryAdopt(ipv6("m1")).err())
        .contains("add https://127.0.0.1:2379 to", "add http://127.0.0.1:2381 to");

    CLUSTER.on(
        "m1",
        """
        sed -e '/--listen-client-urls=/s|$|,https://127.0.0.1:2379|' \\
          -e '/--listen-metrics-urls=/s|$|,http://127.0.0.1:2381|' /etc/kubernetes/manifests/etcd.yaml > /root/etcd.yaml
        mv /root/etcd.yaml /etc/kubernetes/manifests/etcd.yaml
        """);
    await()
        .atMost(Duration.ofMinutes(3))
        .untilAsserted(() -> {
          assertThat(CLUSTER.on("m1", "ss -Hltn")).contains("127.0.0.1:2381");
          assertThat(CLUSTER.kubectl("get --raw /readyz")).isEqualTo("ok");
        });

    assertThat(PLAIN.adopt(ipv6("m1"))).contains("1 master and 1 worker");
  }

  @Test
  @Order(2)
  void growsAndKeepsTheAddressesOfItsNodes() throws IOException {
    PLAIN.edit("workers:\n", "  m2: %s\n  m3: %s\nworkers:\n".formatted(ipv6("m2"), ipv6("m3")));

    CLUSTER.applyTwice();

    PLAIN.isUndisturbed();
    assertThat(PLAIN.nodesByOldKubeconfig()).containsExactly("m1", "m2", "m3", "w1");
    assertThat(CLUSTER.isHealthy().path("etcd").path("canLose").asInt()).isEqualTo(1);
    assertThat(addresses("m1")).containsExactly(ipv6("m1"), extraAddress(), "m1");
  }

  @Test
  @Order(3)
  void movesInBothFamilies() {
    PLAIN.moveAllHosts();

    CLUSTER.applyTwice();

    for (String node : List.of("m1", "m2", "w1")) {
      assertThat(addresses(node)).containsExactly(ipv6(node), PLAIN.address(node), node);
    }
    try (EchoPods pods = new EchoPods(CLUSTER::kubectl)) {
      pods.reachEachOther(8);
    }
  }

  @Test
  @Order(4)
  void restoresABackupAndUpgrades(@TempDir Path directory) throws IOException {
    PLAIN.restoresABackup(directory);

    PLAIN.upgradesAllFourNodes();
  }

  @Test
  @Order(5)
  void isAcceptedAgainAfterItIsReleased() throws IOException {
    CLUSTER.succeeds("release", "--yes");

    assertThat(PLAIN.adopt(ipv6("m1"))).contains("3 masters and 1 worker");
  }

  private static String ipv6(String host) {
    return CLUSTER.playground.host(new NodeName(host)).ipv6().value();
  }

  /** An address of m1 that is not the first of its interface. */
  private static String extraAddress() {
    return PLAIN.address("m1").replaceFirst("\\d+$", "99");
  }

  private static String[] addresses(String node) {
    return CLUSTER
        .kubectl("get node " + node + " -o jsonpath='{.status.addresses[*].address}'")
        .split(" ", -1);
  }
}
