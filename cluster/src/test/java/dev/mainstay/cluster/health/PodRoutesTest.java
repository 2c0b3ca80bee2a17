package dev.mainstay.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeName;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PodRoutesTest {
  private static final ClusterSpec SPEC = Fixture.spec(1, 1);

  @TempDir private Path folder = Path.of("");

  private static ClusterApi.KubeNode node(String name, String flannelIp, String... pods) {
    return new ClusterApi.KubeNode(
        name + ".demo.internal",
        true,
        "v1.36.3",
        "10.77.0.11",
        "",
        flannelIp,
        false,
        NodeMarks.NONE,
        List.of(pods),
        false,
        "",
        "");
  }

  /** What {@code m1} lacks with {@code routes}, where w1 has pods in 10.244.2.0/24. */
  private List<String> missing(String... routes) {
    ClusterApi api =
        Fixture.withNodes(
            Fixture.api(SPEC, Fixture.bundle(folder)),
            List.of(
                node("m1", "10.77.0.11", "10.244.0.0/24"),
                node("w1", "10.77.0.21", "10.244.2.0/24"),
                // flannel never ran there
                node("w2", "", "10.244.3.0/24")));
    return PodRoutes.missing(SPEC, api, Map.of(new NodeName("m1"), List.of(routes))).stream()
        .map(ClusterHealth::line)
        .toList();
  }

  @Test
  void aNodeHasToKnowTheWayToThePodsOfOthers() {
    assertThat(missing("10.77.0.0/24", "10.244.2.0/24")).isEmpty();
    assertThat(missing("10.244.4.0/24"))
        .singleElement()
        .asString()
        .startsWith("m1: has no route to the pods of w1.demo.internal; ")
        .endsWith("spec.nodeName=m1.demo.internal`");
  }

  @Test
  void aNodeThatFlannelHasNotSaidAnythingOfIsWaitedFor() {
    ClusterApi api =
        Fixture.withNodes(
            Fixture.api(SPEC, Fixture.bundle(folder)), List.of(node("m1", "", "10.244.0.0/24")));
    assertThat(PodRoutes.missing(SPEC, api, Map.of(new NodeName("m1"), List.of())))
        .extracting(ClusterHealth::line)
        .containsExactly("m1: flannel has not started on this node");
  }

  @Test
  void oneRouteMayLeadToAllPodsAndOneToTheOwnersNetworkToNone() {
    assertThat(missing("10.244.0.0/16")).isEmpty();
    assertThat(missing("10.0.0.0/8", "torn")).hasSize(1);
  }
}
