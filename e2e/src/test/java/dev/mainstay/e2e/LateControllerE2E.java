package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.playground.PlaygroundProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster with {@code cloudProvider: external} that is created without its controller. */
@Tag("long")
final class LateControllerE2E {
  private static final Cluster CLUSTER = new Cluster("late", Program.here());

  @BeforeEach
  @AfterEach
  void removeHosts() {
    CLUSTER.down();
  }

  @Test
  void applySucceedsAndLeavesTheRestUntilTheControllerIsListed() throws IOException {
    String controller = CloudController.addon();
    CLUSTER.playground.up(
        PreparedHost.SPEC.withMasters(1).withWorkers(0), PlaygroundProgress.SILENT);
    CLUSTER.set("cloudProvider", "external");
    CLUSTER.set("dns", "{replicas: 1}");
    CLUSTER.set("addons", "{local-storage: {}}");

    assertThat(CLUSTER.succeeds("apply", "--yes").err()).contains("[cloud-controller-missing]");
    CLUSTER.applyChangesNothing();
    assertThat(CLUSTER.kubectl("get nodes -o jsonpath='{..taints}'"))
        .contains("node.cloudprovider.kubernetes.io/uninitialized");
    assertThat(CLUSTER.status().path("problems").toString()).contains("cloud-controller-missing");

    Path file = CLUSTER.playground.clusterFile();
    Files.writeString(
        file,
        Files.readString(file)
            .replaceFirst("m1: (.*)", "m1: {address: $1, taints: [], providerID: 'example://1'}"));
    CLUSTER.set("addons", "{local-storage: {}, " + controller + "}");
    CLUSTER.applyTwice();

    assertThat(CLUSTER.kubectl("get nodes -o jsonpath='{..providerID}{..taints}'"))
        .isEqualTo("example://1");
    assertThat(CLUSTER.kubectl("get storageclasses -o name")).isNotEmpty();
    CLUSTER.isHealthy();
  }
}
