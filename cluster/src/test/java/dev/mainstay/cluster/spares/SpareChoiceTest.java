package dev.mainstay.cluster.spares;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SpareChoiceTest {
  private static final ClusterSpec SPEC =
      ClusterFile.decode(
              """
              name: demo
              kubernetes: 1.36.3
              masters:
                m1: {address: 192.0.2.1, labels: {topology.kubernetes.io/zone: a}}
                m2: {address: 192.0.2.2, labels: {topology.kubernetes.io/zone: b}}
                m3: {address: 192.0.2.3, pool: c}
              workers:
                w1: 192.0.2.4
                w2: {address: 192.0.2.5, pool: c}
              pools:
                c: {labels: {topology.kubernetes.io/zone: c}}
              spares:
                in-a: {address: 192.0.2.11, zone: a}
                in-c: {address: 192.0.2.12, zone: c}
                in-d: {address: 192.0.2.13, zone: d}
                worker: {address: 192.0.2.14, roles: [worker]}
                master: {address: 192.0.2.15, roles: [master]}
                pooled: {address: 192.0.2.16, pools: [c]}
                plain: {address: 192.0.2.17, pools: []}
              """,
              Path.of("cluster.yaml"),
              Path.of(""))
          .spec()
          .orElseThrow();

  @ParameterizedTest
  @CsvSource({
    "m3, in-a in-c in-d master, in-c",
    "m3, in-a in-d, in-d",
    "m3, in-a worker, in-a",
    "m3, worker plain, ''",
    "w1, in-a in-c worker, worker",
    "w1, master pooled, ''",
    "w1, in-c in-a, in-a",
    "w1, plain, plain",
    "w2, worker in-c, in-c",
    "w2, in-a pooled, pooled",
    "w2, unknown, ''"
  })
  void choosesTheBestSuitableSpare(String dead, String ready, String expected) {
    List<NodeName> names = Stream.of(ready.split(" ", -1)).map(NodeName::new).toList();

    assertThat(
            SpareChoice.of(SPEC, SPEC.nodeCalled(dead).orElseThrow(), names)
                .map(NodeName::value)
                .orElse(""))
        .isEqualTo(expected);
  }

  @Test
  void aSpareThatCannotBeAMasterIsCheckedAsAWorker() {
    assertThat(InspectSpares.machines(SPEC))
        .filteredOn(spare -> !spare.isMaster())
        .map(NodeSpec::name)
        .containsExactly(new NodeName("worker"));
  }
}
