package dev.mainstay.model.yaml;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

final class NodeFileSelectionTest {
  private static Optional<String> extract(String clusterFile, String nodes) {
    return NodeFileSelection.of(clusterFile, path -> path).stream()
        .findFirst()
        .flatMap(selection -> selection.extract(nodes));
  }

  @Test
  void keepsTheEntriesOfBothGroupsWithTheirAliases() {
    assertThat(
            extract(
                    "{masters: {from: n.yaml}, workers: {from: n.yaml, output: pool}}",
                    """
                    db: sesame
                    labels: &l {v: 1.10}
                    masters: {m1: a}
                    pool: {w1: {labels: *l}}
                    """)
                .orElseThrow())
        .contains("m1: a", "v: 1.10")
        .doesNotContain("sesame", "*l");
  }

  @Test
  void leavesAPlainListOfNodesAndAFileWithAnotherUse() {
    assertThat(extract("masters: {from: n.yaml}", "{m1: a, m2: b}")).isEmpty();
    assertThat(
            extract(
                "{masters: {from: n.yaml}, host: {files: {/etc/n: n.yaml}}}",
                "{masters: {m1: a}, more: b}"))
        .isEmpty();
  }
}
