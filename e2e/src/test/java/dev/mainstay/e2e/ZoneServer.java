package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.Address;
import java.time.Duration;

/** A DNS server in the cluster for names that the cluster's own DNS does not know. */
final class ZoneServer implements AutoCloseable {
  private static final String OBJECTS =
      """
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: zones}
      data:
        Corefile: |
          .:5353 {
            hosts {
              192.0.2.7 db.corp.example www.other.example
            }
          }
      ---
      apiVersion: v1
      kind: Service
      metadata: {name: zones}
      spec: {selector: {app: zones}, ports: [{port: 5353, protocol: UDP}]}
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: zones}
      spec:
        selector: {matchLabels: {app: zones}}
        template:
          metadata: {labels: {app: zones}}
          spec:
            terminationGracePeriodSeconds: 0
            tolerations: [{key: node-role.kubernetes.io/control-plane}]
            containers:
            - {name: dns, image: "@COREDNS@", args: [-conf, /zones/Corefile], volumeMounts: [{name: zones, mountPath: /zones}]}
            - {name: client, image: "@BUSYBOX@", command: [/bin/busybox, sleep, "86400"]}
            volumes: [{name: zones, configMap: {name: zones}}]
      """;

  private final Cluster cluster;

  ZoneServer(Cluster cluster) {
    this.cluster = cluster;
    String coreDns =
        cluster.kubectl(
            "-n kube-system get deployment coredns -o jsonpath='{..containers[0].image}'");
    cluster.kubectl(
        "apply -f - <<'EOF'\n"
            + OBJECTS
                .replace("@COREDNS@", coreDns)
                .replace("@BUSYBOX@", DefaultBundle.FLANNEL_IMAGE)
            + "EOF");
    cluster.kubectl("rollout status deployment/zones --timeout 2m");
  }

  /** Its address as a nameserver in {@code dns.forward}. */
  String address() {
    return "'"
        + new Address(cluster.kubectl("get service zones -o jsonpath='{.spec.clusterIP}'"))
            .withPort(5353)
        + "'";
  }

  /** Checks whether a pod gets this server's answer for {@code name} from the cluster's DNS. */
  void resolves(String name, boolean expected) {
    await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() -> {
          String answers =
              cluster.kubectl(
                  "exec deployment/zones -c client -- /bin/busybox sh -c 'for name in zones.default.svc.cluster.local. %s.; do /bin/busybox nslookup -type=a $name; done; true'"
                      .formatted(name));
          assertThat(answers).containsPattern("Name:\\s+zones.default.svc.cluster.local");
          assertThat(answers.contains("192.0.2.7")).as(answers).isEqualTo(expected);
        });
  }

  @Override
  public void close() {
    cluster.kubectl("delete --wait=false deployment/zones service/zones configmap/zones");
  }
}
