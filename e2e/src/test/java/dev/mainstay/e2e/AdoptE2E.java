package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.playground.IpFamilies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
 * One master without a controlPlaneEndpoint is adopted, grows to three, and is then an ordinary
 * cluster.
 */
// Joining masters needs the CPUs that the parallel checks use at the start of a run.
@Order(SharedCluster.ORDER + 10)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class AdoptE2E {
  private static final Cluster CLUSTER = new Cluster("adopted", Program.here());
  private static final PlainCluster PLAIN = new PlainCluster(CLUSTER, "adopted");
  private static final String FILES =
      "find /etc /opt /usr/local /var/lib/mainstay -type f -printf '%p %s %T@\\n' 2> /dev/null |"
          + " sort";

  @BeforeAll
  static void createCluster() {
    PLAIN.startHosts(IpFamilies.IPV4);
    PLAIN.create(
        Map.of(
            "CLUSTER",
            "apiServer: {certSANs: [k8s.example.com], extraArgs: [{name: event-ttl, value: 2h}]}\n"
                + "scheduler: {extraEnvs: [{name: GOGC, value: '77'}], extraVolumes: [{name:"
                + " release, hostPath: /etc/debian_version, mountPath: /release}]}",
            "KUBELET",
            "maxPods: 77"),
        "m1",
        "w1");
    CLUSTER.kubectl("label node w1 team=blue");
    CLUSTER.on("m1", "mkdir -p /root/.kube; cp /etc/kubernetes/admin.conf /root/.kube/config");
  }

  @AfterAll
  static void removeHosts() {
    CLUSTER.down();
  }

  @Test
  @Order(1)
  void describesTheClusterWithoutChangingIt() throws IOException {
    Result unadopted = CLUSTER.mainstay("apply", "--yes");
    assertThat(unadopted.exit()).as(unadopted.toString()).isEqualTo(5);
    assertThat(unadopted.err()).contains("adopt ADDRESS");
    String before = CLUSTER.on("m1", FILES);

    assertThat(PLAIN.adopt("m1"))
        .contains(
            "1 master and 1 worker",
            "They join first.",
            "endpoint changes from https://" + PLAIN.address("m1"),
            "etcd listens on all addresses",
            "clusterName changes from kubernetes to adopted");

    assertThat(PLAIN.file())
        .content()
        .contains(
            "nodeNames: short",
            "event-ttl: 2h",
            "maxPods: 77",
            "team: blue",
            "k8s.example.com",
            "plugin: none");
    assertThat(CLUSTER.succeeds("check", "-o", "json").out()).contains("adoption-pending");
    assertThat(CLUSTER.mainstay("status").err()).contains("[adoption-pending]");

    Cluster.changedNothing(CLUSTER.mainstay("reset", "--yes", "-o", "json"));

    String described = Files.readString(PLAIN.file());
    CLUSTER.set("kubernetes", "1.36.99");
    assertThat(CLUSTER.mainstay("apply", "--yes").err())
        .contains("differs from the running cluster in kubernetes")
        .doesNotContain("bundle");
    Files.writeString(PLAIN.file(), described);
    assertThat(CLUSTER.on("m1", FILES)).isEqualTo(before);
  }

  @Test
  @Order(2)
  void growsToThreeMastersAlthoughTheFirstRunIsKilled() throws IOException {
    CLUSTER.succeeds("apply", "--yes", "--only", "adopt/backup");
    // etcdctl is installed by now, but a backup would not belong to the adopted cluster
    assertThat(CLUSTER.mainstay("etcd", "backup").err()).contains("[adoption-pending]");

    PLAIN.addMaster("m2");
    PLAIN.addMaster("m3");
    assertThat(CLUSTER.killWhen("adopt/nodes/m1")).isTrue();
    assertThat(CLUSTER.journalOfLastRun()).doesNotContain("adopt/hosts/m1/images");

    String apiServer = CLUSTER.on("m1", "pgrep -x kube-apiserver");
    assertThat(CLUSTER.killWhen("adopt/nodes/w1")).isTrue();
    assertThat(CLUSTER.mainstay("status").out())
        .contains("does not manage these kubeadm nodes: w1");
    CLUSTER.succeeds("apply", "--yes", "--only", "adopt");
    assertThat(CLUSTER.on("m1", "pgrep -x kube-apiserver")).isEqualTo(apiServer);

    CLUSTER.applyTwice();

    // the first master restarted only in the last plan, after the joins
    assertThat(CLUSTER.journalOfLastRun())
        .contains("masters/amend/m1")
        .doesNotContain("masters/join");
    PLAIN.isUndisturbed();
    CLUSTER.on("m1", "cmp /etc/kubernetes/admin.conf /root/.kube/config");
    assertThat(
            CLUSTER.on(
                "m1", "crictl inspecti $(ctr -n k8s.io images ls -q | grep kube-apiserver:)"))
        .contains("\"pinned\": true");
    assertThat(PLAIN.nodesByOldKubeconfig()).containsExactly("m1", "m2", "m3", "w1");
    assertThat(CLUSTER.isHealthy().path("etcd").path("canLose").asInt()).isEqualTo(1);
    hasTheOwnersSettings();
    assertThat(
            CLUSTER.on(
                "m1",
                "cd /var/lib/mainstay/backup; ls etcd-before-adoption-*/before.db; cat"
                    + " before-adoption/etc/kubernetes/admin.conf | grep server:"))
        .contains("before.db", PLAIN.address("m1") + ":6443");
  }

  @Test
  @Order(3)
  void restoresTheSnapshotFromBeforeTheAdoption() {
    String name =
        CLUSTER
            .on(
                "m1",
                "cd /var/lib/mainstay/backup; ls etcd-before-adoption-*/before.db | head -n 1")
            .strip();
    CLUSTER.kubectl("create configmap later");
    CLUSTER.succeeds("etcd", "restore", name, "--yes");
    CLUSTER.applyTwice();
    assertThat(CLUSTER.kubectl("get configmaps")).doesNotContain("later");
    for (String map : List.of("kube-proxy", "kubeadm-config")) {
      assertThat(CLUSTER.kubectl("-n kube-system get configmap -o yaml " + map))
          .contains("api.adopted.internal:7443");
    }
  }

  private static void hasTheOwnersSettings() {
    for (String master : SharedCluster.MASTERS) {
      assertThat(CLUSTER.on(master, "pgrep -ax kube-apiserver")).contains("--event-ttl=2h");
      CLUSTER.on(
          master,
          "cd /proc/$(pgrep -x kube-scheduler) && grep -qz ^GOGC=77 environ && test -f"
              + " root/release");
      assertThat(
              CLUSTER.on(
                  master,
                  "openssl s_client -connect 127.0.0.1:6443 < /dev/null | openssl x509 -noout -ext"
                      + " subjectAltName"))
          .contains("k8s.example.com");
    }
    assertThat(CLUSTER.kubectl("get nodes -o jsonpath='{.items[*].status.capacity.pods}'"))
        .isEqualTo("77 77 77 77");
  }

  @Test
  @Tag("long")
  @Order(4)
  void movesToNewAddresses() {
    PLAIN.moveAllHosts();
    CLUSTER.applyTwice();
    try (EchoPods pods = new EchoPods(CLUSTER::kubectl)) {
      pods.reachEachOther(4);
    }
  }

  @Test
  @Tag("long")
  @Order(5)
  void renewsCertificatesAndRestoresABackup(@TempDir Path directory) {
    String served =
        "openssl s_client -connect 127.0.0.1:6443 < /dev/null | openssl x509 -noout -serial";
    String before = CLUSTER.on("m1", served);
    CLUSTER.succeeds("certs", "renew", "--all", "--yes");
    assertThat(CLUSTER.on("m1", served)).isNotEqualTo(before);

    PLAIN.restoresABackup(directory);
  }

  @Test
  @Tag("long")
  @Order(6)
  void upgrades() throws IOException {
    PLAIN.upgradesAllFourNodes();
    hasTheOwnersSettings();
  }

  @Test
  @Tag("long")
  @Order(7)
  void replacesItsLostFirstMaster() throws IOException {
    String before = PLAIN.address("m1");
    CLUSTER.anotherMachine("m1");
    PLAIN.edit("m1: " + before, "m1: " + PLAIN.address("m1"));
    CLUSTER.succeeds("apply", "--yes", "--replace", "m1", "--accept-new-host-keys");
    CLUSTER.applyChangesNothing();
    hasTheOwnersSettings();
  }

  @Test
  @Order(8)
  void encryptsItsOwnFlannelOnRequest() throws IOException {
    ChattyPods pods = new ChattyPods(CLUSTER::kubectl);
    pods.assertMarkerOnBridge(CLUSTER, 4, true);
    PLAIN.edit("  plugin: none\n", "  plugin: none\n  encrypt: true\n");

    pods.noticeNothingOf(CLUSTER::applyTwice);

    pods.assertMarkerOnBridge(CLUSTER, 4, false);
    CLUSTER.kubectl("delete daemonset,service chat");
  }

  @Test
  @Order(9)
  void keepsRunningAfterItIsReleased() throws IOException {
    String processes = "pgrep -x 'kubelet|containerd|etcd|kube-apiserver'";
    String before = CLUSTER.on("m1", processes);

    CLUSTER.succeeds("release", "--yes");

    assertThat(CLUSTER.on("m1", "systemctl list-timers --all")).doesNotContain("mainstay");
    assertThat(CLUSTER.kubectl("-n kube-system get configmaps")).doesNotContain("mainstay");
    assertThat(
            CLUSTER.on("w1", "kubectl --kubeconfig /etc/kubernetes/kubelet.conf get --raw /readyz"))
        .isEqualTo("ok");
    Cluster.changedNothing(CLUSTER.mainstay("release", "--yes", "-o", "json"));
    assertThat(CLUSTER.mainstay("reset", "--yes").exit()).isEqualTo(6);
    assertThat(CLUSTER.mainstay("etcd", "restore", "latest", "--yes").err())
        .contains("[adoption-pending]");

    String adopting = Files.readString(PLAIN.file());
    CLUSTER.set("adopt", "");
    for (String command :
        List.of(
            "status",
            "apply",
            "certs renew --all",
            "certs rotate-ca",
            "secrets rotate-key",
            "etcd recover",
            "etcd undo",
            "etcd backup",
            "etcd defrag")) {
      assertThat(CLUSTER.mainstay((command + " --yes").split(" ", -1)).err())
          .as(command)
          .contains("[cluster-released]");
    }
    assertThat(CLUSTER.on("m1", processes)).isEqualTo(before);
    Files.writeString(PLAIN.file(), adopting);
  }

  @Test
  @Tag("long")
  @Order(10)
  void isAdoptedAgainWithItsEarlierFile() throws IOException {
    // The certificates still contain the addresses from before the move.
    String refusal = CLUSTER.mainstay("apply", "--yes").err();
    assertThat(refusal).contains("certSANs (missing: 10.");
    String missing = refusal.replaceFirst("(?s).*\\(missing: (.*?)\\).*", "$1");
    PLAIN.edit("- k8s.example.com", "  [k8s.example.com, " + missing + "]");

    CLUSTER.applyTwice();
    CLUSTER.isHealthy();
    assertThat(CLUSTER.on("m1", "systemctl list-timers")).contains("mainstay-etcd-backup");
    hasTheOwnersSettings();
  }
}
