package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.Program.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

/**
 * Lists certificates, renews them under load, and recovers from their expiry on one master and on
 * all. They really expire, because Go programs read the time from the kernel and ignore a faked
 * clock.
 */
@Order(SharedCluster.ORDER + 1)
@ExtendWith(SharedCluster.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class CertsE2E {
  private static final Cluster CLUSTER = SharedCluster.CLUSTER;
  private static final List<String> MASTERS = SharedCluster.MASTERS;
  private static final List<String> NODES = SharedCluster.NODES;

  private static JsonNode list() {
    Result list = CLUSTER.mainstay("certs", "list", "-o", "json");
    assertThat(list.exit()).as(list.toString()).isZero();
    return list.json();
  }

  /** What must not be restarted, on every master. */
  private static List<String> containers() {
    List<String> ids = new ArrayList<>();
    for (String master : MASTERS) {
      ids.add(CLUSTER.on(master, "crictl ps -q --name '^(etcd|kube-apiserver)$' | sort"));
    }
    return ids;
  }

  private static String authorities(String master) {
    return CLUSTER.on(
        master, "cd /etc/kubernetes/pki; sha256sum ca.* etcd/ca.* front-proxy-ca.* sa.*");
  }

  @Test
  @Order(1)
  void everyCertificateIsListedWithWhatItsPortServes() throws IOException {
    JsonNode list = list();
    List<String> names = new ArrayList<>();
    List<Integer> ports = new ArrayList<>();
    for (JsonNode row : list.path("certificates")) {
      names.add(row.path("node").asString("") + " " + row.path("name").asString(""));
      assertThat(row.path("state").asString("")).as(row.toString()).isEqualTo("valid");
      for (JsonNode served : row.path("served")) {
        ports.add(served.path("port").asInt());
        assertThat(served.path("match").asString("")).as(row.toString()).isEqualTo("same");
      }
    }
    assertThat(names)
        .contains("m1 super-admin.conf", "m2 apiserver", "m3 etcd-peer", "w1 kubelet-client")
        .contains("m1 etcd-ca", "w1 kubelet-server-current")
        .hasSize(16 + 15 + 15 + 3);
    assertThat(ports).hasSize(3 * 4 + 1).contains(6443, 2379, 2380, 10250);
    assertThat(list.path("problems")).isEmpty();
    Path metrics = CLUSTER.playground.clusterFile().resolveSibling("certs.prom");
    assertThat(CLUSTER.mainstay("certs", "list", "--prometheus", metrics.toString()).exit())
        .isZero();
    assertThat(Files.readString(metrics))
        .contains(
            "mainstay_certificates_host_seen{cluster=\""
                + SharedCluster.NAME
                + "\",node=\"w1\"} 1");
  }

  @Test
  @Order(2)
  void everythingIsRenewedWithoutALostRequestOrARestartOfEtcdOrTheApi() {
    List<String> containers = containers();
    List<String> authorities = MASTERS.stream().map(CertsE2E::authorities).toList();
    CLUSTER.on("m2", "mkdir -p /root/.kube; cp /etc/kubernetes/admin.conf /root/.kube/config");
    CLUSTER.on("m3", "mkdir -p /root/.kube; echo mine > /root/.kube/config");
    Load load = Load.start(CLUSTER, "w1");
    Result renew = CLUSTER.mainstay("certs", "renew", "--all", "--yes", "-o", "json");
    Load.Tally tally = load.stop();
    System.out.printf(
        "e2e: all certificates of three masters renewed in %.1f s, %d requests, %d failed%n",
        renew.elapsed().toMillis() / 1000.0, tally.sent(), tally.failed());
    assertThat(renew.exit()).as(renew.toString()).isZero();
    assertThat(tally.failed()).isZero();
    assertThat(tally.sent()).isPositive();
    assertThat(containers()).isEqualTo(containers);
    assertThat(MASTERS.stream().map(CertsE2E::authorities).toList()).isEqualTo(authorities);
    CLUSTER.on("m2", "cmp /root/.kube/config /etc/kubernetes/admin.conf");
    assertThat(CLUSTER.on("m3", "cat /root/.kube/config")).isEqualTo("mine\n");
    assertThat(CLUSTER.on("m1", "stat -c %a /var/lib/mainstay/backup").strip()).isEqualTo("700");
    for (JsonNode row : list().path("certificates")) {
      for (JsonNode served : row.path("served")) {
        assertThat(served.path("match").asString("")).as(row.toString()).isEqualTo("same");
      }
    }
    nothingIsDue();
  }

  private static void disableAutomaticRenewal() throws IOException {
    CLUSTER.set("certificates", "{renewal: manual}");
    Result apply = CLUSTER.mainstay("apply", "--yes");
    assertThat(apply.exit()).as(apply.toString()).isZero();
    assertThat(CLUSTER.on("w1", "systemctl list-timers --all")).doesNotContain("mainstay-renewal");
  }

  /** Uses kubeadm directly, because Mainstay stops when the certificates of a master expire. */
  private static void issueCertificates(String master, String validity) {
    CLUSTER.on(
        master,
        """
        cat > /run/short.yaml <<'EOF'
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: ClusterConfiguration
        kubernetesVersion: v@VERSION@
        encryptionAlgorithm: ECDSA-P256
        certificateValidityPeriod: %s
        EOF
        kubeadm certs renew all --config /run/short.yaml
        """
            .replace("@VERSION@", DefaultBundle.VERSION)
            .formatted(validity));
  }

  /** A second run changes nothing, and neither does apply. */
  private static void nothingIsDue() {
    Result again = CLUSTER.mainstay("certs", "renew", "--yes", "-o", "json");
    assertThat(again.exit()).as(again.toString()).isZero();
    assertThat(again.json().path("changes").asInt(-1)).as(again.out()).isZero();
    CLUSTER.applyChangesNothing();
  }

  @Test
  @Tag("long")
  @Order(3)
  void aMasterWhoseCertificatesEndIsOutOfRotationAndApplyBringsItBack() throws IOException {
    disableAutomaticRenewal();
    issueCertificates("m3", "20s");
    CLUSTER.on(
        "w1",
        """
        end=$(($(date +%s) + 60))
        until echo 'show stat' | socat - UNIX-CONNECT:/run/mainstay-proxy/admin.sock | grep '^masters,m3,' | cut -d, -f18 | grep -q DOWN; do
          [ $(date +%s) -lt $end ] || exit 1
          sleep 0.05
        done
        """);
    // The proxy did not give up on m3 before the certificate expired.
    CLUSTER.on("m3", "! openssl x509 -checkend 1 -in /etc/kubernetes/pki/apiserver.crt");
    Result plan = CLUSTER.mainstay("plan", "-o", "json");
    assertThat(plan.exit()).as(plan.toString()).isEqualTo(10);
    assertThat(plan.out())
        .contains("certificates/renew/m3", "CERTIFICATE_ENDED")
        .doesNotContain("certificates/renew/m1", "cluster/addons");
    List<String> containers = containers();
    CLUSTER.applyTwice();
    assertThat(containers()).isEqualTo(containers);
    CLUSTER.isHealthy(Duration.ofSeconds(30));
  }

  @Test
  @Tag("long")
  @Order(4)
  void aClusterWhoseCertificatesHaveAllEndedIsRecoveredByApply() throws IOException {
    disableAutomaticRenewal();
    MASTERS.parallelStream().forEach(master -> issueCertificates(master, "1s"));
    for (String master : MASTERS) {
      await()
          .atMost(Duration.ofSeconds(30))
          .until(() ->
              CLUSTER
                  .tryOn(master, "openssl x509 -checkend 0 -in /etc/kubernetes/pki/apiserver.crt")
                  .stdout()
                  .contains("will expire"));
    }
    assertThat(
            list()
                .path("certificates")
                .valueStream()
                .filter(row -> row.path("name").asString("").equals("apiserver")))
        .hasSize(3)
        .allMatch(row -> row.path("state").asString("").equals("ended"));
    for (String node : NODES) {
      Expiry.ofKubelet(CLUSTER, node);
    }
    JsonNode status = CLUSTER.status();
    assertThat(status.path("state").asString("")).isEqualTo("down");
    assertThat(status.path("problems").toString())
        .contains("\"certificate-expired\"", "Run `mainstay certs renew");
    CLUSTER.set("certificates", "");
    Result plan = CLUSTER.mainstay("plan");
    assertThat(plan.out())
        .contains(
            "m1: renew the kubelet's client certificate",
            "skips its usual health check of the other masters")
        .doesNotContain("NETWORK_DIFFERS");
    List<String> containers = containers();
    Result recovered = CLUSTER.mainstay("apply", "--yes", "-o", "json");
    assertThat(recovered.exit()).as(recovered.toString()).isZero();
    System.out.printf(
        "e2e: an ended cluster recovered in %.1f s%n", recovered.elapsed().toMillis() / 1000.0);
    assertThat(containers()).isEqualTo(containers);
    nothingIsDue();
    assertThat(CLUSTER.kubectl("get nodes --no-headers").lines())
        .hasSize(4)
        .allMatch(line -> line.contains(" Ready "));
    CLUSTER.isHealthy();
  }
}
