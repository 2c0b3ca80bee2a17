package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.Address;
import dev.mainstay.model.NodeName;
import dev.mainstay.playground.IpFamilies;
import dev.mainstay.playground.PlaygroundProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Fast failover and fencing in an IPv6 cluster, after a greedy pod, new addresses and a CA
 * rotation.
 */
@Tag("long")
final class FailoverLifeE2E {
  private static final Cluster CLUSTER = new Cluster("fenced", Program.here());

  @BeforeAll
  static void createHosts() {
    CLUSTER.down();
    CLUSTER.playground.up(
        PreparedHost.SPEC.withWorkers(1).withFamilies(IpFamilies.IPV6), PlaygroundProgress.SILENT);
  }

  @AfterAll
  static void removeHosts() {
    CLUSTER.down();
  }

  @Test
  void aMovedNodeIsNotFencedButADeadOneIs() throws IOException {
    try (PowerSwitch power = new PowerSwitch(CLUSTER)) {
      Files.writeString(
          CLUSTER.playground.clusterFile().resolveSibling("fence.sh"), power.script());
      CLUSTER.set(
          "failover", "{fence: {script: fence.sh, env: {PASSWORD: " + power.password + "}}}");
      CLUSTER.applyTwice();
      survivesAGreedyPod("m2");

      // Together, the two moves would count as a mass failure.
      for (String host : List.of("w1", "m3")) {
        NodeName name = new NodeName(host);
        CLUSTER.playground.move(
            Map.of(name, new Address(CLUSTER.playground.host(name).address() + "0")), true);
        await()
            .during(Duration.ofSeconds(45))
            .atMost(Duration.ofMinutes(1))
            .untilAsserted(() -> assertThat(power.requests()).isEmpty());
      }
      assertThat(CLUSTER.kubectl("-n kube-node-lease get lease m3.fenced.internal -o yaml"))
          .contains("state: dead");
      CLUSTER.applyTwice();
      CLUSTER.succeeds("certs", "rotate-ca", "--yes");
      CLUSTER.isHealthy(Duration.ofMinutes(3));

      CLUSTER.kubectl(
          """
          apply -f - <<'EOF'
          apiVersion: v1
          kind: PersistentVolume
          metadata: {name: lvm}
          spec:
            capacity: {storage: 1Gi}
            accessModes: [ReadWriteOnce]
            csi: {driver: lvm.example.com, volumeHandle: one}
            nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: node, operator: In, values: [m3.fenced.internal]}]}]}}
          EOF
          """);
      String since = CLUSTER.on("w1", "date +@%s").strip();
      JsonNode report =
          CLUSTER.succeeds("drill", "node-down", "m3", "--fence", "--yes", "-o", "json").json();

      System.out.println("e2e: " + report);
      assertThat(power.requests()).containsExactly("m3");
      assertThat(report.path("risks").toString()).contains("Volume lvm");
      assertThat(report.path("rows").findValuesAsString("result"))
          .isSubsetOf("measured", "not-exercised");
      assertThat(CLUSTER.on("w1", "journalctl -u mainstay-api-failover -S " + since))
          .contains("Pods avoid these API servers: m3.");
    }
  }

  /**
   * Playground hosts report this machine's memory, so the test lowers the limit that the kubelet
   * has set for all pods.
   */
  private static void survivesAGreedyPod(String master) {
    String processes = "pgrep -x 'etcd|kubelet|kube-apiserver'";
    String before = CLUSTER.on(master, processes);
    assertThat(
            CLUSTER.on(
                master,
                """
                set -e
                export KUBECONFIG=/etc/kubernetes/admin.conf
                cd /sys/fs/cgroup/kubepods.slice 2> /dev/null || cd /sys/fs/cgroup/memory/kubepods.slice
                limit=$(ls | grep -xE 'memory.(max|limit_in_bytes)')
                trap "echo $(cat $limit) > $limit" EXIT
                echo $(($(grep -sh . memory.current memory.usage_in_bytes) + 200000000)) > $limit
                kubectl run greedy --image %s --restart Never --overrides '{"spec":{"nodeName":"%s.fenced.internal"}}' \\
                  --command -- /bin/busybox dd if=/dev/zero of=/dev/null bs=1900M count=1
                kubectl wait pod/greedy --for 'jsonpath={.status.containerStatuses[0].state.terminated}' --timeout 2m
                kubectl get pod greedy -o yaml
                kubectl delete pod greedy
                """
                    .formatted(DefaultBundle.FLANNEL_IMAGE, master)))
        .contains("exitCode: 137");
    assertThat(CLUSTER.on(master, processes)).isEqualTo(before);
  }
}
