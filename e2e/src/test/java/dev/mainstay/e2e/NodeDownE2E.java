package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.e2e.Program.Result;
import java.time.Duration;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

/** The node-down drill measures the loss of a master from a pod, and cleans up afterwards. */
@Order(SharedCluster.ORDER + 5)
@ExtendWith(SharedCluster.class)
final class NodeDownE2E {
  private static final Cluster CLUSTER = SharedCluster.CLUSTER;

  @Test
  void measuresTheLossOfAMasterAndCleansUp() {
    CLUSTER.kubectl("create namespace mainstay-drill-interrupted");
    CLUSTER.kubectl("label namespace mainstay-drill-interrupted mainstay.dev/drill=node-down");

    Result result = CLUSTER.succeeds("drill", "node-down", "m2", "--yes", "-o", "json");

    JsonNode report = result.json();
    System.out.println("e2e: " + report);
    assertThat(result.err()).contains("Your pods on m2", "evicted", ".svg");
    assertThat(report.has("declaredDeadAfterMs")).as("%s", report).isTrue();
    assertThat(
            report
                .path("rows")
                .valueStream()
                .map(row -> row.path("name").asString("") + " " + row.path("result").asString("")))
        .contains(
            "api-new measured",
            "service measured",
            "deployment measured",
            "statefulset not-measured")
        .containsAnyOf("dns measured", "dns not-exercised")
        .containsAnyOf("api-open measured", "api-open not-exercised");
    assertThat(CLUSTER.on("m2", "nft list tables")).doesNotContain("mainstay-drill");
    assertThat(CLUSTER.tryOn("w1", "pgrep -af 'curl.*[m]ainstay-drill'").stdout()).isEmpty();
    assertThat(CLUSTER.kubectl("get namespaces -l mainstay.dev/drill")).doesNotContain("Active");
    assertThat(CLUSTER.kubectl("-n kube-node-lease get lease -o yaml m2." + SharedCluster.DOMAIN))
        .doesNotContain("/no-fence-until", "/returns");
    CLUSTER.isHealthy(Duration.ofMinutes(2));
  }
}
