package dev.mainstay.cluster.nodes.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All hosts except m2 require a reboot. w2 has not joined yet, and m3 is unreachable. */
final class RebootsTest {
  private static final ClusterSpec SPEC = Fixture.spec(3, 2);

  private final ClusterFacts facts;

  RebootsTest(@TempDir Path folder) {
    Bundle bundle = Fixture.bundle(folder);
    facts =
        Fixture.facts(
            Stream.of("m1", "m2", "w1", "w2")
                .map(name -> {
                  FakeHost host = FakeHost.of(SPEC, name);
                  host.wantsReboot = !name.equals("m2");
                  return (name.equals("w2") ? host : host.at(Stage.PROVISIONED, SPEC, bundle))
                      .facts();
                })
                .toList(),
            Optional.empty());
  }

  private Reboots reboots(boolean required, String... named) {
    Set<NodeName> names = Stream.of(named).map(NodeName::new).collect(Collectors.toSet());
    return Reboots.of(SPEC, facts, names, required);
  }

  @Test
  void nobodyRebootsUnaskedAndThoseWhoWaitAreNamed() {
    assertThat(reboots(false).nodes()).isEmpty();
    assertThat(reboots(false).warning().map(Problem::where)).hasValue("m1, w1");
    assertThat(reboots(false, "m1").warning().map(Problem::where)).hasValue("w1");
  }

  @Test
  void nodesThatWantItRebootBesideThoseThatAreNamed() {
    assertThat(reboots(true).nodes()).map(NodeName::value).containsOnly("m1", "w1");
    assertThat(reboots(true, "m2").nodes()).map(NodeName::value).containsOnly("m1", "m2", "w1");
    assertThat(reboots(true).warning()).isEmpty();
  }

  @Test
  void aNamedHostHasToBeANodeThatAnswers() {
    assertThatThrownBy(() -> reboots(false, "m3")).hasMessageContaining("the host is unreachable");
    assertThatThrownBy(() -> reboots(false, "w2")).hasMessageContaining("is not a node yet");
  }
}
