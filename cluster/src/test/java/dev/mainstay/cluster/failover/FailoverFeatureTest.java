package dev.mainstay.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.facts.ClusterIds;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.proxy.ProxyConfig;
import dev.mainstay.cluster.proxy.ProxyTimeouts;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.failover.FailoverSpec;
import dev.mainstay.model.file.FailoverKeys;
import dev.mainstay.ssh.SshError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FailoverFeatureTest {
  private static final ClusterSpec OFF = Fixture.spec(3, 1);
  private static final ClusterSpec ON =
      OFF.with(FailoverKeys.FAILOVER, FailoverSpec.DEFAULT.fastByDefault());
  private static final NodeSpec WORKER = Fixture.node(OFF, "w1");
  private static final String FENCED = "node.kubernetes.io/out-of-service=mainstay:NoExecute";

  @TempDir Path directory = Path.of("");

  /** A cluster whose worker has these taints. If it is not ready, it is also unreachable. */
  private ClusterFacts facts(ClusterSpec spec, boolean isReady, String... taints) {
    Bundle bundle = Fixture.bundle(directory);
    ClusterApi api = Fixture.api(spec, bundle);
    List<ClusterApi.KubeNode> nodes = new ArrayList<>(api.nodes());
    ClusterApi.KubeNode old = nodes.removeLast();
    NodeMarks marks = new NodeMarks(old.marks().labels(), Map.of(), Optional.of(List.of(taints)));
    nodes.add(
        Samples.kubeNode(
            old.name(),
            isReady,
            old.kubelet(),
            old.internalIp(),
            old.machineId(),
            old.flannelIp(),
            false,
            marks));
    return Fixture.facts(
        (isReady ? spec.nodes() : spec.masters())
            .stream()
                .map(node -> new FakeHost(node).at(Stage.PROVISIONED, spec, bundle).facts())
                .toList(),
        Optional.of(Fixture.withNodes(api, nodes)));
  }

  private Plan<Action> plan(ClusterSpec spec, ClusterFacts facts) {
    return Plans.of(spec, facts, Fixture.bundle(directory));
  }

  @Test
  void onlyANewClusterIsFastByDefault() {
    ClusterFacts empty = Fixture.facts(List.of(), Optional.empty());
    ClusterSpec refused =
        OFF.with(
            FailoverKeys.FAILOVER,
            Samples.failoverSpec(Optional.of(false), Duration.ofSeconds(30), Optional.empty()));
    assertThat(
            List.of(
                EffectiveSpec.of(OFF, empty, ClusterIds.generate()),
                EffectiveSpec.of(refused, empty, ClusterIds.generate()),
                EffectiveSpec.of(OFF, empty, "3f2b6c1e-9d4a-8c7b-a1e0-5b8d2f6a9c34"),
                EffectiveSpec.of(OFF, facts(OFF, true), ClusterIds.generate())))
        .map(spec -> spec.get(FailoverKeys.FAILOVER).isFast())
        .containsExactly(true, false, false, false);
  }

  @Test
  void switchingItOnOrOffDisruptsNothing() {
    Plan<Action> on = plan(ON, facts(OFF, true));
    Plan<Action> off = plan(OFF, facts(ON, true));
    assertThat(Plans.step(on, "hosts/configure/m1").what())
        .startsWith("install API failover for pods, the node controller;");
    assertThat(Plans.step(off, "hosts/configure/w1").what())
        .startsWith("remove API failover for pods;");
    assertThat(Stream.concat(on.steps().stream(), off.steps().stream()))
        .allMatch(step -> step.disrupts() == Disruption.NONE);
  }

  @Test
  void anApplyRemovesTheTaintsThatNoServiceWould() {
    String step = "cluster/addons/failover";
    assertThat(
            Plans.waits(
                plan(OFF, facts(ON, true, ClusterApi.KubeNode.DEAD_TAINT, FENCED)),
                step,
                "hosts/configure/m3"))
        .isTrue();
    assertThat(Plans.ids(plan(OFF, facts(OFF, false, ClusterApi.KubeNode.DEAD_TAINT, FENCED))))
        .doesNotContain(step);
    assertThat(Plans.ids(plan(ON, facts(ON, true, ClusterApi.KubeNode.DEAD_TAINT))))
        .doesNotContain(step);
  }

  @Test
  void aPersonCanFenceOnlyAnUnreachableNode() {
    assertThatThrownBy(() -> ConfirmFence.plan(ON, WORKER, facts(ON, true)))
        .hasMessageContaining("may be running");
    Failure rejected = new Failure.Unreachable(SshError.SSH_KEY_REJECTED, "rejected", "", false);
    assertThatThrownBy(() ->
            ConfirmFence.plan(
                ON, WORKER, Fixture.without(facts(ON, true), Map.of(WORKER.name(), rejected))))
        .hasMessageContaining("may be running");
    assertThat(Plans.ids(ConfirmFence.plan(ON, WORKER, facts(ON, false))))
        .containsExactly("nodes/fence/w1");
    assertThat(
            ConfirmFence.plan(ON, WORKER, facts(ON, false, ClusterApi.KubeNode.DEAD_TAINT, FENCED))
                .steps())
        .isEmpty();
  }

  @Test
  void aFenceScriptWithoutACommandIsRefused() throws IOException {
    FailoverSpec.Fence fence =
        Samples.fence(
            Files.writeString(directory.resolve("fence.sh"), "\uFEFF#!/bin/sh\r\n"), Map.of());
    FailoverSpec failover =
        Samples.failoverSpec(Optional.of(true), Duration.ofSeconds(30), Optional.of(fence));
    assertThatThrownBy(() -> FailoverFiles.fence(failover, Map.of()))
        .hasMessageContaining("contains no command");
  }

  @Test
  void aMastersChecksFollowTheRoundTrip() {
    String config =
        ProxyConfig.render(ON, Fixture.node(ON, "m1"), ProxyConfig.Mode.SELF, ProxyTimeouts.REMOTE)
            .content();
    assertThat(config).contains("timeout check 1000ms", "check inter 1000ms");
    assertThat(ProxyConfig.timeouts(config)).isEqualTo(ProxyTimeouts.REMOTE);
  }

  @Test
  void onlyThePlanThatEnablesFencingAnnouncesIt() throws IOException {
    FailoverSpec.Fence fence =
        Samples.fence(Files.writeString(directory.resolve("fence.sh"), "false"), Map.of());
    ClusterSpec fenced =
        OFF.with(
            FailoverKeys.FAILOVER,
            Samples.failoverSpec(Optional.of(true), Duration.ofSeconds(30), Optional.of(fence)));

    assertThat(FailoverFeature.startsFencing(fenced, facts(ON, true))).isTrue();
    assertThat(FailoverFeature.startsFencing(fenced, facts(fenced, true))).isFalse();
    assertThat(FailoverFeature.startsFencing(ON, facts(ON, true))).isFalse();
  }

  @Test
  void theKeysReachTheController() {
    FailoverSpec.Fence fence = new FailoverSpec.Fence(Path.of("fence.sh"), Map.of(), 2);
    ClusterSpec spec =
        OFF.with(
            FailoverKeys.FAILOVER,
            new FailoverSpec(
                Optional.of(true),
                Optional.of(Duration.ofSeconds(35)),
                Duration.ofMinutes(1),
                Optional.of(fence)));
    assertThat(FailoverFiles.settings(spec, Fixture.node(spec, "m2")))
        .isEqualTo(
            new dev.mainstay.controller.host.Settings(
                "demo", "m2", ".demo.internal", "demo.internal", 35_000, 60_000, 2, 300));
    assertThat(FailoverFiles.settings(ON, Fixture.node(ON, "m2")).deadAfterMillis()).isEqualTo(800);
  }

  @Test
  void aRepairWithoutTheRuntimeKeepsTheInstalledService() {
    NodeSpec master = Fixture.node(ON, "m1");
    NodeFiles files =
        FailoverFeature.runnableWith(Fixture.bundle(directory), ON, FailoverFiles.of(ON, Map.of()));
    assertThat(files.of(master, facts(ON, true).host(master.name()).orElseThrow()))
        .map(HostFile::path)
        .contains("/etc/mainstay/api-failover.sh")
        .noneMatch(path -> path.contains("node-failover"));
  }
}
