package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Switches NetworkPolicies and DNS forwarding off and on on a running dual-stack cluster. */
@Order(SharedCluster.ORDER + 2)
@ExtendWith(SharedCluster.class)
final class PoliciesE2E {
  private static final Cluster CLUSTER = SharedCluster.CLUSTER;

  @Test
  void enforcesPoliciesAndForwardsAZoneUntilBothAreSwitchedOff() throws IOException {
    Path file = CLUSTER.playground.clusterFile();
    String original = Files.readString(file);
    String corefile = corefile();
    try (IsolatedPods pods =
            new IsolatedPods(
                CLUSTER, "m1." + SharedCluster.DOMAIN, "w1." + SharedCluster.DOMAIN, 2);
        ZoneServer zones = new ZoneServer(CLUSTER)) {

      CLUSTER.set("dns", "{forward: {corp.example: [%s]}}".formatted(zones.address()));
      CLUSTER.applyTwice();
      SharedCluster.NODES.forEach(
          node -> assertThat(IsolatedPods.rulesOn(CLUSTER, node)).contains("KUBE-ROUTER-FORWARD"));
      pods.check(true);
      CLUSTER.isHealthy();
      CLUSTER.succeeds("verify");
      policiesApplyDuringAnApiFailover();
      for (String family : List.of("iptables", "ip6tables")) {
        assertThat(CLUSTER.on("m1", family + "-save | grep -oE 'KUBE-(SRC|DST)-[A-Z0-9]+'").lines())
            .as("the sets in the rules of %s", family)
            .isNotEmpty()
            .isSubsetOf(IsolatedPods.ipsetsOn(CLUSTER, "m1").lines().toList());
      }
      zones.resolves("db.corp.example", true);
      zones.resolves("www.other.example", false);
      assertThat(problems()).doesNotContain("polic");

      Files.writeString(file, original.replace("network: {", "network: {policies: false, "));
      CLUSTER.applyTwice();
      for (String node : SharedCluster.NODES) {
        assertThat(IsolatedPods.rulesOn(CLUSTER, node) + IsolatedPods.ipsetsOn(CLUSTER, node))
            .as(node)
            .isEmpty();
      }
      assertThat(
              CLUSTER.kubectl(
                  "get daemonsets,serviceaccounts,clusterroles,clusterrolebindings -A -o name"))
          .doesNotContain("network-policies");
      pods.check(false);
      assertThat(corefile()).isEqualTo(corefile);
      assertThat(problems()).doesNotContain("polic");

      Files.writeString(file, original);
      CLUSTER.applyTwice();
      pods.check(true);
    } finally {
      Files.writeString(file, original);
    }
  }

  private static void policiesApplyDuringAnApiFailover() {
    String drop =
        " OUTPUT -p tcp -m multiport --dports 6443,7444 -d m2." + SharedCluster.DOMAIN + " -j DROP";
    String connect =
        "exec client -- /bin/busybox nc -w 2 10.96.0.1 443 -e /bin/busybox true && echo open ||"
            + " echo blocked";
    CLUSTER.on("w1", "iptables -w -I" + drop);
    try {
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> CLUSTER.on("w1", "nft list tables").contains("mainstay-api-failover"));
      assertThat(CLUSTER.kubectl(connect)).contains("blocked");
      CLUSTER.kubectl(
          "patch networkpolicy client --type json -p '[{op: add, path: /spec/egress/-, value:"
              + " {ports: [{port: 6443}]}}]'");
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertThat(CLUSTER.kubectl(connect)).contains("open"));
    } finally {
      CLUSTER.on("w1", "iptables -w -D" + drop);
    }
  }

  private static String problems() {
    return CLUSTER.status().path("problems").toString();
  }

  private static String corefile() {
    return CLUSTER.kubectl("-n kube-system get configmap coredns -o jsonpath='{.data.Corefile}'");
  }
}
