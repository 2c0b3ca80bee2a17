package dev.mainstay.model.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.Problem;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class MarksReaderTest {
  private static ClusterFile.Decoded read(String node) {
    return ClusterFile.decode(
        """
        name: demo
        kubernetes: 1.36.3
        masters:
          m1: {address: 192.0.2.11, %s}
        """
            .formatted(node),
        Path.of("cluster.yaml"),
        Path.of("/home/ada"));
  }

  private static NodeMarks marks(String node) {
    ClusterFile.Decoded decoded = read(node);
    assertThat(decoded.problems()).isEmpty();
    return decoded.spec().orElseThrow().masters().getFirst().marks();
  }

  private static List<String> problems(String node) {
    return read(node).problems().stream().map(Problem::what).toList();
  }

  @Test
  void readsLabelsAnnotationsAndTaintsHoweverTheyAreWritten() {
    assertThat(
            marks(
                "labels: {zone: a, example.com/gpu: true}, annotations: {owner: 'Ada, ext. 12'},"
                    + " taints: ['gpu=yes:NoSchedule', 'old:NoExecute',"
                    + " {key: disk, value: slow, effect: PreferNoSchedule}]"))
        .isEqualTo(
            new NodeMarks(
                Map.of("zone", "a", "example.com/gpu", "true"),
                Map.of("owner", "Ada, ext. 12"),
                Optional.of(
                    List.of("gpu=yes:NoSchedule", "old:NoExecute", "disk=slow:PreferNoSchedule"))));
    assertThat(marks("taints: []").taints()).hasValue(List.of());
    assertThat(marks("labels: {}")).isEqualTo(NodeMarks.NONE);
  }

  @Test
  void namesWhatKubernetesWouldRefuse() {
    assertThat(problems("labels: {zone: 'a b', -x: a, a/b/c: d, kubernetes.io/hostname: m1}"))
        .containsExactly(
            "masters.m1.labels.zone: \"a b\" is not a valid label value",
            "masters.m1.labels.-x: \"-x\" is not a valid key for a label, annotation or taint",
            "masters.m1.labels.a/b/c: \"a/b/c\" is not a valid key for a label, annotation or"
                + " taint",
            "masters.m1.labels.kubernetes.io/hostname: this label cannot be set, because the"
                + " kubelet sets it to the node name");
    assertThat(problems("taints: [gpu=yes, 'gpu:Never', {key: a, effect: no}]"))
        .containsExactly(
            "masters.m1.taints[0]: the taint does not specify an effect",
            "masters.m1.taints[1]: \"Never\" is not a valid taint effect",
            "masters.m1.taints[2]: \"no\" is not a valid taint effect");
  }

  @Test
  void theClustersOwnFileKeepsThem() {
    ClusterSpec spec =
        read("labels: {zone: a}, annotations: {a: b}, taints: ['x:NoSchedule']")
            .spec()
            .orElseThrow();
    assertThat(
            ClusterFile.decode(ClusterFileText.of(spec), Path.of("cluster.yaml"), Path.of("/"))
                .spec())
        .hasValue(spec);
  }
}
