package dev.mainstay.cluster.changes;

import static dev.mainstay.cluster.fixture.Plans.ids;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A cluster of three masters and two workers for tests of the planner. */
abstract class PlannerCase {
  static final ClusterSpec SPEC = Fixture.spec(3, 2);

  final Bundle bundle;

  PlannerCase(Path folder) {
    bundle = Fixture.bundle(folder);
  }

  FakeHost host(String name) {
    return FakeHost.of(SPEC, name);
  }

  FakeHost host(String name, Stage stage) {
    return host(name).at(stage, SPEC, bundle);
  }

  /** All hosts of {@code SPEC}, as apply leaves them. */
  FakeHost[] allFinished() {
    return SPEC.nodes().stream()
        .map(node -> host(node.name().value(), Stage.PROVISIONED))
        .toArray(FakeHost[]::new);
  }

  Plan<Action> plan(ClusterSpec spec, Optional<ClusterApi> api, FakeHost... hosts) {
    return Plans.of(
        spec,
        Fixture.facts(java.util.Arrays.stream(hosts).map(FakeHost::facts).toList(), api),
        bundle);
  }

  /** A plan for a living cluster of {@code SPEC}. */
  Plan<Action> change(FakeHost... hosts) {
    return plan(SPEC, Optional.of(Fixture.api(SPEC, bundle)), hosts);
  }

  /** A plan where no API answers. */
  Plan<Action> found(FakeHost... hosts) {
    return plan(SPEC, Optional.empty(), hosts);
  }

  Changes changes(Plan<Action> plan) {
    return new Changes(
        SPEC,
        Fixture.facts(List.of(), Optional.empty()),
        bundle,
        List.of(),
        plan,
        List.of(),
        Optional.empty(),
        List.of());
  }

  static boolean has(Plan<Action> plan, String id) {
    return ids(plan).contains(id);
  }

  void refuses(String message, Optional<ClusterApi> api, FakeHost... hosts) {
    assertThatThrownBy(() -> plan(SPEC, api, hosts))
        .isInstanceOfSatisfying(
            Failure.Refused.class, refused -> assertThat(refused.exitCode()).isEqualTo(6))
        .hasMessageContaining(message);
  }
}
