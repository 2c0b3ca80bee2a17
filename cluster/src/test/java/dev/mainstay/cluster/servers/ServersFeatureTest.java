package dev.mainstay.cluster.servers;

import static dev.mainstay.cluster.servers.ServersFeature.FINDINGS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.servers.ServersFeature.Findings;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Problem;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ServersFeatureTest {
  @Test
  void aRebuildKeepsAllWarningsExceptThoseAboutTheServersThatItUses() {
    Problem used = Problem.warning(ServerError.SERVER_STRAY, "m1", "is not a node", "");
    Problem unused = Problem.warning(ServerError.SERVER_STRAY, "m2", "is not a node", "");
    Problem other = Problem.warning(ServerError.SERVER_OUTDATED, "m1", "is outdated", "");
    ClusterSpec spec = Fixture.spec(1, 0).with(FINDINGS, Findings.of(List.of(used, unused, other)));

    assertThat(ServersFeature.usingItsServers(spec).get(FINDINGS).warnings())
        .containsExactly(unused, other);
  }
}
