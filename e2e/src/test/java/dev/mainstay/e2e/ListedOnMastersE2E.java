package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.NodeName;
import dev.mainstay.playground.HostOptions;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Autopilot runs on a master that the cluster file lists, and logs in with sudo. */
final class ListedOnMastersE2E {
  private static final String PASSWORD = "it's $ecret";
  private static final Cluster CLUSTER =
      new Cluster("listed", Map.of("MAINSTAY_SUDO_PASSWORD", PASSWORD));

  @AfterEach
  void delete() {
    System.out.println(CLUSTER.tryOn("m1", "journalctl -q -u mainstay-autopilot").stdout());
    CLUSTER.down();
  }

  @Test
  void itFollowsAWorkerToItsNewAddress() throws IOException {
    CLUSTER.down();
    CLUSTER.playground.up(
        PlaygroundSpec.DEFAULT
            .withMasters(1)
            .withWorkers(1)
            .withOptions(HostOptions.DEFAULT.withSudoer("ops", PASSWORD).withoutRootLogin()),
        PlaygroundProgress.SILENT);
    NodeName worker = new NodeName("w1");
    Cidr range = Cidr.around(CLUSTER.playground.host(worker).address() + "/24").orElseThrow();
    CLUSTER.set("autopilot", "{runOn: masters, addresses: {search: [" + range + "]}}");
    assertThat(CLUSTER.succeeds("apply", "--yes").toString())
        .contains("They also get your sudo password");

    Address moved = range.address(120);
    CLUSTER.playground.move(Map.of(worker, moved), false);
    await()
        .atMost(Duration.ofMinutes(4))
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() ->
            assertThat(CLUSTER.on("m1", "journalctl -q -u mainstay-autopilot"))
                .contains("has finished this action")
                .doesNotContain(PASSWORD));
    assertThat(CLUSTER.kubectl("get nodes -o wide"))
        .contains(moved.value())
        .doesNotContain("NotReady");

    CLUSTER.succeeds("autopilot", "update-file");
    CLUSTER.applyTwice();
    assertThat(CLUSTER.status().toString())
        .doesNotContain("autopilot-not-running", "autopilot-keys-differ");
  }
}
