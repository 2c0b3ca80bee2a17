package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.NodeName;
import java.time.Duration;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The kubelet defaults of a new cluster: graceful node shutdown and reserved memory. */
@ExtendWith(SharedCluster.class)
@Order(SharedCluster.ORDER + 4)
final class ShutdownE2E {
  private static final Cluster CLUSTER = SharedCluster.CLUSTER;

  /** One pod on m2 and one on the node that reboots. Each keeps serving during its preStop hook. */
  private static String application(String host) {
    return """
    apply -f - <<'EOF'
    apiVersion: apps/v1
    kind: DaemonSet
    metadata: {name: graceful}
    spec:
      selector: {matchLabels: {app: graceful}}
      template:
        metadata: {labels: {app: graceful}}
        spec:
          terminationGracePeriodSeconds: 10
          tolerations: [{key: node-role.kubernetes.io/control-plane}]
          affinity:
            nodeAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [m2.shared.internal, %s.shared.internal]}]}]
          containers:
          - name: web
            image: %s
            command: %s
            readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 2, timeoutSeconds: 5}
            lifecycle: {preStop: {sleep: {seconds: 8}}}
    ---
    apiVersion: v1
    kind: Service
    metadata: {name: graceful}
    spec:
      type: NodePort
      selector: {app: graceful}
      ports: [{port: 8080}]
    EOF
    """
        .formatted(host, DefaultBundle.FLANNEL_IMAGE, DefaultBundle.WEB_SERVER);
  }

  @Test
  void podsCannotUseTheReservedMemory() {
    String reserved =
        CLUSTER.on(
            "m1",
            """
            limit=$(cat /sys/fs/cgroup/kubepods.slice/memory.max || cat /sys/fs/cgroup/memory/kubepods.slice/memory.limit_in_bytes)
            echo $(($(awk '/^MemTotal/ {print $2}' /proc/meminfo) / 1024 - limit / 1048576))
            """);
    assertThat(reserved.strip()).isEqualTo("384");
  }

  @Test
  void aRebootOfAWorkerLosesNoRequest() throws Exception {
    rebootUnderLoad("w1");
  }

  @Test
  @Tag("long")
  void aRebootOfAMasterLosesNoRequest() throws Exception {
    rebootUnderLoad("m3");
  }

  /** Before systemd 251, "reboot" bypasses logind in the same way. */
  @Test
  void aRebootThatBypassesLogindWaitsForTheApi() {
    String node = "w1." + SharedCluster.DOMAIN;
    String bootId = CLUSTER.on("w1", "cat /proc/sys/kernel/random/boot_id").strip();
    CLUSTER.on(
        "w1",
        """
        nft -f - <<'EOF'
        table inet outage {
          set ports { type inet_service; flags timeout; elements = { 7443 timeout 8s } }
          chain output { type filter hook output priority 0; tcp dport @ports reject with tcp reset; }
        }
        EOF
        systemctl start --no-block reboot.target
        """);
    CLUSTER.kubectl(
        "wait --timeout 1m --for 'jsonpath={.metadata.annotations.failover\\.mainstay\\.dev/shutdown}=%s' node/%s"
            .formatted(bootId, node));
    await()
        .atMost(Duration.ofMinutes(4))
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() -> assertThat(shutdownMark(node)).isEmpty());
    CLUSTER.isHealthy(Duration.ofMinutes(3));
  }

  private static void rebootUnderLoad(String host) throws Exception {
    CLUSTER.kubectl(application(host));
    try {
      CLUSTER.kubectl("rollout status daemonset/graceful --timeout 2m");
      String address =
          CLUSTER.playground.host(new NodeName("m1")).address().value()
              + ":"
              + CLUSTER.kubectl("get service graceful -o jsonpath='{.spec.ports[0].nodePort}'");
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertThat(WebApp.get(address, "/")).isEqualTo("hello"));
      awaitInhibitor(host);
      String node = host + "." + SharedCluster.DOMAIN;
      String bootId = "get node " + node + " -o jsonpath='{.status.nodeInfo.bootID}'";
      String before = CLUSTER.kubectl(bootId);

      Visitor visitor = new Visitor(address, "hello");
      Visitor.Tally tally;
      try {
        CLUSTER.on(host, "reboot");
        await()
            .atMost(Duration.ofMinutes(1))
            .untilAsserted(() -> assertThat(shutdownMark(node)).isEqualTo(before));
        await()
            .atMost(Duration.ofMinutes(4))
            .pollInterval(Duration.ofSeconds(2))
            .untilAsserted(() -> assertThat(CLUSTER.kubectl(bootId)).isNotEqualTo(before));
      } finally {
        tally = visitor.stop(host + " reboots");
      }

      awaitInhibitor(host);
      CLUSTER.kubectl("wait --for condition=Ready --timeout 3m node/" + node);
      CLUSTER.isHealthy(Duration.ofMinutes(3));
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertThat(shutdownMark(node)).isEmpty());
      assertThat(tally.failures())
          .as(CLUSTER.on(host, "journalctl -u mainstay-shutdown -n 20"))
          .isEmpty();
    } finally {
      CLUSTER.kubectl("delete daemonset/graceful service/graceful --cascade=foreground");
    }
  }

  private static String shutdownMark(String node) {
    return CLUSTER.kubectl(
        "get node "
            + node
            + " -o jsonpath='{.metadata.annotations.failover\\.mainstay\\.dev/shutdown}'");
  }

  private static void awaitInhibitor(String host) {
    await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() ->
            assertThat(CLUSTER.on(host, "systemd-inhibit --list")).contains("kubelet", "mainstay"));
  }
}
