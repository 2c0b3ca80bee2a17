package dev.mainstay.features.autopilot.replacement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Groups;
import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.cluster.nodes.labels.LabelChanges;
import dev.mainstay.cluster.nodes.labels.ServerLabels;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.provider.Placement;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SuccessorLabelsTest {
  private static final ClusterSpec PLAIN = Groups.spec("", "masters: 1");

  private static ClusterSpec placed(ClusterSpec spec, String node) {
    return spec.with(Placement.KEY, Map.of(Groups.key(node), new Placement("a", "own://1", "1")));
  }

  private static String changes(ClusterSpec spec, ClusterFacts facts, String node) {
    return String.join(
            " ", LabelChanges.changes(spec, facts, Fixture.node(spec, node), facts.recorded()))
        .replace(" " + node + ".demo.internal", "")
        .replace(NodeMarks.ZONE, "ZONE")
        .replace(ServerLabels.LAST_ZONE, "LAST")
        .replace(" --", ";");
  }

  @Test
  void aSuccessorFromAutopilotGetsItsZoneAndItsIds(@TempDir Path directory) {
    Bundle bundle = Fixture.bundle(directory);
    NodeSpec dead = Fixture.node(PLAIN, "m1");
    NodeSpec spare =
        new NodeSpec(
            new NodeName("m2"),
            dead.role(),
            new Address("10.77.0.99"),
            dead.ssh().withHostKey(Optional.of(Groups.key("m2"))));
    Logbook logbook =
        AppliedSpec.withSpare(Logbook.NONE.storing(AppliedSpec.of(PLAIN), _ -> true), spare);
    ClusterSpec target =
        new AppliedSpec(logbook, placed(PLAIN, "m2"))
            .toPlan(List.of(Change.replace(dead, spare.name())));
    ClusterFacts facts =
        Fixture.facts(
            List.of(FakeHost.of(target, "m2").facts()), Optional.of(Fixture.api(PLAIN, bundle)));
    assertThat(changes(target, facts, "m2"))
        .isEqualTo("label ZONE=a; annotate mainstay.dev/server-id=1 LAST=a; provider-id own://1;");
  }
}
