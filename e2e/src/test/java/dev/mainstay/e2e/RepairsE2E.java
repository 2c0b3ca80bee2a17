package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.model.NodeName;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

/**
 * What people break, mostly from public reports. The status must name the cause, and its advice
 * must leave a cluster that is healthy and needs no further step.
 */
@ExtendWith(SharedCluster.class)
@Order(SharedCluster.ORDER + 20)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RepairsE2E {
  private static final Cluster CLUSTER = SharedCluster.CLUSTER;
  private static final String M3 = "m3." + SharedCluster.DOMAIN;
  private static final String STOP = "crictl ps -q --name '^%s$' | xargs crictl stop -t 1";

  @AfterEach
  void needsNothingMore() {
    CLUSTER.isHealthy(Duration.ofSeconds(60));
    CLUSTER.applyChangesNothing();
  }

  /**
   * Waits until the only errors without a cause have {@code code}, and returns the first one's
   * advice.
   */
  private static String awaitCause(String code, String... phrases) {
    List<JsonNode> roots = new ArrayList<>();
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() -> {
          roots.clear();
          CLUSTER
              .status()
              .path("problems")
              .valueStream()
              .filter(problem ->
                  !problem.has("causedBy") && problem.path("severity").asString().equals("error"))
              .forEach(roots::add);
          assertThat(roots)
              .isNotEmpty()
              .allMatch(problem -> problem.path("code").asString().equals(code));
          assertThat(roots.toString()).contains(phrases);
        });
    return roots.getFirst().path("advice").asString();
  }

  /** Runs the first of Mainstay's commands in {@code advice}. */
  private static Result follow(String advice) {
    Matcher command = Pattern.compile("`mainstay ([^`]*)`").matcher(advice);
    assertThat(command.find()).as(advice).isTrue();
    return CLUSTER.succeeds((command.group(1) + " --yes").split(" ", -1));
  }

  private static String processes(String master) {
    return CLUSTER.on(master, "pgrep -x 'etcd|kube-apiserver'");
  }

  /** kubernetes/kubeadm#2067. */
  @Test
  @Order(1)
  void deletedSettings() {
    String query =
        "-n kube-system get configmap kubeadm-config kubelet-config -o 'jsonpath={.items[*].data}'";
    String before = CLUSTER.kubectl(query);
    CLUSTER.kubectl("-n kube-system delete configmap kubeadm-config kubelet-config");
    follow(awaitCause("object-damaged", "kubeadm-config", "kubelet-config"));
    assertThat(CLUSTER.kubectl(query)).isEqualTo(before);
    CLUSTER.on("w1", "kubeadm upgrade node --dry-run --ignore-preflight-errors SystemVerification");
  }

  /** rancher/rancher#27901. */
  @Test
  @Order(2)
  void aDnsServiceWithAnotherAddress() {
    CLUSTER.on(
        "m1",
        """
        export KUBECONFIG=/etc/kubernetes/admin.conf
        kubectl -n kube-system get service kube-dns -o yaml | sed 's/10.96.0.10$/10.96.0.77/' > /run/service.yaml
        kubectl replace --force -f /run/service.yaml
        kubectl -n kube-system create service clusterip squatter --clusterip 10.96.0.10 --tcp 80
        """);
    String advice = awaitCause("object-damaged", "10.96.0.77", "10.96.0.10");
    assertThat(CLUSTER.mainstay("apply", "--yes").toString())
        .contains("object-not-restored", "kube-system/squatter");
    CLUSTER.kubectl("-n kube-system delete service squatter");
    assertThat(CLUSTER.kubectl("-n kube-system get service kube-dns")).contains("10.96.0.77");
    follow(advice);
  }

  /** kubernetes/kubeadm#3308. */
  @Test
  @Order(3)
  void aDeletedBindingOfTheAdministrators() {
    CLUSTER.kubectl("delete clusterrolebinding kubeadm:cluster-admins --wait=false");
    String advice = awaitCause("admin-access-lost", "kubeadm:cluster-admins");
    assertThat(CLUSTER.mainstay("apply", "--yes").toString()).contains("[loss-not-accepted]");
    follow(advice);
    assertThat(CLUSTER.on("m1", "ls /run/mainstay")).doesNotContain("requests");
  }

  /** flannel-io/flannel#2063. */
  @Test
  @Order(4)
  void aDeletedPodNetwork() {
    CLUSTER.kubectl("delete namespace kube-flannel --wait=false");
    awaitCause("object-damaged", "Namespace kube-flannel");
    CLUSTER.kubectl("wait --for delete namespace/kube-flannel --timeout 90s");
    CLUSTER.playground.stop(new NodeName("w1"));
    CLUSTER.playground.start(new NodeName("w1"));
    follow(awaitCause("object-damaged", "DaemonSet kube-flannel/kube-flannel-ds"));
    CLUSTER.succeeds("verify");
  }

  /** cloudnativelabs/kube-router#496. */
  @Test
  @Order(5)
  void aMasterThatRegisteredAgain() {
    CLUSTER.kubectl(
        "taint node m2." + SharedCluster.DOMAIN + " node-role.kubernetes.io/control-plane-");
    CLUSTER.kubectl("delete node " + M3);
    CLUSTER.on("m3", "systemctl restart kubelet");
    follow(awaitCause("node-registered-again", "has lost the label", "pod range"));
    assertThat(
            CLUSTER.kubectl(
                "get nodes -l node-role.kubernetes.io/control-plane -o 'jsonpath={range"
                    + " .items[*]}{.spec.taints[*].effect},{end}'"))
        .isEqualTo("NoSchedule,,NoSchedule,");
  }

  /** kubernetes/kubernetes#110035. */
  @Test
  @Order(6)
  void anotherServiceAccountKey() {
    String others = processes("m1") + processes("m2");
    CLUSTER.on(
        "m3",
        "cd /etc/kubernetes/pki; PATH+=:/usr/local/lib/mainstay/tools/bin; openssl ecparam -genkey"
            + " -name prime256v1 -noout -out sa.key; openssl pkey -in sa.key -pubout -out sa.pub; "
            + STOP.formatted("kube-(apiserver|controller-manager)"));
    String token = CLUSTER.kubectl("create token default").strip();
    follow(awaitCause("certificate-file-damaged", "sa.key is different"));
    assertThat(
            CLUSTER.on(
                "m3",
                "kubectl --server https://127.0.0.1:6443 --certificate-authority"
                    + " /etc/kubernetes/pki/ca.crt --token "
                    + token
                    + " auth whoami"))
        .contains("system:serviceaccount:default:default");
    assertThat(processes("m1") + processes("m2")).isEqualTo(others);
  }

  /** kubernetes/website#8074. */
  @Test
  @Order(7)
  void aDeletedPkiDirectory() throws IOException {
    // The key that encrypts Secrets is in that directory too.

    CLUSTER.kubectl("create secret generic before-the-loss --from-literal key=value");
    CLUSTER.on("m3", "rm -r /etc/kubernetes/pki");
    follow(awaitCause("certificate-file-damaged", "other files are missing"));
    assertThat(CLUSTER.kubectlOn("m3", "get secret before-the-loss")).contains("Opaque");
  }

  /** kubernetes-sigs/kubespray#12437. */
  @Test
  @Order(8)
  void aMasterThatWasReset() {
    CLUSTER.on("m1", "kubeadm reset --force");
    follow(awaitCause("node-was-reset", "m1"));
    assertThat(CLUSTER.status().at("/etcd/healthy").asInt()).isEqualTo(3);
  }

  @Test
  @Order(9)
  void aManifestThatWasMovedAway() {
    CLUSTER.on("m3", "mv /etc/kubernetes/manifests/kube-scheduler.yaml /root");
    follow(awaitCause("node-file-lost", "kube-scheduler.yaml"));
    CLUSTER.on("m3", "cmp /etc/kubernetes/manifests/kube-scheduler.yaml /root/kube-scheduler.yaml");
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> CLUSTER.tryOn("m3", "pgrep -x kube-scheduler").exit() == 0);
  }

  @Test
  @Order(10)
  void aKubeletThatStartsWithoutEtcd() {
    String healthy = processes("m3");
    CLUSTER.on("m3", "systemctl restart kubelet");
    assertThat(processes("m3")).isEqualTo(healthy);
    CLUSTER.on(
        "m3", "systemctl stop kubelet; " + STOP.formatted("etcd") + "; systemctl start kubelet");
    // Without help, the kubelet starts etcd after two minutes.
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> CLUSTER.tryOn("m3", Cluster.etcdctl("endpoint health")).exit() == 0);
  }

  @Test
  @Order(11)
  void aCoreDnsThatTheUserScaledDown() {
    CLUSTER.kubectl("-n kube-system scale deployment coredns --replicas 0");
    awaitCause("dns-scaled-to-zero", "0 replicas");
    Result apply = CLUSTER.mainstay("apply", "--yes");
    assertThat(apply.exit()).as(apply.toString()).isEqualTo(1);
    assertThat(apply.out() + apply.err())
        .contains("scale deployment coredns --replicas 2")
        .doesNotContain("matches");
    CLUSTER.kubectl("-n kube-system scale deployment coredns --replicas 2");
    CLUSTER.succeeds("apply", "--yes");
  }

  @Test
  @Order(11)
  void aKubeProxyThatTheUserScheduledNowhere() {
    CLUSTER.kubectl(
        "-n kube-system patch daemonset kube-proxy -p 'spec: {template: {spec: {nodeSelector:"
            + " {disk: none}}}}'");
    String advice = awaitCause("system-pod-failing", "matches no node");
    assertThat(CLUSTER.mainstay("apply", "--yes").exit()).isEqualTo(1);
    CLUSTER.kubectl(advice.replaceFirst(".*`kubectl (.*)`.*", "$1"));
  }

  /** etcd-io/etcd#13509. */
  @Test
  @Order(12)
  void anEarlierCopyOfEtcdsData() {
    CLUSTER.on(
        "m3", "pkill -STOP -x etcd; cp -a /var/lib/etcd/member /root/member; pkill -CONT -x etcd");
    CLUSTER.kubectl("create configmap after-the-copy");
    CLUSTER.kubectlOn("m3", "get configmap after-the-copy");
    CLUSTER.lead("m1");
    CLUSTER.on(
        "m3",
        "systemctl stop kubelet; %s; rm -r /var/lib/etcd/member; mv /root/member /var/lib/etcd; systemctl start kubelet"
            .formatted(STOP.formatted("etcd")));
    String advice = awaitCause("etcd-data-lost", "m3");
    assertThat(CLUSTER.mainstay("plan").toString())
        .contains("etcd-data-lost", "apply --replace m3");
    follow(advice);
  }

  @Test
  @Order(13)
  void twoMastersThatLostEtcdsData() {
    List<String> damaged = List.of("m1", "m3");
    // An empty member can sometimes catch up by itself, so these stay stopped until the recovery.
    for (String master : damaged) {
      CLUSTER.on(
          master,
          "systemctl stop kubelet; %s; rm -r /var/lib/etcd/member"
              .formatted(STOP.formatted("etcd")));
    }
    Result recovery = CLUSTER.succeeds("etcd", "recover", "--yes");
    damaged.forEach(master -> CLUSTER.on(master, "systemctl start kubelet"));
    assertThat(recovery.out() + recovery.err())
        .contains("to join the other masters again")
        .doesNotContain("host keys");
    CLUSTER.succeeds("apply", "--yes");
  }
}
