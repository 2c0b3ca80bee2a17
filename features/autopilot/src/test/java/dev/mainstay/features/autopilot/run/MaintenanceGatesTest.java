package dev.mainstay.features.autopilot.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeMarks;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MaintenanceGatesTest {
  private static final ClusterSpec SPEC = Fixture.spec(3, 2);

  private static ClusterApi withCordonedWorker(ClusterApi api, boolean isOurs) {
    NodeMarks cordon =
        new NodeMarks(
            Map.of(),
            Map.of(),
            Optional.of(List.of("node.kubernetes.io/unschedulable:NoSchedule")));
    return Fixture.withNodes(
        api,
        api.nodes().stream()
            .map(node ->
                node.name().startsWith("w2.")
                    ? Samples.kubeNode(node.name(), true, "", "", "", "", isOurs, cordon)
                    : node)
            .toList());
  }

  @Test
  void onlyAForeignCordonStopsMaintenance(@TempDir Path directory) {
    ClusterApi api = Fixture.api(SPEC, Fixture.bundle(directory));
    assertThat(MaintenanceGates.whyIncomplete(withCordonedWorker(api, true), SPEC)).isEmpty();
    assertThat(MaintenanceGates.whyIncomplete(withCordonedWorker(api, false), SPEC).orElseThrow())
        .startsWith("w2 was cordoned by a person")
        .contains("kubectl uncordon w2.demo.internal");
  }
}
