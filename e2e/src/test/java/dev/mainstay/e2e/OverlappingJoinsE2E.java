package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.NodeName;
import dev.mainstay.playground.PlaygroundProgress;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class OverlappingJoinsE2E {
  private static final Cluster CLUSTER = new Cluster("overlap");

  @BeforeEach
  @AfterEach
  void removeHosts() {
    CLUSTER.down();
  }

  @Test
  void aCreationResumesAfterTwoMastersLostPowerDuringTheirJoins() throws IOException {
    List<NodeName> joining = List.of(new NodeName("m2"), new NodeName("m3"));
    CLUSTER.playground.up(PreparedHost.SPEC.withWorkers(0), PlaygroundProgress.SILENT);
    // Without its API server, m2 stays in its join after its etcd member has started.
    CLUSTER.on(
        "m2",
        "/usr/local/lib/mainstay/tools/bin/nft 'add table inet fault; add chain inet fault in {"
            + " type filter hook input priority 0; }; add rule inet fault in iifname lo tcp dport"
            + " 6443 reject'");
    Program.Running apply = CLUSTER.program.start(CLUSTER.with("apply", "--yes"));
    try {
      await()
          .atMost(Duration.ofMinutes(4))
          .until(() ->
              CLUSTER.playground.hasFile(joining.getLast(), "/etc/kubernetes/manifests/etcd.yaml"));
    } finally {
      apply.kill();
    }
    joining.forEach(CLUSTER.playground::stop);
    joining.forEach(CLUSTER.playground::start);
    joining.forEach(master ->
        assertThat(CLUSTER.on(master.value(), "cat /etc/mainstay/stage")).startsWith("started"));
    CLUSTER.applyTwice();
    assertThat(CLUSTER.isHealthy().at("/etcd/healthy").asInt()).isEqualTo(3);
  }
}
