package dev.mainstay.cli.text;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cli.Example;
import dev.mainstay.cluster.causes.Causes;
import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.model.Problem;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class CauseTextTest {
  private static Problem error(String what) {
    return Problem.error(Example.EXAMPLE, "m1", what, "");
  }

  @Test
  void errorsComeFirstAndAmongThemThoseThatExplainTheMost() {
    Problem notice = error("harmless").asWarning();
    Problem alone = error("unrelated");
    Problem root = error("disk is almost full").asWarning();
    Problem symptom = error("etcd is down");
    ClusterStatus status =
        new ClusterStatus(
            JsonTest.spec(),
            ClusterStatus.State.DEGRADED,
            new ClusterStatus.Etcd(1, 1, "m1", 0),
            List.of(),
            List.of(notice, alone, root, symptom),
            List.of(),
            List.of(),
            new Causes(Map.of(symptom, root), Map.of()));
    assertThat(new CauseText(status, Instant.EPOCH, false).report().toString())
        .containsSubsequence(root.what(), symptom.what(), alone.what(), notice.what());
  }
}
