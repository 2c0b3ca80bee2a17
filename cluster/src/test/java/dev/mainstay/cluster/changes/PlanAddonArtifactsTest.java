package dev.mainstay.cluster.changes;

import static dev.mainstay.cluster.fixture.Plans.ids;
import static dev.mainstay.cluster.fixture.Plans.step;
import static dev.mainstay.cluster.fixture.Plans.waits;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Kind;
import dev.mainstay.bundle.addons.Pack;
import dev.mainstay.bundle.tools.ControllerProgram;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.hosts.delivery.DeliveryAction;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.steps.NodeScript;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plans that deliver the artifacts of add-ons to running nodes. */
final class PlanAddonArtifactsTest extends PlannerCase {
  private static final Artifact HELM = artifact("helm", '1', 70, Kind.BINARY, Role.MASTER);
  private static final Artifact SPEAKER =
      artifact("example.com/speaker", '2', 70, Kind.IMAGE, Role.values());
  private static final Artifact TRAEFIK =
      artifact("example.com/traefik", '3', 180, Kind.IMAGE, Role.WORKER);

  PlanAddonArtifactsTest(@TempDir Path folder) {
    super(folder);
  }

  private static Artifact artifact(
      String name, char digit, long megabytes, Kind kind, Role... roles) {
    return new Artifact(
        name,
        "v1",
        "amd64",
        String.valueOf(digit).repeat(64),
        megabytes * 1_000_000,
        "",
        kind,
        "file",
        0,
        kind == Kind.BINARY ? Pack.HELM_ON_MASTERS : "",
        Set.of(roles));
  }

  private Plan<Action> planWith(
      ClusterSpec spec, List<Artifact> addons, Consumer<FakeHost> change) {
    List<HostFacts> hosts = new ArrayList<>();
    for (NodeSpec node : spec.nodes()) {
      FakeHost host = new FakeHost(node).at(Stage.PROVISIONED, spec, bundle);
      change.accept(host);
      hosts.add(host.facts());
    }
    Map<Artifact, Path> files = new LinkedHashMap<>();
    addons.forEach(artifact -> files.put(artifact, bundle.directory()));
    return Plans.of(
        spec,
        Fixture.facts(hosts, Optional.of(Fixture.api(spec, bundle))),
        bundle.withAddons(files));
  }

  private static DeliveryAction.Deliver delivery(Plan<Action> plan, String node) {
    return (DeliveryAction.Deliver) step(plan, "hosts/deliver/" + node).action();
  }

  @Test
  void allNodesReceiveTheirArtifactsInParallelWithoutARestart() {
    Plan<Action> plan = planWith(SPEC, List.of(HELM, SPEAKER, TRAEFIK), _ -> {});

    assertThat(delivery(plan, "m1").artifacts()).containsExactly(HELM, SPEAKER);
    assertThat(delivery(plan, "w1").artifacts()).containsExactly(SPEAKER, TRAEFIK);
    assertThat(plan.steps()).allMatch(step -> step.disrupts() == Disruption.NONE);
    for (NodeSpec node : SPEC.nodes()) {
      assertThat(delivery(plan, node.name().value()).binariesWait()).isTrue();
      assertThat(step(plan, "hosts/deliver/" + node.name()).after()).isEmpty();
    }
  }

  @Test
  void runningControllersRestartOneAtATime() {
    Artifact controller =
        new Artifact(
            ControllerProgram.NAME,
            "1",
            "amd64",
            "4".repeat(64),
            1,
            "",
            Kind.ARCHIVE,
            "file",
            0,
            ControllerProgram.DIRECTORY,
            Set.of(Role.MASTER));
    Plan<Action> plan =
        planWith(
            SPEC,
            List.of(controller),
            host -> {
              if (host.node.name().value().matches("m1|m3")) {
                host.units.put("mainstay-node-failover", "active enabled");
              }
            });

    assertThat(step(plan, "hosts/deliver/m1").what()).endsWith("restart the node controller");
    assertThat(waits(plan, "hosts/deliver/m3", "hosts/deliver/m1")).isTrue();
    assertThat(step(plan, "hosts/deliver/m1").disrupts()).isEqualTo(Disruption.NONE);
    assertThat(step(plan, "hosts/deliver/m2").what()).endsWith("install them");
    assertThat(ids(plan)).doesNotContain("hosts/deliver/w1");
  }

  @Test
  void mastersWithoutWorkersGetEverythingOneAtATime() {
    Plan<Action> plan = planWith(Fixture.spec(3, 0), List.of(HELM, SPEAKER, TRAEFIK), _ -> {});

    assertThat(delivery(plan, "m2").artifacts()).containsExactly(HELM, SPEAKER, TRAEFIK);
    assertThat(waits(plan, "hosts/deliver/m2", "hosts/images/m1")).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"a, NONE", "ab, NODE"})
  void missingPartsOfTheBundleDisruptTheirNodeExceptForKubeadm(String digits, Disruption expected) {
    Plan<Action> plan =
        planWith(
            SPEC,
            List.of(HELM),
            host -> host.artifacts.removeIf(sha256 -> digits.contains(sha256.substring(0, 1))));

    assertThat(delivery(plan, "m1").binariesWait()).isFalse();
    assertThat(step(plan, "hosts/deliver/m1").disrupts()).isEqualTo(expected);
  }

  @Test
  void onlyObsoleteImagesAreUnpinned() {
    Consumer<FakeHost> installed =
        host -> {
          host.artifacts.add(SPEAKER.sha256());
          host.addonImages.add(SPEAKER.reference());
        };

    assertThat(ids(planWith(SPEC, List.of(SPEAKER), installed))).isEmpty();
    assertThat(step(planWith(SPEC, List.of(), installed), "hosts/images/unpin/w1").action())
        .isEqualTo(
            new NodeScript(
                Fixture.node(SPEC, "w1"),
                "unpinning images",
                "hosts/delivery/unpin-images",
                List.of("example.com/speaker:v1"),
                StepContext.HOST_DEADLINE));
  }
}
