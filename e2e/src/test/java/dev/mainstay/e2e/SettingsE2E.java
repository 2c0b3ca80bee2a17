package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.Program.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Changes settings on a running cluster. The control plane settings stay in effect for later
 * classes, until UpgradeE2E removes them.
 */
@Order(SharedCluster.ORDER + 4)
@ExtendWith(SharedCluster.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SettingsE2E {
  private static final Cluster CLUSTER = SharedCluster.CLUSTER;
  private static final Path FILE = CLUSTER.playground.clusterFile();

  /** The file with settings of every component. */
  private static String withSettings(String before) {
    return before.replaceFirst(
            "(?m)^  w1: (.*)$",
            "  w1: {address: $1, labels: {zone: a}, taints: ['gpu=yes:PreferNoSchedule']}")
        + """
        apiServer: {audit-policy-file: audit.yaml, audit-log-path: /var/log/kubernetes/audit.log}
        controllerManager: {bind-address: 0.0.0.0, terminated-pod-gc-threshold: 100}
        scheduler: {bind-address: "::"}
        etcd: {flags: {snapshot-count: 9000}}
        kubelet: {maxPods: 77, evictionHard: {memory.available: 5%}, cpuManagerPolicy: static, reservedSystemCPUs: '0'}
        kubeProxy: {iptables: {minSyncPeriod: 2s}}
        certificates: {certSANs: [k8s.example.com, 203.0.113.7]}
        containerd: {proxy: {url: "http://127.0.0.1:3128"}}
        """;
  }

  /** The file without those of {@code components}. */
  static String without(String components, String file) {
    return file.replaceAll("(?m)^(" + components + "): .*\n", "");
  }

  /** Applies a mistake in the file, which is what it was afterwards. */
  private static Result applyWith(String right, String wrong) throws IOException {
    String before = Files.readString(FILE);
    assertThat(before).contains(right);
    Files.writeString(FILE, before.replace(right, wrong));
    try {
      return CLUSTER.mainstay("apply", "--yes");
    } finally {
      Files.writeString(FILE, before);
    }
  }

  @Test
  @Order(2)
  void settingsAreRolledOutWhilePodsGoOnAndNoRequestIsLost() throws IOException {
    String pods =
        "get pods -A -l 'tier!=control-plane,k8s-app!=kube-proxy' -o"
            + " jsonpath='{.items[*].status.containerStatuses[*].containerID}'";
    String running = CLUSTER.kubectl(pods);
    Files.writeString(
        FILE.resolveSibling("audit.yaml"),
        """
        apiVersion: audit.k8s.io/v1
        kind: Policy
        rules: [{level: Metadata, resources: [{group: "", resources: [configmaps]}]}]
        """);
    Files.writeString(FILE, withSettings(Files.readString(FILE)));
    Load load = Load.start(CLUSTER, "w1");
    Result apply = CLUSTER.mainstay("apply", "--yes", "-o", "json");
    Load.Tally tally = load.stop();
    assertThat(apply.exit()).as(apply.toString()).isZero();
    System.out.printf(
        "e2e: settings changed in %.1f s, %d requests, %d failed%n",
        apply.elapsed().toMillis() / 1000.0, tally.sent(), tally.failed());
    assertThat(tally.failed()).isZero();
    CLUSTER.applyChangesNothing();
    for (String master : SharedCluster.MASTERS) {
      CLUSTER.kubectlOn(master, "--server https://127.0.0.1:6443 get configmaps -n default");
      assertThat(CLUSTER.on(master, "tail -n 50 /var/log/kubernetes/audit.log"))
          .contains("\"resource\":\"configmaps\"");
      assertThat(
              CLUSTER.on(master, "openssl x509 -noout -text -in /etc/kubernetes/pki/apiserver.crt"))
          .contains("DNS:k8s.example.com", "IP Address:203.0.113.7", "DNS:api.shared.internal");
      assertThat(CLUSTER.on(master, "ss -Hltn")).contains("*:10257", "*:10259");
      assertThat(CLUSTER.on(master, "ps -o args= -C etcd")).contains("--snapshot-count=9000");
    }
    assertThat(CLUSTER.kubectl("-n kube-system get configmap kube-proxy kubeadm-config -o yaml"))
        .contains("minSyncPeriod: 2s", "audit-policy-file", "k8s.example.com");
    assertThat(CLUSTER.kubectl("get node w1.shared.internal -o yaml"))
        .contains("zone: a", "effect: PreferNoSchedule");
    assertThat(CLUSTER.on("w1", "tr '\\0' '\\n' < /proc/$(pgrep -xo containerd)/environ"))
        .contains("HTTPS_PROXY=http://127.0.0.1:3128", "10.244.0.0/16");
    everyNodeTakes(77);
    assertThat(CLUSTER.kubectl(pods)).isEqualTo(running);
  }

  /** A kubelet says so a moment after it has begun. */
  private static void everyNodeTakes(int pods) {
    await()
        .atMost(Duration.ofSeconds(20))
        .untilAsserted(() ->
            assertThat(CLUSTER.kubectl("get nodes -o jsonpath='{.items[*].status.capacity.pods}'"))
                .isEqualTo("%1$d %1$d %1$d %1$d".formatted(pods)));
  }

  /** Its node has its old settings again. */
  @Test
  @Tag("long")
  @Order(3)
  void aValueThatKubeletDoesNotTakeStopsAtTheFirstNode() throws IOException {
    Result refused = applyWith("available: 5%", "available: much");
    assertThat(refused.exit()).as(refused.toString()).isEqualTo(1);
    assertThat(refused.err()).contains("kubelet does not start with the new settings");
    CLUSTER.isHealthy();
  }

  @Test
  @Tag("long")
  @Order(3)
  void aValueThatKubeProxyDoesNotTakeReachesNoNode() throws IOException {
    Result refused = applyWith("kubeProxy: {", "kubeProxy: {featureGates: {NoSuchGate: true}, ");
    assertThat(refused.exit()).as(refused.toString()).isEqualTo(1);
    assertThat(refused.err()).contains("unrecognized feature gate: NoSuchGate");
    assertThat(CLUSTER.kubectl("-n kube-system get configmap kube-proxy -o yaml"))
        .doesNotContain("NoSuchGate");
  }

  private static String controlPlane() {
    return CLUSTER.kubectl(
        "get pods -n kube-system -l tier=control-plane -o jsonpath='{..containerID}'");
  }

  @Test
  @Tag("long")
  @Order(3)
  void aFlagThatAComponentRefusesStopsNothing() throws IOException {
    String running = controlPlane();
    Result refused = applyWith("apiServer: {", "apiServer: {no-such-flag: x, ");
    assertThat(refused.exit()).as(refused.toString()).isEqualTo(1);
    assertThat(refused.err()).contains("nothing was stopped", "unknown flag: --no-such-flag");
    refused = applyWith("scheduler: {", "scheduler: {feature-gates: NoSuchGate=true, ");
    assertThat(refused.err()).containsPattern("kube-scheduler: .*feature gate: NoSuchGate");
    assertThat(controlPlane()).isEqualTo(running);
  }

  @Test
  @Order(3)
  @Tag("long")
  void aControllerManagerThatFailsGetsItsOldFlagsAlsoIfOnlyItsLeaderDoes() throws IOException {
    Result failed =
        applyWith("controllerManager: {", "controllerManager: {controllers: none-such, ");
    assertThat(failed.err())
        .contains("none-such", "it was rolled back to the old ones and is healthy again");
    failed =
        applyWith(
            "controllerManager: {",
            "controllerManager: {pv-recycler-pod-template-filepath-nfs: /none, ");
    assertThat(failed.err())
        .contains(
            "kube-controller-manager exits whenever it becomes the leader",
            "it was rolled back to the old ones and is healthy again");
    // the controllers work
    CLUSTER.kubectl("create namespace led");
    CLUSTER.kubectl("-n led wait --for create serviceaccount/default --timeout 90s");
    CLUSTER.applyTwice();
  }

  @Test
  @Tag("long")
  @Order(3)
  void aMasterThatDoesNotServeWithASettingGetsItsOldOnes() throws IOException {
    Files.writeString(FILE.resolveSibling("wrong.yaml"), "kind: NoPolicy\n");
    Result failed = applyWith("audit.yaml", "wrong.yaml");
    assertThat(failed.exit()).as(failed.toString()).isEqualTo(1);
    assertThat(failed.err())
        .contains("audit-policy-file", "it was rolled back to the old ones and is healthy again");
    for (String master : SharedCluster.MASTERS) {
      assertThat(CLUSTER.kubectlOn(master, "--server https://127.0.0.1:6443 get --raw /readyz"))
          .startsWith("ok");
      assertThat(CLUSTER.on(master, "cat /etc/mainstay/apiserver/*")).doesNotContain("NoPolicy");
    }
  }

  @Test
  @Order(4)
  void settingsThatLeaveTheFileLeaveTheNodes() throws IOException {
    Files.writeString(
        FILE,
        without("kubelet|kubeProxy|containerd", Files.readString(FILE))
            .replaceFirst("(?m)^  w1: \\{address: ([^,]*),.*$", "  w1: $1"));
    CLUSTER.applyTwice();
    everyNodeTakes(110);
    assertThat(CLUSTER.kubectl("get node w1.shared.internal -o yaml"))
        .doesNotContain("zone: a", "PreferNoSchedule");
    assertThat(CLUSTER.on("m2", "cat /etc/kubernetes/manifests/*.yaml"))
        .contains("audit-policy-file")
        .doesNotContain("no-such-flag");
  }

  @Test
  @Order(5)
  void whatSomebodyChangedByHandIsShown() {
    String manifest = "/etc/kubernetes/manifests/kube-scheduler.yaml";
    CLUSTER.on(
        "m3",
        "cp -p "
            + manifest
            + " /root/kept; sed -i 's/^    - --leader-elect=.*/&\\n    - --v=2/' "
            + manifest);
    assertThat(CLUSTER.mainstay("status").out())
        .contains(manifest + " was edited manually: added \"--v=2\"");
    Result plan = CLUSTER.mainstay("plan");
    assertThat(plan.out()).contains("nodes have manual changes");
    assertThat(plan.err()).contains(manifest + " was edited manually");
    CLUSTER.on("m3", "mv /root/kept " + manifest);
    CLUSTER.isHealthy(Duration.ofMinutes(1));
    assertThat(CLUSTER.mainstay("status").out()).doesNotContain("manual");
  }

  @Test
  @Order(6)
  void etcdIsDefragmentedOneMemberAfterTheOther() {
    CLUSTER.lead("m2");
    Result defrag = CLUSTER.mainstay("etcd", "defrag", "--yes", "-o", "json");
    assertThat(defrag.exit()).as(defrag.toString()).isZero();
    assertThat(defrag.out()).contains("etcd/defragment/m2");
    CLUSTER.isHealthy();
  }
}
