package dev.mainstay.features.adoption.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.failover.FailoverSpec;
import dev.mainstay.model.file.FailoverKeys;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReleaseClusterTest {
  private final ClusterSpec spec = Fixture.spec(1, 1);
  private final Bundle bundle;
  private final FakeHost master;

  ReleaseClusterTest(@TempDir Path directory) {
    bundle = Fixture.bundle(directory);
    master = FakeHost.of(spec, "m1").at(Stage.PROVISIONED, spec, bundle);
  }

  private Plan<Action> plan(ClusterSpec file) {
    return ReleaseCluster.plan(
        file,
        Fixture.facts(
            List.of(master.facts(), FakeHost.of(spec, "w1").facts()),
            Optional.of(Fixture.api(spec, bundle))));
  }

  @Test
  void releasesOnlyTheNodesThatAreStillManaged() {
    assertThat(Plans.ids(plan(spec))).containsExactly("nodes/release/m1");
  }

  @Test
  void refusesDuringAnUpgrade() {
    master.traces.add("/var/lib/mainstay/upgrade");
    assertThatThrownBy(() -> plan(spec)).hasMessageContaining("only Mainstay can finish");
  }

  @Test
  void refusesAFileWithOtherNodes() {
    assertThatThrownBy(() -> plan(Fixture.spec(1, 0)))
        .hasMessageContaining("not in the cluster file");
    assertThatThrownBy(() -> plan(Fixture.named("other", spec)))
        .hasMessageContaining("another node");
  }

  @Test
  void thePlanNamesEachServiceThatIsRemoved() {
    assertThat(plan(spec).steps().getFirst().what())
        .contains("self-repair")
        .doesNotContain("the node controller");
    ClusterSpec fast = spec.with(FailoverKeys.FAILOVER, FailoverSpec.DEFAULT.fastByDefault());
    master.at(Stage.PROVISIONED, fast, bundle);
    assertThat(plan(fast).steps().getFirst().what()).contains("the node controller");
  }
}
