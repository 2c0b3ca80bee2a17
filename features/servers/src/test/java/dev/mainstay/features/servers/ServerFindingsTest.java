package dev.mainstay.features.servers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.model.Problem;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ServerFindingsTest {
  @Test
  void aRebuildKeepsAllWarningsExceptThoseAboutTheServersThatItUses() {
    Problem used = Problem.warning(ServerError.SERVER_STRAY, "m1", "is not a node", "");
    Problem unused = Problem.warning(ServerError.SERVER_STRAY, "m2", "is not a node", "");
    Problem other = Problem.warning(ServerError.SERVER_OUTDATED, "m1", "is outdated", "");
    assertThat(
            ServerFindings.of(List.of(used, unused, other)).usedBy(Fixture.spec(1, 0)).warnings())
        .containsExactly(unused, other);
  }
}
