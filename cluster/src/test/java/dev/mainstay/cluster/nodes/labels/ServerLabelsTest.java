package dev.mainstay.cluster.nodes.labels;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Groups;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterApi.KubeNode;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.provider.Placement;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ServerLabelsTest {
  private static final ClusterSpec PLAIN = Groups.spec("", "masters: 1");
  private static final ClusterSpec OWN_ZONE =
      Groups.spec("", "masters: {m: {count: 1, labels: {topology.kubernetes.io/zone: mine}}}");
  private static final String ALL = "label ZONE=a; annotate LAST=a; provider-id own://1;";

  private final Bundle bundle;

  ServerLabelsTest(@TempDir Path directory) {
    bundle = Fixture.bundle(directory);
  }

  private static ClusterSpec placed(ClusterSpec spec, String node) {
    return spec.with(Placement.KEY, Map.of(Groups.key(node), new Placement("a", "own://1", "1")));
  }

  private ClusterFacts facts(
      ClusterSpec stored, @Nullable String zone, @Nullable String last, String id) {
    ClusterApi api = Fixture.api(stored, bundle);
    KubeNode m1 = api.nodes().getFirst();
    NodeMarks marks =
        new NodeMarks(
            zone == null ? Map.of() : Map.of(NodeMarks.ZONE, zone),
            last == null ? Map.of() : Map.of(ServerLabels.LAST_ZONE, last),
            Optional.empty());
    KubeNode node =
        new KubeNode(
            m1.name(),
            true,
            m1.kubelet(),
            m1.internalIp(),
            m1.machineId(),
            m1.flannelIp(),
            false,
            m1.marks().overriddenBy(marks),
            List.of(),
            false,
            id,
            "");
    return Fixture.facts(
        List.of(FakeHost.of(stored, "m1").at(Stage.PROVISIONED, stored, bundle).facts()),
        Optional.of(Fixture.withNodes(api, List.of(node))));
  }

  private static String changes(ClusterSpec spec, ClusterFacts facts, String node) {
    return String.join(
            " ", LabelChanges.changes(spec, facts, Fixture.node(spec, node), facts.recorded()))
        .replace(" " + node + ".demo.internal", "")
        .replace(NodeMarks.ZONE, "ZONE")
        .replace(ServerLabels.LAST_ZONE, "LAST")
        .replace(" --", ";");
  }

  @ParameterizedTest
  @CsvSource({
    ",,''," + ALL,
    "a,a,own://1,''",
    "a,,own://1,annotate LAST=a;",
    "b,b,other://7,label ZONE=a; annotate LAST=a;",
    "rack,,other://7,''",
    "rack,a,own://1,''"
  })
  void theZoneFollowsTheServerUnlessSomeoneElseHasSetIt(
      @Nullable String zone, @Nullable String last, String id, String expected) {
    assertThat(changes(placed(PLAIN, "m1"), facts(PLAIN, zone, last, id), "m1"))
        .isEqualTo(expected);
  }

  @Test
  void aRunningClusterGetsBothWithoutARestart() {
    assertThat(Plans.ids(Plans.of(placed(PLAIN, "m1"), facts(PLAIN, null, null, ""), bundle)))
        .containsExactly("cluster/addons/labels", "cluster/verify");
  }

  @Test
  void nothingChangesWhileTheServerIsNotListed() {
    ClusterFacts facts = facts(placed(PLAIN, "m1"), "a", "a", "own://1");
    assertThat(Plans.ids(Plans.of(PLAIN, facts, bundle))).isEmpty();
    assertThat(changes(placed(PLAIN, "twin"), facts(PLAIN, null, null, ""), "m1")).isEmpty();
  }

  @Test
  void theClusterFileWinsForAsLongAsItHasAZone() {
    assertThat(changes(placed(OWN_ZONE, "m1"), facts(PLAIN, "a", "a", "x"), "m1"))
        .isEqualTo("label ZONE=mine;");
    assertThat(changes(placed(PLAIN, "m1"), facts(OWN_ZONE, "mine", "a", "x"), "m1"))
        .isEqualTo("label ZONE=a;");
  }

  @Test
  void aCloudControllerChoosesTheZone() {
    ClusterSpec spec = Groups.spec("", "masters: 1\ncloudProvider: external");
    assertThat(changes(placed(spec, "m1"), facts(spec, null, null, ""), "m1"))
        .isEqualTo("provider-id own://1;");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Rack 1/a", "-a", "東京", "a_", "a b"})
  void anyLocationBecomesALabelValueOfItsOwn(String location) {
    for (String text : List.of(location, location.repeat(40))) {
      String zone = new Placement(text, "", "").zone().orElseThrow();
      assertThat(zone)
          .matches("[A-Za-z0-9]([\\w.-]{0,61}[A-Za-z0-9])?")
          .isNotEqualTo(new Placement(text + " ", "", "").zone().orElseThrow());
    }
  }
}
