package dev.mainstay.cluster.nodes.labels;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MasterZonesTest {
  @ParameterizedTest
  @CsvSource({"a,0", "---,0", "abc,0", "a--,0", "aab,1", "aa-,1", "aabb,2", "aabbc,0", "aaabc,1"})
  void warnsOfEachZoneWithAtLeastHalfOfTheMasters(String zones, int warnings) {
    ClusterSpec plain = Fixture.spec(zones.length(), 0);
    List<NodeSpec> masters = new ArrayList<>();
    for (NodeSpec node : plain.masters()) {
      String zone = String.valueOf(zones.charAt(masters.size()));
      NodeMarks marks =
          zone.equals("-")
              ? NodeMarks.NONE
              : new NodeMarks(Map.of(MasterZones.LABEL, zone), Map.of(), Optional.empty());
      masters.add(new NodeSpec(node.name(), node.role(), node.address(), node.ssh(), marks));
    }
    ClusterSpec spec = plain.withNodes(masters);
    assertThat(
            new LabelsFeature()
                .assess(new ClusterState(spec, spec, Fixture.facts(List.of(), Optional.empty()))))
        .hasSize(warnings);
  }
}
