package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.NodeName;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundSpec;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three masters with fully qualified names, behind an HAProxy on the host w2. */
@Tag("long")
final class AdoptBalancedE2E {
  private static final Cluster CLUSTER = new Cluster("balanced", Program.here());
  private static final PlainCluster PLAIN = new PlainCluster(CLUSTER, "balanced");
  private static final NodeName BALANCER = new NodeName("w2");

  @AfterAll
  static void removeHosts() {
    CLUSTER.down();
  }

  @Test
  void needsNoLoadBalancerAfterTheAdoption() throws IOException {
    CLUSTER.down();
    CLUSTER.playground.up(
        PlaygroundSpec.DEFAULT.with(BALANCER, PreparedHost.OPTIONS), PlaygroundProgress.SILENT);
    CLUSTER.on(
        "w2",
        """
        cat > /root/haproxy.cfg <<EOF
        listen api
          bind :6443
          timeout connect 1s
          timeout client 1h
          timeout server 1h
          option redispatch 1
          server m1 %s:6443 check
          server m2 %s:6443 check
          server m3 %s:6443 check
        EOF
        systemd-run -q "$(command -v haproxy)" -f /root/haproxy.cfg
        """
            .formatted(PLAIN.address("m1"), PLAIN.address("m2"), PLAIN.address("m3")));
    String endpoint = PLAIN.address("w2") + ":6443";
    PLAIN.create(
        Map.of("CLUSTER", "controlPlaneEndpoint: " + endpoint, "DOMAIN", "site.test"),
        "m1",
        "m2",
        "m3",
        "w1");

    assertThat(PLAIN.adopt("m2"))
        .contains("3 masters and 1 worker", "nodes stop using https://" + endpoint);
    CLUSTER.succeeds("apply", "--yes", "--only", "adopt");
    Load load = Load.start(CLUSTER, "w1");
    CLUSTER.applyTwice();
    assertThat(PLAIN.nodesByOldKubeconfig())
        .containsExactly("m1.site.test", "m2.site.test", "m3.site.test", "w1.site.test");
    assertThat(CLUSTER.on("w2", "ss -Htn state established 'sport = :6443'")).isEmpty();
    CLUSTER.playground.stop(BALANCER);

    // a new Service works only if the kubelets, the controllers and kube-proxy all reach the API
    try (EchoPods pods = new EchoPods(CLUSTER::kubectl)) {
      pods.reachEachOther(4);
    }
    Load.Tally tally = load.stop();
    System.out.println("e2e: requests through the local proxy: " + tally.sent());
    assertThat(tally.failures()).isEmpty();
    CLUSTER.isHealthy();
    PLAIN.isUndisturbed();
  }
}
