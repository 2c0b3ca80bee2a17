package dev.mainstay.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.operations.run.ManagedCluster;
import java.nio.file.Path;
import java.time.Clock;
import org.junit.jupiter.api.Test;

final class ResetOperationTest {
  @Test
  void needsNoMajorityOfTheMasters() {
    Path file = Path.of("cluster.yaml");
    String text = "name: demo\nkubernetes: 1.36.3\nmasters: {m1: 192.0.2.11}\n";
    ManagedCluster cluster =
        new ManagedCluster(
            file,
            ClusterFile.decode(text, file, Path.of("/")).spec().orElseThrow(),
            _ -> {
              throw new AssertionError("no host is needed");
            },
            (_, _) -> {
              throw new AssertionError("no bundle is needed");
            },
            Clock.systemUTC());
    assertThat(new ResetOperation(cluster).needsMajority()).isFalse();
  }
}
