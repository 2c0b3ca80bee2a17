package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.NodeName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

/**
 * What the nodes do without the control machine: renewal, self-repair, defragmentation and metrics.
 */
@Order(SharedCluster.ORDER + 2)
@ExtendWith(SharedCluster.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class UpkeepE2E {
  private static final Cluster CLUSTER = SharedCluster.CLUSTER;
  private static final List<String> MASTERS = SharedCluster.MASTERS;
  private static final String KUBELET_CLIENT = "/var/lib/kubelet/pki/kubelet-client-current.pem";

  private static final String KUBELET_SERVER = "/var/lib/kubelet/pki/kubelet-server-current.pem";

  private static void awaitOn(String host, Duration limit, String script) {
    await(host + ": " + script)
        .atMost(limit)
        .pollInterval(Duration.ofMillis(500))
        .until(() -> CLUSTER.tryOn(host, script).exit() == 0);
  }

  private static String isFresh(String file) {
    return "openssl x509 -checkend $((300 * 86400)) -in " + file;
  }

  @Test
  @Order(1)
  void mastersRenewOneAtATimeAndApproveAServingCertificate() {
    Load load = Load.start(CLUSTER, "w1");
    MASTERS.forEach(
        master -> CLUSTER.on(master, "systemctl stop mainstay-renewal.{timer,service}"));
    // without its serving certificate, a kubelet requests one as it does at each rotation
    CLUSTER.on("m2", "rm " + KUBELET_SERVER + "; systemctl restart kubelet");
    MASTERS.forEach(master -> Expiry.ofMaster(CLUSTER, master, "20 days"));
    MASTERS.parallelStream()
        .forEach(master -> CLUSTER.on(master, "systemctl start mainstay-renewal.timer"));
    for (String master : MASTERS) {
      awaitOn(
          master,
          Duration.ofMinutes(2),
          isFresh("/etc/kubernetes/pki/etcd/peer.crt")
              + " && journalctl -u mainstay-renewal | grep -q 'Renewed certificates: apiserver"
              + " etcd-server etcd-peer apiserver-etcd-client'");
    }
    Load.Tally tally = load.stop();
    assertThat(tally.failed()).as("of %d", tally.sent()).isZero();
    // from the first file that a master wrote until it recorded the result
    List<String> turns =
        MASTERS.stream()
            .map(master ->
                CLUSTER.on(
                    master,
                    "stat -c %.3Y /run/mainstay/renewal.yaml"
                        + " /var/lib/mainstay/renewal/last-renewal"))
            .sorted()
            .flatMap(String::lines)
            .toList();
    assertThat(turns).hasSize(6).isSorted();

    awaitOn("m2", Duration.ofMinutes(2), isFresh(KUBELET_SERVER));
    // The API server closes its connections to kubelets when it loads its new client certificate.
    String health = "get --raw /api/v1/nodes/m2.shared.internal/proxy/healthz";
    await().untilAsserted(() -> assertThat(CLUSTER.kubectl(health)).isEqualTo("ok"));
    renewalSucceededOn(MASTERS);
  }

  @Test
  @Tag("long")
  @Order(1)
  void aWorkerReplacesItsExpiredCertificate() {
    Expiry.ofKubelet(CLUSTER, "w1");
    CLUSTER.on("w1", "systemctl restart --no-block mainstay-renewal.service");
    awaitOn("w1", Duration.ofMinutes(4), isFresh(KUBELET_CLIENT));
    CLUSTER.on(
        "w1",
        "systemctl restart mainstay-renewal.service; ! test -e"
            + " /etc/kubernetes/bootstrap-kubelet.conf");
    renewalSucceededOn(List.of("w1"));
  }

  private static void renewalSucceededOn(List<String> nodes) {
    JsonNode status = CLUSTER.isHealthy(Duration.ofMinutes(1));
    assertThat(status.path("nodes"))
        .filteredOn(node -> nodes.contains(node.path("name").asString("")))
        .hasSameSizeAs(nodes)
        .allSatisfy(node -> {
          assertThat(node.at("/renewal/result").asString("")).as(node.toString()).isEqualTo("ok");
          assertThat(Instant.parse(node.at("/renewal/lastRenewal").asString("")))
              .isAfter(Instant.now().minusSeconds(600));
        });
    CLUSTER.applyChangesNothing();
  }

  @Test
  @Order(2)
  void aNodeRepairsItsHostsFileAndItsProxyAndWritesMetrics() {
    String hosts = CLUSTER.on("w1", "cat /etc/hosts");
    CLUSTER.on(
        "w1",
        "sed '/BEGIN mainstay/,/END mainstay/d' /etc/hosts > /run/hosts; cat /run/hosts >"
            + " /etc/hosts; systemctl stop mainstay-proxy");
    awaitOn("w1", Duration.ofSeconds(10), "systemctl is-active mainstay-proxy");
    assertThat(CLUSTER.on("w1", "cat /etc/hosts")).isEqualTo(hosts);
    awaitOn(
        "w1",
        Duration.ofSeconds(10),
        "journalctl -u mainstay-repair | grep -A 9 'Restored Mainstay' | grep -q 'local proxy was"
            + " not running'");
    CLUSTER.isHealthy();
    assertThat(metrics("w1"))
        .contains(
            "proxy_backend_up{,master=\"m3\"} 1",
            "repairs_since_boot{,what=\"proxy\"} 1",
            "renewal_last_run_ok{} 1");
    assertThat(metrics("m2"))
        .contains(
            "proxy_backend_up{,master=\"m2\"} 1",
            "certificate_expiry_seconds{,file=\"/etc/kubernetes/scheduler.conf\"");
  }

  private static String metrics(String node) {
    return CLUSTER
        .on(
            node,
            "systemctl start mainstay-metrics.service; cat"
                + " /var/lib/mainstay/metrics/mainstay-node.prom")
        .replace("cluster=\"shared\",node=\"" + node + "\"", "");
  }

  @Test
  @Tag("long")
  @Order(3)
  void statusReportsAConflictUntilApplyRepairsIt() {
    awaitOn(
        "w1",
        Duration.ofMinutes(1),
        "systemctl stop mainstay-proxy; test -e /run/mainstay/repair/proxy.conflict");
    assertThat(CLUSTER.status().path("problems").toString()).contains("self-repair-conflict");
    CLUSTER.applyTwice();
    CLUSTER.isHealthy();
  }

  @Test
  @Tag("long")
  @Order(4)
  void mastersDefragmentADatabaseThatIsMostlyUnused() {
    CLUSTER.on(
        "m1",
        """
        set -e
        head -c 1000000 /dev/zero | tr '\\0' x > /run/value
        for round in $(seq 150); do %s < /run/value > /dev/null; done
        revision=$(%s | awk '/^"Revision"/ {print $3}')
        %s
        """
            .formatted(
                Cluster.etcdctl("put /filler"),
                Cluster.etcdctl("del /filler -w fields"),
                Cluster.etcdctl("compact --physical $revision")));
    Load load = Load.start(CLUSTER, "w1");
    MASTERS.parallelStream()
        .forEach(master ->
            awaitOn(
                master,
                Duration.ofMinutes(2),
                "systemctl start mainstay-defrag.service; [ $(stat -c %s"
                    + " /var/lib/etcd/member/snap/db) -lt 50000000 ]"));
    assertThat(load.stop().failed()).isZero();
    CLUSTER.isHealthy();
  }

  @Test
  @Tag("long")
  @Order(5)
  void aClusterThatWasOffPastItsExpiryRecoversAtBoot() {
    List<String> nodes = SharedCluster.NODES;
    nodes.forEach(node -> CLUSTER.on(node, "systemctl stop mainstay-renewal.{timer,service}"));
    nodes.forEach(node -> Expiry.ofKubelet(CLUSTER, node));
    MASTERS.forEach(master -> Expiry.ofMaster(CLUSTER, master, "-1 day"));
    nodes.forEach(node -> CLUSTER.on(node, "sync"));
    nodes.forEach(node -> CLUSTER.playground.stop(new NodeName(node)));
    Instant on = Instant.now();
    nodes.parallelStream().forEach(node -> CLUSTER.playground.start(new NodeName(node)));
    awaitOn(
        "m1",
        Duration.ofMinutes(3),
        "kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout 3s get --raw /readyz");
    System.out.printf(
        "e2e: an expired cluster served %d s after power-on%n",
        Duration.between(on, Instant.now()).toSeconds());
    CLUSTER.comesBackAfterABoot("m1", on, nodes);
  }
}
