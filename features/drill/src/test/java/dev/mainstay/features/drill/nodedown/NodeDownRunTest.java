package dev.mainstay.features.drill.nodedown;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.features.drill.RunDrill;
import dev.mainstay.features.drill.Stopwatch;
import dev.mainstay.ssh.Output;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class NodeDownRunTest {
  @Test
  void deletesOldAndNewObjectsAndInjectsNothingIfTheSetupFails() {
    FakeHosts hosts = new FakeHosts();
    hosts.answer("drill/nodedown/create", new Output(1, "", "denied by a webhook"));
    RunDrill.Listener listener =
        new RunDrill.Listener() {
          @Override
          public void happened(Duration at, String what) {}

          @Override
          public void looks(Duration at, List<RunDrill.View> views) {}
        };
    NodeDownRun run =
        new NodeDownRun(
            new NodeDownRun.Inputs(
                MeasurementsTest.plan("m1"),
                listener,
                new StopSignal(),
                Stopwatch.start(System::nanoTime)),
            hosts,
            new Observe(hosts, Clock.systemUTC()));
    assertThatThrownBy(() -> run.run(() -> Fixture.facts(List.of(), Optional.empty())))
        .hasMessageContaining("denied by a webhook");
    assertThat(hosts.scripts())
        .containsExactly(
            "m2 drill/nodedown/delete", "m2 drill/nodedown/create", "m2 drill/nodedown/delete");
  }
}
