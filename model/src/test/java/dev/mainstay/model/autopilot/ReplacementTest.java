package dev.mainstay.model.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.file.ClusterFileText;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a spare inherits from the node that it replaces. */
final class ReplacementTest {
  private static final String FILE =
      """
      name: demo
      kubernetes: 1.36.3
      masters: {m1: 192.0.2.1}
      workers:
        w1:
          address: 192.0.2.2
          pool: east
          replace: true
          labels: &shared
            team: shop
            topology.kubernetes.io/zone: c
            topology.rook.io/rack: r1
        w2: {address: 192.0.2.3, pool: east, omitLabels: [disk]}
        w3: {address: 192.0.2.4, replace: false, labels: *shared}
      pools:
        east:
          replace: false
          labels: {disk: ssd, topology.kubernetes.io/zone: b, failure-domain.beta.kubernetes.io/region: east}
      spares:
        s1: {address: 192.0.2.11, zone: a, roles: [worker], pools: [east]}
        s2: {address: 192.0.2.12, pools: []}
      """;

  private static ClusterFile.Decoded decode(String text) {
    return ClusterFile.decode(text, Path.of("cluster.yaml"), Path.of("/home"));
  }

  private static ClusterSpec spec(String text) {
    return decode(text)
        .spec()
        .orElseThrow(() -> new AssertionError(text + decode(text).problems()));
  }

  private static List<Change> replace(String node, String spare) {
    return List.of(new Change(Change.Kind.REPLACE, node, "", spare));
  }

  @Test
  void theValueOfANodeOverridesThatOfItsPoolAndIsInherited() {
    ClusterSpec spec = Change.apply(replace("w1", "s1"), spec(FILE));

    assertThat(spec.nodes()).map(spec::isReplaceable).containsExactly(true, true, false, false);
  }

  @Test
  void aSpareKeepsItsOwnZoneAndInheritsNoTopology() {
    assertThat(labels("w1", "s1"))
        .isEqualTo(Map.of("team", "shop", "disk", "ssd", NodeMarks.ZONE, "a"));
    assertThat(labels("w1", "s2")).isEqualTo(Map.of("team", "shop", "disk", "ssd"));
  }

  private static Map<String, String> labels(String node, String spare) {
    NodeSpec successor =
        Change.apply(replace(node, spare), spec(FILE)).nodeCalled(spare).orElseThrow();
    return successor.marks().labels();
  }

  @ParameterizedTest
  @CsvSource({"m1,s1", "m1,s2", "w1,s1", "w1,s2", "w2,s1", "w2,s2", "w3,s1", "w3,s2"})
  void theStoredAndTheEditedFileHaveTheSameResult(String node, String spare) {
    // An anchor that another entry uses is left to a person.
    String file = node.equals("w1") ? FILE.replace(" &shared", "").replace("*shared", "{}") : FILE;
    ClusterSpec expected = Change.apply(replace(node, spare), spec(file));
    ClusterFileEdits.Result edited = ClusterFileEdits.apply(file, replace(node, spare));

    assertThat(edited.manual()).isEmpty();
    assertThat(spec(edited.text())).as(edited.text()).isEqualTo(expected);
    assertThat(spec(ClusterFileText.of(expected))).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "[worker] | [] | must list master, worker or both",
        "[worker] | [worker, etcd] | must list master, worker or both",
        "pools: [east] | pools: [west] | there is no pool",
        "zone: a, | zone: a b, | is not a valid label value",
        "zone: a, | replace: false, | unknown key"
      })
  void refusesAnInvalidSpare(String valid, String invalid, String message) {
    assertThat(decode(FILE.replace(valid, invalid)).problems())
        .singleElement()
        .asString()
        .contains(message);
  }
}
