package dev.mainstay.cluster.changes;

import static dev.mainstay.cluster.fixture.Plans.ids;
import static dev.mainstay.cluster.fixture.Plans.step;
import static dev.mainstay.cluster.fixture.Plans.waits;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.nodes.preparation.PrepareHost;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.file.ClusterFileText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plans for settings that only some nodes have. */
final class PlanPoolsTest extends PlannerCase {
  private final Path folder;

  PlanPoolsTest(@TempDir Path folder) {
    super(folder);
    this.folder = folder;
  }

  /** The usual cluster, in which w2 is in the pool {@code a}. */
  private ClusterSpec with(String keys) {
    String text =
        ClusterFileText.of(SPEC).replace("w2: 10.77.0.22", "w2: {address: 10.77.0.22, pool: a}")
            + keys;
    return ClusterFile.decode(text, folder.resolve("cluster.yaml"), folder).spec().orElseThrow();
  }

  private Plan<Action> changeTo(String keys) {
    return plan(with(keys), Optional.of(Fixture.api(SPEC, bundle)), allFinished());
  }

  @Test
  void aKubeletSettingOnAPoolOfOneRestartsOneKubelet() {
    Plan<Action> plan = changeTo("pools: {a: {kubelet: {maxPods: 40}}}");
    assertThat(ids(plan))
        .containsExactly(
            "hosts/configure/w2",
            "nodes/kubelet/w2",
            "cluster/addons/description",
            "cluster/verify");
    assertThat(step(plan, "hosts/configure/w2").disrupts()).isEqualTo(Disruption.NONE);
    assertThat(step(plan, "nodes/kubelet/w2").what()).contains("maxPods: 40 (was not set)");
  }

  @Test
  void aNewHostIsPreparedFirstAndWaitsForNoOtherScript() throws IOException {
    Files.writeString(folder.resolve("a.sh"), "true");
    Plan<Action> plan =
        plan(
            with("pools: {a: {host: {prepare: a.sh}}}"),
            Optional.empty(),
            SPEC.nodes().stream().map(node -> host(node.name().value())).toArray(FakeHost[]::new));
    assertThat(waits(plan, "hosts/deliver/w2", "hosts/prepare/w2")).isTrue();
    assertThat(waits(plan, "workers/join/w1", "hosts/prepare/w2")).isFalse();
  }

  @Test
  void aScriptFromWindowsGetsUnixLineEndings() throws IOException {
    Files.writeString(folder.resolve("a.sh"), "\uFEFF#!/bin/sh\r\ntrue\r\n");
    PrepareHost prepare =
        (PrepareHost)
            step(changeTo("pools: {a: {host: {prepare: a.sh}}}"), "nodes/prepare/w2").action();
    assertThat(prepare.script().orElseThrow().content()).isEqualTo("#!/bin/sh\ntrue\n");
  }

  @Test
  void aFileThatIsTooLargeIsRefused() throws IOException {
    Files.write(folder.resolve("large"), new byte[(4 << 20) + 1]);
    assertThatThrownBy(() -> changeTo("pools: {a: {host: {files: {/opt/large: large}}}}"))
        .isInstanceOf(Failure.InvalidFile.class)
        .hasMessageContaining("larger than 4 MiB");
  }

  @Test
  void aLoginRestartsContainerdNodeByNode() {
    Plan<Action> plan =
        changeTo(
            "pools: {a: {}}\ncontainerd: {registries: {r.test: {username: u, password: sesame}}}");
    assertThat(waits(plan, "hosts/configure/m2", "hosts/configure/m1")).isTrue();
    assertThat(waits(plan, "hosts/configure/w2", "hosts/configure/w1")).isTrue();
    assertThat(plan.steps()).map(Step::what).noneMatch(what -> what.contains("sesame"));
  }
}
