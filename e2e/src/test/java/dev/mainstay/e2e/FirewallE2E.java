package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.Address;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import dev.mainstay.playground.PlaygroundProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * The firewall of a default cluster, as seen from a host on the same network that is not a node.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class FirewallE2E {
  private static final Cluster CLUSTER = new Cluster("walled", Program.here());
  private static final NodeName NEIGHBOR = new NodeName("x1");
  private static final NodeName WORKER = new NodeName("w1");
  private static final String PUBLIC_PORTS = "22 6443 10256 30080";
  private static final String ALL_PORTS = "22 2379 2380 6443 10250 10256 30080";
  private static Optional<EchoPods> pods = Optional.empty();

  @BeforeAll
  static void create() {
    CLUSTER.down();
    CLUSTER.playground.up(PreparedHost.SPEC.withWorkers(1), PlaygroundProgress.SILENT);
    CLUSTER.playground.add(Role.WORKER, NEIGHBOR, PreparedHost.OPTIONS);
    CLUSTER.applyTwice();
    pods = Optional.of(new EchoPods(CLUSTER::kubectl));
    CLUSTER.kubectl(
"""
patch service echo -p '{"spec": {"type": "NodePort", "ports": [{"port": 8080, "nodePort": 30080}]}}'
""");
  }

  @AfterAll
  static void delete() {
    CLUSTER.down();
  }

  private static String address(String host) {
    return CLUSTER.playground.host(new NodeName(host)).address().value();
  }

  private static String open(String target, String ports) {
    return CLUSTER
        .on(
            "x1",
            "for port in %s; do timeout 2 bash -c \": > /dev/tcp/%s/$port\" 2> /dev/null && echo $port; done | xargs"
                .formatted(ports, target))
        .strip();
  }

  private static void neighborSees(String host, String ports) {
    await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofSeconds(40))
        .untilAsserted(() -> assertThat(open(address(host), ALL_PORTS)).isEqualTo(ports));
  }

  /** Whether the neighbor can route to a pod, route to a Service, and send into the tunnel. */
  private static List<Boolean> waysIntoThePodNetwork() {
    String pod =
        CLUSTER.kubectl(
            "get pods -l app=echo --field-selector spec.nodeName=m1.walled.internal -o"
                + " jsonpath='{.items[0].status.podIP}'");
    String service = CLUSTER.kubectl("get service echo -o jsonpath='{.spec.clusterIP}'");
    CLUSTER.on(
        "m1",
        "nft 'add table ip mine; add chain ip mine seen { type filter hook prerouting priority"
            + " -400; }; flush chain ip mine seen; add rule ip mine seen iifname flannel.1 ip saddr"
            + " 192.0.2.1 counter'");
    CLUSTER.on(
        "x1",
        """
        set -e
        for target in %2$s %3$s; do ip route add $target via %1$s; done
        ip link add forged up type vxlan id 1 remote %1$s dstport 8472
        ip address add 192.0.2.1/30 dev forged
        ip neigh add 192.0.2.2 dev forged lladdr %4$s
        echo > /dev/udp/192.0.2.2/9
        """
            .formatted(
                address("m1"),
                pod,
                service,
                CLUSTER.on("m1", "cat /sys/class/net/flannel.1/address").strip()));
    List<Boolean> ways =
        List.of(
            !open(pod, "8080").isEmpty(),
            !open(service, "8080").isEmpty(),
            !CLUSTER.on("m1", "nft list table ip mine").contains("packets 0"));
    CLUSTER.on(
        "x1",
        "ip link delete forged && ip route delete %s && ip route delete %s"
            .formatted(pod, service));
    return ways;
  }

  private static void podsReachEachOther(int count) {
    await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> pods.orElseThrow().reachEachOther(count));
  }

  private static Program.Result applyWhileTheWorkerIsOff(String option) {
    CLUSTER.on("w1", "sync");
    CLUSTER.playground.stop(WORKER);
    Program.Result result = CLUSTER.mainstay("apply", "--yes", option);
    CLUSTER.playground.start(WORKER);
    return result;
  }

  @Test
  @Order(1)
  void aNeighborReachesOnlySshTheApiAndNodePortsUnlessItIsAllowed() throws IOException {
    neighborSees("m1", PUBLIC_PORTS);
    neighborSees("w1", "22 10256 30080");
    assertThat(
            open(CLUSTER.playground.host(new NodeName("m1")).ipv6().value(), "22 2379 7444 10250"))
        .isEqualTo("22");
    assertThat(waysIntoThePodNetwork()).containsOnly(false);
    for (String node : List.of("m1", "w1")) {
      CLUSTER.kubectl(
          "exec daemonset/echo -- /bin/busybox nc -w 2 %s 10250 -e /bin/busybox true"
              .formatted(address(node)));
    }

    CLUSTER.set("network", "{firewall: {allow: [%s]}}".formatted(address("x1")));
    CLUSTER.applyTwice();
    neighborSees("m1", ALL_PORTS);
    // The encryption drops plain VXLAN from every source.
    assertThat(waysIntoThePodNetwork()).containsExactly(true, true, false);
  }

  @Test
  @Order(2)
  void turningItOffWarnsOfAPublicAddressAndKeepsOtherRules() throws IOException {
    CLUSTER.set("network", "{firewall: false}");
    CLUSTER.on("w1", "ip address add 203.0.113.7/32 dev lo");
    for (String command : List.of("check", "plan")) {
      assertThat(CLUSTER.mainstay(command).toString())
          .contains("w1 (203.0.113.7)", "[firewall-off-on-public-address]");
    }

    CLUSTER.applyTwice();
    neighborSees("m1", ALL_PORTS);
    assertThat(CLUSTER.on("m1", "nft list tables; ls /etc/mainstay /etc/systemd/system"))
        .contains("mine")
        .doesNotContain("firewall");

    CLUSTER.set("network", "{firewall: true}");
    CLUSTER.on("m1", "ip route add 203.0.113.7 via " + address("w1"));
    CLUSTER.on("w1", "ip route add %s dev host0 src 203.0.113.7".formatted(address("m1")));
    String plan = CLUSTER.mainstay("plan").toString();
    CLUSTER.on("w1", "ip address delete 203.0.113.7/32 dev lo");
    assertThat(plan).contains("sends to m1 from 203.0.113.7").doesNotContain("firewall-off");
    CLUSTER.applyTwice();
    neighborSees("m1", PUBLIC_PORTS);
  }

  @Test
  @Order(3)
  void lostRulesAreReportedAndRestored() {
    CLUSTER.on("w1", "systemctl stop mainstay-firewall && nft delete table inet mainstay-firewall");
    assertThat(CLUSTER.status().findValuesAsString("code")).contains("firewall-rules-missing");
    CLUSTER.applyTwice();
    CLUSTER.on("w1", "nft flush ruleset");
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> open(address("w1"), "22 10250").equals("22"));
  }

  @Test
  @Order(4)
  void aNodeThatWasOffDuringAJoinAcceptsTheNewNodeWithoutAnApply() throws IOException {

    Path file = CLUSTER.playground.clusterFile();
    Files.writeString(
        file,
        Files.readString(file).replace("workers:\n", "workers:\n  x1: " + address("x1") + "\n"));
    Program.Result join = applyWhileTheWorkerIsOff("--accept-new-host-keys");
    assertThat(CLUSTER.kubectl("get nodes")).as(join.toString()).contains("x1.");
    podsReachEachOther(5);
    assertThat(CLUSTER.on("w1", "nft list set inet mainstay-firewall nodes-ip"))
        .contains(address("x1"));
    assertThat(CLUSTER.status().findValuesAsString("code")).contains("firewall-rules-stale");
    CLUSTER.applyTwice();
  }

  @Test
  @Order(5)
  void aRemovedNodeIsANeighborAgainEvenForANodeThatWasOff() throws IOException {
    Path file = CLUSTER.playground.clusterFile();
    Files.writeString(file, Files.readString(file).replaceFirst("  x1: .*\n", ""));
    Program.Result removal = applyWhileTheWorkerIsOff("--remove=x1");
    assertThat(CLUSTER.kubectl("get nodes")).as(removal.toString()).doesNotContain("x1.");
    neighborSees("m1", PUBLIC_PORTS);
    podsReachEachOther(4);
    assertThat(CLUSTER.status().findValuesAsString("code")).contains("firewall-rules-stale");
    CLUSTER.applyTwice();
    neighborSees("w1", "22 10256 30080");
    assertThat(CLUSTER.on("x1", "nft list tables")).doesNotContain("mainstay");
  }

  @Test
  @Order(6)
  void allHostsMoveWithTheirCertificatesAndAnOldAddressIsClosed() {
    String list = "sha256sum /etc/kubernetes/pki/{,etcd/}*.crt";
    String certificates = CLUSTER.on("m1", list);
    Address abandoned = new Address(address("m2"));
    CLUSTER.moveAllHosts(address -> address.replaceFirst("[.](\\d\\d)$", ".1$1"));
    CLUSTER.applyTwice();
    assertThat(CLUSTER.on("m1", list)).isEqualTo(certificates);
    podsReachEachOther(4);
    CLUSTER.playground.move(Map.of(NEIGHBOR, abandoned), false);
    neighborSees("m1", PUBLIC_PORTS);
    assertThat(CLUSTER.isHealthy().findValuesAsString("code"))
        .noneMatch(code -> code.startsWith("firewall"));
  }
}
