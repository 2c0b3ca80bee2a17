package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Autopilot on the only master scales a group. After the first apply, nothing else changes a
 * server.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ScalingE2E {
  static final String KEYS =
      """
      masters: 1
      workers: {w: {count: 1}, app: {count: {min: 0, max: 3}, labels: {tier: app}}}
      autopilot: {runOn: masters, scale: {downAfter: 30s, keepPaidHour: false}}
      """;

  private static RentedCluster rented;
  private static Cluster cluster;

  @BeforeAll
  static void create() throws Exception {
    rented = new RentedCluster("scaling", KEYS);
    cluster = rented.cluster;
    assertThat(cluster.succeeds("apply", "--yes").toString())
        .contains("Every administrator of the cluster can read them");
  }

  @AfterAll
  static void delete() {

    rented.close();
  }

  private static void hasServers(String... names) {
    rented.eventually(
        Duration.ofMinutes(6), () -> assertThat(rented.account.names()).containsExactly(names));
  }

  private static void statusSays(String... texts) {
    rented.eventually(
        Duration.ofMinutes(2),
        () -> assertThat(rented.status().path("problems").toString()).contains(texts));
  }

  @Test
  @Order(1)
  void theFirstNodeOfTheGroupIsRemovedAndAnApplyDoesNotBringItBack() {
    cluster.kubectl(
        """
        apply -f - <<'EOF'
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: site}
        spec:
          replicas: 2
          selector: {matchLabels: {app: site}}
          template:
            metadata: {labels: {app: site}}
            spec:
              terminationGracePeriodSeconds: 6
              topologySpreadConstraints:
                - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: site}}}
              containers:
                - name: site
                  image: %s
                  command: %s
                  readinessProbe: {httpGet: {port: 8080}, periodSeconds: 2, timeoutSeconds: 5}
                  lifecycle: {preStop: {sleep: {seconds: 5}}}
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: site}
        spec: {clusterIP: 10.96.0.80, selector: {app: site}, ports: [{port: 8080}]}
        EOF\
        """
            .formatted(DefaultBundle.FLANNEL_IMAGE, DefaultBundle.WEB_SERVER));
    cluster.kubectl("rollout status deployment/site --timeout 2m");
    String request = "/usr/local/lib/mainstay/tools/libexec/curl -sS http://10.96.0.80:8080/";
    // kube-proxy follows the rollout with a delay.
    cluster.on("m1", request + " -m 2 --retry 20 --retry-delay 1 --retry-all-errors");
    cluster.on(
        "m1",
        "systemd-run -q --unit client bash -c 'while sleep 0.3; do %s -m 10; done > /run/responses 2>&1'"
            .formatted(request));
    hasServers("m1", "w1");
    rented.awaitIdle();
    rented.applyChangesNothing();
  }

  @Test
  @Order(2)
  void theGroupGrowsToItsMaximumAlthoughALocationIsSoldOutAndAutopilotIsKilled() {
    rented.account.sellOut("b");
    rented.load(4);
    await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofMillis(200))
        .until(() -> rented.account.names().size() == 5);
    cluster.on("m1", "systemctl kill -s KILL mainstay-autopilot");
    rented.eventually(
        Duration.ofMinutes(9),
        () ->
            assertThat(cluster.kubectl("get deployment load -o jsonpath={.status.readyReplicas}"))
                .isEqualTo("3"));
    rented.awaitIdle();
    assertThat(rented.account.names()).containsExactly("app2", "app3", "app4", "m1", "w1");
    statusSays("The group app is at its maximum of 3");
    rented.applyChangesNothing();
    // The key that has ordered the servers must stay revocable.
    assertThat(cluster.kubectl("-n kube-system get configmap mainstay -o yaml"))
        .doesNotContain(
            cluster.on("m1", "cut -d' ' -f2 /var/lib/mainstay/instance/masters.pub").strip(),
            "sesame");
  }

  @Test
  @Order(3)
  void theGroupReturnsToZeroExceptWhileANodeHasData() {
    cluster.kubectl(
        """
        apply -f - <<'EOF'
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: kept}
        spec:
          capacity: {storage: 1Gi}
          accessModes: [ReadWriteOnce]
          local: {path: /srv}
          claimRef: {namespace: default, name: kept}
          nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [app2.scaling.internal]}]}]}}
        EOF\
        """);
    cluster.kubectl("rollout restart deployment/site");
    cluster.kubectl("rollout status deployment/site --timeout 2m");
    assertThat(cluster.kubectl("get pods -l app=site -o wide")).containsPattern("app\\d");
    rented.load(0);
    hasServers("app2", "m1", "w1");
    statusSays("is idle, but stays, because it has data");
    cluster.kubectl("delete persistentvolume kept");
    hasServers("m1", "w1");
    assertThat(cluster.on("m1", "systemctl stop client; cat /run/responses").lines())
        .hasSizeGreaterThan(100)
        .containsOnly("hello");
  }

  @Test
  @Order(4)
  void withoutTheKeyRunOnNoSecretAndNoLoginRemains() throws IOException {
    rented.awaitIdle();
    cluster.set("autopilot", "{scale: {}}");
    cluster.succeeds("apply", "--yes");
    for (String host : List.of("m1", "w1")) {
      assertThat(
              cluster.on(
                  host,
                  "ls /var/lib/mainstay; cat /root/.ssh/authorized_keys; pgrep -af"
                      + " dev.mainstay.cli.Mai[n] || true"))
          .doesNotContain("instance", "mainstay-autopilot@");
    }
    rented.applyChangesNothing();
    cluster.succeeds("destroy", "--yes", "--accept-loss", "ca-keys");
    assertThat(rented.account.contents()).isEmpty();
  }
}
