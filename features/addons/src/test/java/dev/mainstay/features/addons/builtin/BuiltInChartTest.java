package dev.mainstay.features.addons.builtin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.failover.FailoverSpec;
import dev.mainstay.model.file.FailoverKeys;
import org.junit.jupiter.api.Test;

final class BuiltInChartTest {
  @Test
  void onlyFastFailoverChangesTheTimingOfTheSpeakers() {
    ClusterSpec spec = Fixture.spec(3, 2);
    ClusterSpec fast = spec.with(FailoverKeys.FAILOVER, FailoverSpec.DEFAULT.fastByDefault());
    assertThat(BuiltInChart.objects(BuiltInAddon.LOAD_BALANCER, spec))
        .doesNotContain("config.json");
    assertThat(BuiltInChart.objects(BuiltInAddon.LOAD_BALANCER, fast))
        .contains("path: memberlist/config.json", "ProbeInterval");
  }
}
