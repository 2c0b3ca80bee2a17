package dev.mainstay.cluster.facts;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ChangedFileTest {
  @Test
  void manyChangesAreCounted() {
    assertThat(new ChangedFile("/f", List.of("a"), List.of("b", "c", "d", "e")))
        .hasToString(
            "/f was edited manually: removed \"a\", added \"b\", added \"c\" and 2 more lines");
    assertThat(new ChangedFile("/f", List.of(), List.of("b", "c", "d", "e")).toString())
        .endsWith("and 1 more line");
  }

  @Test
  void aFlagThatTheClusterFileHasByNowIsNoDifference() {
    ChangedFile file =
        new ChangedFile(
            "/etc/kubernetes/manifests/kube-scheduler.yaml",
            List.of("--bind-address=127.0.0.1"),
            List.of("--bind-address=0.0.0.0", "--v=2"));
    assertThat(file.component()).isEqualTo("kube-scheduler");
    assertThat(file.onlySets(Map.of("bind-address", "0.0.0.0", "v", "2", "profiling", "false")))
        .isTrue();
    assertThat(file.onlySets(Map.of("bind-address", "0.0.0.0"))).isFalse();
    assertThat(file.onlySets(Map.of("bind-address", "0.0.0.0", "v", "3"))).isFalse();
    assertThat(new ChangedFile("/f", List.of("--a=1"), List.of("--v=2")).onlySets(Map.of("v", "2")))
        .isFalse();
    assertThat(new ChangedFile("/f", List.of(), List.of()).onlySets(Map.of())).isFalse();
  }
}
