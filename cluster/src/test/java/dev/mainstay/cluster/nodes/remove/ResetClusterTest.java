package dev.mainstay.cluster.nodes.remove;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which hosts a reset includes, and which it refuses. */
final class ResetClusterTest {
  private static final ClusterSpec SPEC = Fixture.spec(1, 1);

  private final Bundle bundle;

  ResetClusterTest(@TempDir Path folder) {
    bundle = Fixture.bundle(folder);
  }

  private FakeHost finished(String node) {
    return FakeHost.of(SPEC, node).at(Stage.PROVISIONED, SPEC, bundle);
  }

  private static NodeIdentity identity(String clusterId, String cluster, String node) {
    return new NodeIdentity(clusterId, cluster, node, "worker", "id-of-" + node);
  }

  private static List<Step<Action>> steps(FakeHost... hosts) {
    return ResetCluster.plan(
            SPEC,
            Fixture.facts(List.of(hosts).stream().map(FakeHost::facts).toList(), Optional.empty()),
            List.of())
        .plan()
        .steps();
  }

  @Test
  void hostsOfTheClusterAreGivenBackAsWhatTheyWereSeenToBe() {
    List<Step<Action>> steps = steps(finished("m1"), FakeHost.of(SPEC, "w1"));
    assertThat(steps).extracting(Step::id).containsExactly("hosts/reset/m1");
    assertThat(steps.getFirst().action())
        .isInstanceOfSatisfying(
            RemovalAction.Reset.class,
            reset -> assertThat(reset.clusterId()).isEqualTo(Fixture.ID));
  }

  @Test
  void hostsOfOthersNever() {
    FakeHost other = finished("w1");
    other.identity = Optional.of(identity(Fixture.ID, "prod", "w1"));
    assertThatThrownBy(() -> steps(finished("m1"), other))
        .isInstanceOf(Failure.Refused.class)
        .hasMessage(
            "the host at the address of w1 (10.77.0.21) is actually the node w1 of cluster prod");
    other.identity = Optional.of(identity(Fixture.ID, "demo", "w7"));
    assertThatThrownBy(() -> steps(finished("m1"), other))
        .hasMessage(
            "the host at the address of w1 (10.77.0.21) is actually the node w7 of cluster demo");
    other.identity = Optional.of(identity(Fixture.FRESH_ID, "demo", "w1"));
    assertThatThrownBy(() -> steps(finished("m1"), other))
        .isInstanceOf(Failure.Refused.class)
        .hasMessage("the hosts belong to 2 different clusters with the same name: (m1) and (w1)");
  }

  @Test
  void thePlanSaysThatCiliumNeedsAReboot() {
    ClusterSpec cilium =
        ClusterFile.decode(
                "{name: demo, kubernetes: 1.36.3, masters: {m1: 10.77.0.11}, network: {plugin:"
                    + " cilium}}",
                Path.of("cluster.yaml"),
                Path.of("/"))
            .spec()
            .orElseThrow();
    assertThat(
            ResetCluster.plan(
                    cilium,
                    Fixture.facts(List.of(finished("m1").facts()), Optional.empty()),
                    List.of())
                .plan()
                .steps()
                .getFirst()
                .what())
        .contains("until you reboot");
    assertThat(steps(finished("m1")).getFirst().what()).doesNotContain("reboot");
  }
}
