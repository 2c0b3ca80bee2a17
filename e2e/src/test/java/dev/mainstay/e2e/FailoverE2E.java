package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.NodeName;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/** What happens to pods when a node fails. No command of Mainstay runs during the failures. */
@Order(SharedCluster.ORDER + 5)
@ExtendWith(SharedCluster.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class FailoverE2E {
  private static final Cluster CLUSTER = SharedCluster.CLUSTER;
  private static final NodeName WORKER = new NodeName("w1");
  private static final String OUT_OF_SERVICE = "node.kubernetes.io/out-of-service";

  /** A workload with a Service. Its pods prefer one node, but can run on any. */
  private static String workload(String kind, String name, String node) {
    return """
    apply -f - <<'EOF'
    apiVersion: apps/v1
    kind: %1$s
    metadata: {name: %2$s, labels: {test: failover}}
    spec:
      selector: {matchLabels: {app: %2$s}}
      template:
        metadata: {labels: {app: %2$s}}
        spec:
          terminationGracePeriodSeconds: 1
          tolerations: [{key: node-role.kubernetes.io/control-plane}]
          affinity:
            nodeAffinity:
              preferredDuringSchedulingIgnoredDuringExecution:
              - {weight: 100, preference: {matchFields: [{key: metadata.name, operator: In, values: [%3$s]}]}}
          containers: [{name: web, image: "%4$s", command: %5$s}]
    ---
    apiVersion: v1
    kind: Service
    metadata: {name: %2$s, labels: {test: failover}}
    spec: {selector: {app: %2$s}, ports: [{port: 8080}]}
    EOF\
    """
        .formatted(kind, name, full(node), DefaultBundle.FLANNEL_IMAGE, DefaultBundle.WEB_SERVER);
  }

  private static String full(String node) {
    return node + "." + SharedCluster.DOMAIN;
  }

  private static void deploy(String kind, String name, String node) {
    CLUSTER.kubectl(workload(kind, name, node));
    CLUSTER.kubectl("rollout status %s/%s --timeout 2m".formatted(kind, name));
    eventually(() -> assertThat(endpoints("m1", name)).contains(full(node)));
  }

  @AfterEach
  void cleanUp() {
    CLUSTER.kubectl("delete deployments,statefulsets,daemonsets,services -l test=failover");
    CLUSTER.isHealthy(Duration.ofMinutes(3));
    CLUSTER.kubectl("-n kube-node-lease annotate leases --all failover.mainstay.dev/returns-");
  }

  private static void eventually(ThrowingRunnable assertion) {
    await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(assertion);
  }

  /** The nodes of a Service's ready endpoints. */
  private static String endpoints(String master, String service) {
    return CLUSTER.kubectlOn(
        master,
        "get endpointslices -l kubernetes.io/service-name="
            + service
            + " -o 'jsonpath={.items[*].endpoints[?(@.conditions.ready==true)].nodeName}'");
  }

  private static String lease(String node) {
    return CLUSTER.kubectl("-n kube-node-lease get lease " + full(node) + " -o yaml");
  }

  private static String taints(String node) {
    return CLUSTER.kubectl("get node " + full(node) + " -o 'jsonpath={.spec.taints[*].key}'");
  }

  private static String events(String reason) {
    return CLUSTER.kubectl("get events --field-selector reason=" + reason + " -o name");
  }

  private static String problems() {
    return CLUSTER.status().path("problems").toString();
  }

  @Test
  @Order(1)
  void aBrokenLinkAndABlockedPortAreNoVerdict() {
    String before = events("NodeDeclaredDead");
    String rules =
        "iptables -w @ INPUT -p tcp --dport 10250 -j DROP; iptables -w @ OUTPUT -d "
            + full("m2")
            + " -j DROP";
    CLUSTER.on("w1", rules.replace("@", "-I"));
    try {
      eventually(() -> assertThat(lease("w1")).contains("vote.failover.mainstay.dev/m2"));
      String voted = lease("w1");
      eventually(() -> assertThat(lease("w1")).as("renewed").isNotEqualTo(voted));
      assertThat(events("NodeDeclaredDead")).isEqualTo(before);
    } finally {
      CLUSTER.on("w1", rules.replace("@", "-D"));
    }
  }

  @Test
  @Order(2)
  void podsAndServicesLeaveTheMasterThatLedEverything() {
    String dead =
        CLUSTER
            .kubectl(
                "-n kube-system get lease kube-controller-manager -o"
                    + " 'jsonpath={.spec.holderIdentity}'")
            .substring(0, 2);
    String other = dead.equals("m1") ? "m2" : "m1";
    CLUSTER.lead(dead);
    deploy("DaemonSet", "web", dead);
    deploy("StatefulSet", "single", dead);
    String containers = CLUSTER.on(dead, "crictl ps -q --name web");
    List<String> clients = List.of("w1", other);
    clients.forEach(FailoverE2E::openIdleConnections);
    CLUSTER.playground.cut(new NodeName(dead));
    try {
      for (String client : clients) {
        eventually(() -> assertThat(CLUSTER.on(client, "cat /run/e2e-idle")).contains("abort"));
        CLUSTER.on(
            client,
            inPod(
                "for try in {1..20}; do timeout 0.9 bash -c \": > /dev/tcp/10.96.0.1/443\" || exit;"
                    + " done"));
      }
      eventually(() ->
          assertThat(endpoints(other, "web")).contains(full("w1")).doesNotContain(full(dead)));
      assertThat(endpoints(other, "single"))
          .as("Kubernetes would have removed both")
          .isEqualTo(full(dead));
      eventually(() ->
          assertThat(CLUSTER.on(other, "cat /var/lib/mainstay/metrics/mainstay-failover.prom"))
              .contains("target=\"" + dead + "\",state=\"dead\"} 1"));
    } finally {
      CLUSTER.playground.heal(new NodeName(dead));
    }
    eventually(() -> assertThat(endpoints(other, "web")).contains(full(dead)));
    eventually(() -> assertThat(taints(dead)).doesNotContain("failover"));
    assertThat(CLUSTER.on(dead, "crictl ps -q --name web")).isEqualTo(containers);
    assertThat(events("NodeDeclaredDead")).contains(full(dead));
    assertThat(problems()).contains("node-returned");
    eventually(() ->
        assertThat(CLUSTER.on("w1", "nft list tables")).doesNotContain("mainstay-api-failover"));
  }

  /** The command that runs {@code script} in the network of this node's pod "web". */
  private static String inPod(String script) {
    return "nsenter -n -t $(crictl inspect -o go-template --template '{{.info.pid}}' $(crictl ps -q"
        + " --name web)) bash -c '"
        + script
        + "'";
  }

  /** Like watches, they send nothing. Each master gets some. Their errors go to /run/e2e-idle. */
  private static void openIdleConnections(String node) {
    CLUSTER.on(
        node,
        inPod(
                "for try in {1..30}; do exec 3<> /dev/tcp/10.96.0.1/443; setsid timeout 30 cat <&3"
                    + " & done")
            + " > /run/e2e-idle 2>&1");
  }

  @Test
  @Order(3)
  void aStatefulPodMovesOnlyAfterTheScriptHasPoweredItsNodeOff() throws IOException {
    deploy("Deployment", "stateless", "w1");
    deploy("StatefulSet", "stateful", "w1");
    try (PowerSwitch power = new PowerSwitch(CLUSTER)) {
      Files.writeString(
          CLUSTER.playground.clusterFile().resolveSibling("fence.sh"),
          "[ ! -e /run/e2e-bmc-down ] && " + power.script());
      CLUSTER.set(
          "failover",
          "{evictAfter: 20s, fence: {script: fence.sh, env: {PASSWORD: " + power.password + "}}}");
      CLUSTER.applyTwice();
      assertThat(CLUSTER.kubectl("-n kube-system get configmap mainstay -o yaml"))
          .contains("PASSWORD")
          .doesNotContain(power.password);
      SharedCluster.MASTERS.forEach(master -> CLUSTER.on(master, "touch /run/e2e-bmc-down"));
      CLUSTER.playground.cut(WORKER);
      try {
        eventually(
            () -> assertThat(endpoints("m1", "stateless")).startsWith("m").doesNotContain("w1"));
        eventually(() -> assertThat(problems()).contains("fencing-failed"));
        assertThat(taints("w1")).doesNotContain(OUT_OF_SERVICE);
        assertThat(CLUSTER.kubectl("get pod stateful-0 -o wide")).contains("Running", full("w1"));
        SharedCluster.MASTERS.forEach(master -> CLUSTER.on(master, "rm /run/e2e-bmc-down"));
        eventually(() -> assertThat(endpoints("m1", "stateful")).startsWith("m"));
        assertThat(power.requests()).containsExactly("w1");
        assertThat(taints("w1")).contains(OUT_OF_SERVICE);
      } finally {
        powerOn();
      }
      eventually(() -> assertThat(taints("w1")).isEmpty());
    }
  }

  private static void powerOn() {
    CLUSTER.playground.start(WORKER);
    CLUSTER.playground.heal(WORKER);
  }

  @Test
  @Order(4)
  void withoutFastFailoverAPersonFencesANode() throws IOException {
    // The service fails while it stops, which must not leave a failed unit behind.
    String dropIns = "/run/systemd/system/mainstay-node-failover.service.d";
    CLUSTER.on(
        "m1",
        """
        set -e
        mkdir %1$s
        printf '[Service]\\nExecStopPost=/bin/false\\n' > %1$s/fault.conf
        systemctl daemon-reload
        """
            .formatted(dropIns));
    CLUSTER.set("failover", "{fast: false}");
    CLUSTER.succeeds("apply", "--yes");
    assertThat(CLUSTER.on("m1", "rm -r " + dropIns + "; journalctl -u mainstay-node-failover"))
        .contains("Failed with result");
    assertThat(
            CLUSTER.on(
                "m1",
                "nft list tables; systemctl list-units 'mainstay*'; find /etc/mainstay"
                    + " /var/lib/mainstay/metrics -type f"))
        .doesNotContain("failover", "fence");
    deploy("StatefulSet", "stateful", "w1");
    assertThat(CLUSTER.mainstay("fence", "w1", "--yes").exit()).isEqualTo(6);
    CLUSTER.playground.stop(WORKER);
    try {
      CLUSTER.succeeds("fence", "w1", "--yes");
      eventually(() -> assertThat(endpoints("m1", "stateful")).startsWith("m"));
    } finally {
      powerOn();
    }
    CLUSTER.kubectl("wait --for condition=Ready --timeout 2m node/" + full("w1"));
    CLUSTER.succeeds("apply", "--yes");
    assertThat(taints("w1")).doesNotContain(OUT_OF_SERVICE, "failover");
    CLUSTER.set("failover", "");
    CLUSTER.applyTwice();
  }

  @Test
  @Tag("long")
  @Order(5)
  void aMasterNeedsNoBackOffAfterALongPartition() {
    NodeName master = new NodeName("m3");
    String since = CLUSTER.on("m3", "date +@%s").strip();
    CLUSTER.playground.cut(master);
    try {
      await()
          .pollInterval(Duration.ofSeconds(2))
          .atMost(Duration.ofMinutes(15))
          .until(() ->
              CLUSTER
                      .tryOn(
                          "m3",
                          "journalctl -u kubelet -S "
                              + since
                              + " | grep -q 'back-off 1m20s.*container=kube-apiserver'")
                      .exit()
                  == 0);
    } finally {
      CLUSTER.playground.heal(master);
    }
    eventually(() ->
        assertThat(CLUSTER.on("m3", "journalctl -u mainstay-node-failover -S " + since))
            .contains("so that kube-apiserver starts"));
  }
}
