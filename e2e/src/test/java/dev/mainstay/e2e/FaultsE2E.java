package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Faults of ordinary servers, one after the other, on a cluster of one master and one worker. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class FaultsE2E {
  private static final Cluster CLUSTER = new Cluster("faults");
  private static final String MANIFESTS = "/etc/kubernetes/manifests/";
  private static final Duration RECOVERY = Duration.ofMinutes(3);

  /** A webhook for new pods whose Service does not exist. {@code %s} is Validating or Mutating. */
  static final String WEBHOOK =
      """
      create -f - << EOF
      apiVersion: admissionregistration.k8s.io/v1
      kind: %sWebhookConfiguration
      metadata: {name: guard}
      webhooks:
      - name: guard.example.com
        admissionReviewVersions: [v1]
        sideEffects: None
        failurePolicy: Fail
        clientConfig: {service: {namespace: default, name: missing}}
        rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
      EOF\
      """;

  @BeforeAll
  static void createHosts() {
    CLUSTER.down();
    CLUSTER.playground.up(
        PlaygroundSpec.DEFAULT.withMasters(1).withWorkers(1), PlaygroundProgress.SILENT);
  }

  @AfterAll
  static void removeHosts() {
    CLUSTER.down();
  }

  @AfterEach
  void theClusterIsHealthyAgain() {
    CLUSTER.isHealthy(RECOVERY);
  }

  /** All output of a command that must exit with {@code exit}. */
  private static String output(int exit, String... arguments) {
    Result result = CLUSTER.mainstay(arguments);
    assertThat(result.exit()).as(result.toString()).isEqualTo(exit);
    return result.out() + result.err();
  }

  private static void dropOnWorker(String match) {
    CLUSTER.on(
        "w1",
        "nft 'add table inet fault; flush table inet fault; add chain inet fault in { type filter hook input priority -10; }; add rule inet fault in %s drop'"
            .formatted(match));
  }

  @Test
  @Order(1)
  void aClusterIsCreatedOnAPathThatDropsLargePackets() throws IOException {
    dropOnWorker(
        "ip saddr " + CLUSTER.playground.hosts().getFirst().address() + " meta length > 1400");
    assertThat(output(5, "check"))
        .contains("the largest packet that gets through is 1400 bytes", "network: {mtu: 1400}");
    CLUSTER.set("network", "{mtu: 1400}");
    output(0, "check");
    CLUSTER.applyTwice();
    assertThat(CLUSTER.on("w1", "cat /sys/class/net/flannel.1/mtu")).isEqualTo("1290\n");
  }

  @Test
  @Order(2)
  void theMtuOfARunningClusterIsLoweredAndRaised() throws IOException {
    dropOnWorker("udp dport 7447 meta length > 1300");
    // WireGuard pads its packets to a multiple of 16 bytes.
    assertThat(output(11, "status")).contains("network: {mtu: 1292}");
    assertThat(output(5, "check")).contains("network: {mtu: 1292}");
    String podMtus =
        "for pod in /run/netns/cni-*; do nsenter --net=$pod ip -o link show eth0; done | grep -o"
            + " 'mtu [0-9]*' | sort -u";
    CLUSTER.set("network", "{mtu: 1300}");
    CLUSTER.applyTwice();
    CLUSTER.isHealthy(RECOVERY);
    assertThat(CLUSTER.on("w1", podMtus)).isEqualTo("mtu 1190\n");
    CLUSTER.on("w1", "nft delete table inet fault");
    CLUSTER.set("network", "");
    CLUSTER.applyTwice();
    await()
        .untilAsserted(() ->
            assertThat(CLUSTER.on("w1", podMtus + "; nft list tables"))
                .startsWith("mtu 1390\n")
                .doesNotContain("mainstay-mtu"));
  }

  @Test
  @Order(3)
  void kubeletsAreProbed() {
    assertThat(CLUSTER.kubectl("get --raw /api/v1/nodes/w1.faults.internal/proxy/healthz"))
        .isEqualTo("ok");
    dropOnWorker("tcp dport 10250");
    assertThat(output(11, "status"))
        .contains("the API server on m1 cannot reach this node's kubelet");
    CLUSTER.on("w1", "nft delete table inet fault");
  }

  @Test
  @Order(4)
  void damagedCertificatesKeysAndKubeconfigsAreReplaced() {
    CLUSTER.on(
        "w1", ": > /var/lib/kubelet/pki/kubelet-client-current.pem; systemctl restart kubelet");
    assertThat(output(11, "status")).contains("kubelet-client-current.pem is empty");
    output(0, "certs", "renew", "--yes");
    CLUSTER.on(
        "w1",
        "rm /etc/kubernetes/pki/ca.crt; truncate -s 500 /etc/kubernetes/kubelet.conf; : >"
            + " /var/lib/kubelet/pki/kubelet-server-current.pem; systemctl restart kubelet");
    CLUSTER.on(
        "m1",
        "cd /etc/kubernetes; rm scheduler.conf pki/sa.pub; : > admin.conf; : > pki/ca.crt; truncate"
            + " -s 100 pki/apiserver.key pki/etcd/peer.crt");
    CLUSTER.applyTwice();
  }

  @Test
  @Order(5)
  void anApplyThatStartsWhileTheApiIsDownLeavesNothingToPlan() throws IOException {
    CLUSTER.set("kubeProxy", "{iptables: {minSyncPeriod: 2s}}");
    CLUSTER.on(
        "m1",
        "systemctl stop kubelet; crictl ps -q --name kube-apiserver | xargs crictl stop -t 0");
    assertThat(output(0, "apply", "--yes"))
        .contains("this plan may be incomplete", "cluster/addons/kube-proxy");
    CLUSTER.applyChangesNothing();
  }

  @Test
  @Order(6)
  void containerdReadsItsDropIns() {
    String file = "/etc/containerd/conf.d/99-extra.toml";
    CLUSTER.on("w1", "mkdir -p /etc/containerd/conf.d; echo '[broken' > " + file);
    assertThat(output(1, "apply", "--yes")).contains("cannot load the drop-in " + file);
    CLUSTER.on("w1", "containerd config default > " + file);
    assertThat(output(1, "apply", "--yes")).contains("SystemdCgroup = false");
    CLUSTER.on(
        "w1",
        """
        cat > %s << EOF
        version = 2
        [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.extra]
        runtime_type = "io.containerd.runc.v2"
        EOF
        """
            .formatted(file));
    CLUSTER.applyTwice();
    assertThat(CLUSTER.on("w1", "crictl info")).contains("\"extra\"", "\"SystemdCgroup\": true");
  }

  @Test
  @Order(7)
  void aDiskThatFillsUpIsReported() {
    // etcd has its own mount of the directory, and keeps running
    CLUSTER.on(
        "m1", "mount -t tmpfs -o size=100m fault /var/lib/etcd; mkdir -p /var/lib/etcd/member/wal");
    try {
      CLUSTER.on("m1", "fallocate -l 85m /var/lib/etcd/first");
      assertThat(output(0, "status")).contains("/var/lib/etcd is nearly full");
      assertThat(output(0, "etcd", "members")).contains("/var/lib/etcd is nearly full");
      CLUSTER.on("m1", "fallocate -l 15m /var/lib/etcd/second");
      assertThat(output(11, "status")).contains("/var/lib/etcd is full");
      assertThat(output(11, "etcd", "members")).contains("/var/lib/etcd is full");
      assertThat(output(5, "check")).contains("/var/lib/etcd is full");
    } finally {
      CLUSTER.on("m1", "umount /var/lib/etcd");
    }
  }

  @Test
  @Order(8)
  void aPlanSaysThatADrainCannotFinish() throws IOException {
    String pause =
        CLUSTER
            .on("m1", "crictl images -o json | grep -o 'registry.k8s.io/pause:[0-9.]*' | head -n 1")
            .strip();
    CLUSTER.kubectl("create deployment single --image " + pause);
    CLUSTER.kubectl("create poddisruptionbudget single --selector app=single --min-available 1");
    CLUSTER.kubectl(
        "wait --for jsonpath={.status.currentHealthy}=1 --timeout 120s poddisruptionbudget/single");
    Path file = CLUSTER.playground.clusterFile();
    String before = Files.readString(file);
    Files.writeString(file, before.replaceFirst("workers:\n.*\n", ""));
    try {
      assertThat(output(10, "plan"))
          .contains(
              "the node cannot be drained: the PodDisruptionBudget default/single allows no"
                  + " eviction");
    } finally {
      Files.writeString(file, before);
      CLUSTER.kubectl("delete poddisruptionbudget,deployment single");
    }
  }

  @Test
  @Order(9)
  void aCorruptEtcdDatabaseIsExplainedAndRestored(@TempDir Path folder) {
    String backup = folder.resolve("backup.db").toString();
    output(0, "etcd", "backup", "--out", backup);
    CLUSTER.on(
        "m1",
        """
        systemctl stop kubelet
        crictl ps -q --name '^(etcd|kube-apiserver)$' | xargs crictl stop -t 1
        db=/var/lib/etcd/member/snap/db
        head -c $(($(stat -c %s $db) - 8192)) /dev/zero | tr '\\0' x | dd of=$db bs=4096 seek=2 conv=notrunc status=none
        systemctl start kubelet
        """);
    await()
        .atMost(RECOVERY)
        .untilAsserted(() ->
            assertThat(output(12, "status"))
                .contains("etcd exits with: ", "mainstay etcd restore"));
    assertThat(output(6, "apply", "--yes")).contains("is corrupt");
    output(0, "etcd", "restore", backup, "--yes");
  }

  @Test
  @Order(10)
  void aCopyOfAManifestIsNamedAndStopsAChangeOfItsFlags() throws IOException {
    CLUSTER.on("m1", "cd " + MANIFESTS + "; cp kube-scheduler.yaml kube-scheduler.yaml.bak");
    assertThat(output(0, "status")).contains("kube-scheduler.yaml.bak defines the same static pod");
    CLUSTER.set("scheduler", "{v: 2}");
    assertThat(output(6, "apply", "--yes")).contains("kube-scheduler.yaml.bak");
    CLUSTER.on("m1", "rm " + MANIFESTS + "kube-scheduler.yaml.bak");
    CLUSTER.applyTwice();
    assertThat(CLUSTER.on("m1", "pgrep -ax kube-scheduler")).contains("--v=2");
  }

  @Test
  @Order(11)
  void anUpgradeNamesWhatIsInItsWayAndRecoversItsImages() throws IOException {
    DefaultBundle.of(UpgradeE2E.NEXT);
    CLUSTER.set("kubernetes", UpgradeE2E.NEXT);
    CLUSTER.kubectl(
        "-n kube-system get configmap kube-proxy -o yaml | sed 's/strictARP: false/strictARP:"
            + " true/' | kubectl --kubeconfig /etc/kubernetes/admin.conf replace -f -");
    CLUSTER.kubectl("-n kube-system set resources deployment coredns --limits=memory=512Mi");
    CLUSTER.kubectl("-n kube-system rollout status deployment coredns");
    assertThat(output(10, "plan"))
        .contains(
            "will be lost: ipvs.strictARP: true\n",
            "will be lost: spec.template.spec.containers[coredns].resources.limits.memory:"
                + " 512Mi\n");
    CLUSTER.kubectl(WEBHOOK.formatted("Mutating"));
    assertThat(output(6, "apply", "--yes")).contains("guard.example.com", "Nothing was changed");
    CLUSTER.kubectl("delete mutatingwebhookconfiguration guard");
    // what the kubelet does under disk pressure to images that are not pinned
    CLUSTER.on(
        "m1",
        """
        systemctl stop kubelet
        crictl pods -q --label component=kube-apiserver | xargs crictl rmp -f
        crictl rmi registry.k8s.io/kube-apiserver:v@VERSION@
        systemctl start kubelet
        """
            .replace("@VERSION@", DefaultBundle.VERSION));
    assertThat(output(10, "plan"))
        .contains("import registry.k8s.io/kube-apiserver:v" + DefaultBundle.VERSION);
    CLUSTER.applyTwice();
    assertThat(
            CLUSTER.on(
                "m1", "ctr -n k8s.io images ls -q 'labels.\"io.cri-containerd.pinned\"==pinned'"))
        .contains("kube-apiserver:v" + UpgradeE2E.NEXT)
        .doesNotContain("kube-apiserver:v" + DefaultBundle.VERSION);
  }
}
