package dev.mainstay.server.runs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.operations.run.Proposal;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class ReviewedStepsTest {
  private final SimulatedCluster cluster = new SimulatedCluster();
  private final ClusterSpec spec =
      ClusterFile.decode(
              """
              name: demo
              kubernetes: 1.36.3
              masters: {m1: 192.0.2.11}
              kubelet: {maxPods: 50, podsPerCore: 5}\
              """,
              Path.of("cluster.yaml"),
              Path.of("/"))
          .spec()
          .orElseThrow();

  @Test
  void coversTheRestUnlessAnotherConfigurationWasStored() {
    Proposal shown = cluster.propose(spec).replacing("reviewed");
    ReviewedSteps steps = ReviewedSteps.of(shown, shown, "");
    cluster.live.put("maxPods", "50");
    Proposal rest = cluster.propose(spec);
    assertThat(steps.cover(rest.replacing("reviewed"), "")).isTrue();
    assertThat(steps.cover(rest.replacing(""), "")).isTrue();
    assertThat(steps.cover(rest.replacing("other"), "")).isFalse();
  }

  @Test
  void thePlanDigestCoversSignaturesAndTheStoredConfiguration() {
    String digest = cluster.propose(spec).digest();
    assertThat(cluster.propose(spec).digest()).isEqualTo(digest);
    assertThat(cluster.propose(spec).replacing("other").digest()).isNotEqualTo(digest);
    cluster.live.put(SimulatedCluster.IN_DIFF, "7");
    assertThat(cluster.propose(spec).digest()).isNotEqualTo(digest);
  }
}
