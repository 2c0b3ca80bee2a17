package dev.mainstay.cluster.spares;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.changes.Planner;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeError;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.hosts.preflight.Preflight;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.Observation;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Role;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SparesTest {
  private static final NodeSpec NODE = Fixture.node("s1", Role.MASTER, "10.77.0.31");
  private static final ClusterSpec SPEC = Fixture.spec(1, 1).withSpares(List.of(NODE));

  private final Bundle bundle;
  private final ClusterFacts facts;
  private final FakeHost host = new FakeHost(NODE);
  private SpareRecord recorded = SpareRecord.NONE;

  SparesTest(@TempDir Path directory) {
    bundle = Fixture.bundle(directory);
    facts =
        Fixture.facts(
            SPEC.nodes().stream()
                .map(node -> new FakeHost(node).at(Stage.PROVISIONED, SPEC, bundle).facts())
                .toList(),
            Optional.of(Fixture.api(SPEC, bundle)));
  }

  private Spare spare(ClusterSpec spec) {
    return Spare.of(spec, NODE, host.facts(), recorded).checked(spec, facts);
  }

  private Plan<Action> plan() {
    return Planner.plan(
        Plans.input(SPEC, facts, bundle).with(new SparesFeature.Usable(List.of(spare(SPEC)))));
  }

  private void prepare() {
    SpareRecord wanted = ((PrepareSpare) Plans.step(plan(), "spares/prepare/s1").action()).wanted();
    recorded =
        SpareRecord.parse(
            "identity " + wanted.identityFile().content() + wanted.artifactsFile().content());
    host.artifacts.addAll(wanted.artifacts());
    host.files.put(HostPaths.SPARE, "digest");
    host.units.put("containerd", "active enabled");
  }

  @Test
  void aSpareIsReadyUntilAnUpgradeOrTheLossOfAnArtifact() {
    assertThat(Plans.ids(plan())).containsExactly("spares/prepare/s1");
    prepare();
    assertThat(plan().isEmpty()).isTrue();
    assertThat(spare(SPEC).state()).isEqualTo(Spare.State.READY);
    assertThat(spare(SPEC.with(new KubernetesVersion(1, 36, 8))).state())
        .isEqualTo(Spare.State.UNPREPARED);
    host.artifacts.remove("e".repeat(64));
    assertThat(spare(SPEC).state()).isEqualTo(Spare.State.UNPREPARED);
  }

  @Test
  void aPreparedSpareJoinsInEitherRoleWithoutADelivery() {
    prepare();
    for (Role role : Role.values()) {
      ClusterSpec grown =
          SPEC.withSpares(List.of())
              .withNodes(
                  Stream.concat(
                          SPEC.nodes().stream(), Stream.of(Fixture.node("s1", role, "10.77.0.31")))
                      .toList());
      ClusterFacts all =
          facts.leaving(spare(SPEC).addedTo(facts.hosts().values()).hosts(), List.of());
      Plan<Action> plan = Plans.of(grown, all, bundle);
      assertThat(Preflight.check(grown, all)).isEmpty();
      assertThat(Plans.ids(plan))
          .contains(role.word() + "s/join/s1")
          .doesNotContain("hosts/deliver/s1", "hosts/images/s1");
      assertThat(Plans.step(plan, "hosts/configure/s1").action().writtenFiles())
          .contains(HostFile.absent(HostPaths.SPARE));
    }
  }

  @Test
  void aCloneOfANodeIsUnfit() {
    host.machineId = "id-of-w1";
    assertThat(spare(SPEC).state()).isEqualTo(Spare.State.UNFIT);
    assertThat(spare(SPEC).warnings()).isNotEmpty().noneMatch(Problem::isError);
  }

  @Test
  void theMachinesOfOthersAreNeitherPreparedNorReset() {
    prepare();
    assertThat(spare(SPEC).belongsTo(Optional.of(Fixture.ID))).isTrue();
    assertThat(spare(SPEC).belongsTo(Optional.of("other"))).isFalse();
    assertThat(spare(Fixture.named("other", SPEC)).state()).isEqualTo(Spare.State.IN_USE);
    host.traces.add("/var/lib/etcd/member");
    assertThat(spare(SPEC).isUsable()).isFalse();
    assertThat(spare(SPEC).belongsTo(Optional.of(Fixture.ID))).isFalse();
  }

  @Test
  void anUnreachableSpareIsAnErrorOnlyInACheck() throws InterruptedException {
    FakeHosts hosts = new FakeHosts();
    hosts.cut("s1", new Failure.Unreachable(FakeError.HOST_DOWN, "down", "", true));
    Observation observation =
        new Observation(
            hosts,
            Plans.input(SPEC, facts, bundle),
            SPEC.kubernetes(),
            Optional.empty(),
            Optional.empty());
    new SparesFeature().observe(observation);
    assertThat(observation.warnings()).map(Problem::isError).containsExactly(false);
    assertThat(Planner.plan(observation.input()).isEmpty()).isTrue();
    assertThat(
            new SparesFeature()
                .preflight(hosts, observation.input().cluster(), Feature.Purpose.CHECK))
        .map(Problem::isError)
        .containsExactly(true);
    assertThat(new InspectSpares(hosts, Clock.systemUTC()).ready(SPEC)).isEmpty();
  }
}
