package dev.mainstay.features.ingress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.changes.Planner;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Groups;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.Scope;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Plan;
import dev.mainstay.features.servers.providers.LoadBalancer;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.provider.NodeGroups;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/** w1 is a target of the load balancer, w2 is not, and w3 has not joined yet. */
final class AddTargetTest {
  private static final String JOINING = "w3";

  private final Bundle bundle;
  private final List<String> shown = new ArrayList<>();
  private Scope scope = Scope.EVERYTHING;

  AddTargetTest(@TempDir Path directory) {
    bundle = Fixture.bundle(directory);
  }

  private static ClusterSpec cluster(String expose) {
    return cluster("/p", expose);
  }

  private static ClusterSpec cluster(String program, String expose) {
    ClusterSpec spec =
        Groups.spec(
            program, "", "masters: 1\nworkers: 3\naddons: {ingress: {expose: " + expose + "}}");
    List<String> address = List.of("10.77.0.250");
    return spec.withNodes(
            spec.nodes().stream()
                .map(node ->
                    NodeGroups.groupOf(spec, node.name())
                        .orElseThrow()
                        .node(node.name(), "id-" + node.name())
                        .at(node.address(), node.ssh()))
                .toList())
        .with(
            LoadBalancer.KEY,
            Optional.of(
                new LoadBalancer(
                    "1",
                    Optional.empty(),
                    address,
                    address,
                    Map.of("id-w1", "unhealthy"),
                    Map.of(),
                    true)));
  }

  private ClusterSpec repairing(ClusterSpec spec) {
    scope = Scope.only(List.of(Change.replace(spec.workers().getFirst(), new NodeName(JOINING))));
    return spec;
  }

  private ClusterFacts facts(ClusterSpec spec) {
    ClusterSpec before =
        spec.withNodes(
            spec.nodes().stream().filter(node -> !node.name().value().equals(JOINING)).toList());
    return Fixture.facts(
        spec.nodes().stream()
            .map(node -> node.name().value())
            .map(name ->
                name.equals(JOINING)
                    ? FakeHost.of(spec, name)
                    : FakeHost.of(spec, name).at(Stage.PROVISIONED, spec, bundle))
            .map(FakeHost::facts)
            .toList(),
        Optional.of(Fixture.api(before, bundle)));
  }

  private Plan<Action> plan(ClusterSpec spec) {
    return Planner.plan(Plans.input(spec, facts(spec), bundle).with(scope));
  }

  /** Runs the step while only w1 has a ready Traefik. The provider's program does not exist. */
  private boolean run(ClusterSpec spec, String node) throws InterruptedException {
    FakeHosts hosts = new FakeHosts();
    hosts.api.answer(
        "GET /api/v1/namespaces/traefik/pods.*",
        200,
        """
        {"items": [{"spec": {"nodeName": "w1.demo.internal"},
                    "status": {"conditions": [{"type": "Ready", "status": "True"}]}}]}\
        """);
    StepContext context = hosts.context(spec, facts(spec), bundle);
    return new AddTarget(
            Fixture.node(spec, node), Duration.ofMillis(1), AddTarget.Purpose.of(scope))
        .run(context, shown::add);
  }

  private List<String> added(ClusterSpec spec) {
    return plan(spec).steps().stream()
        .filter(step -> step.action() instanceof AddTarget)
        .map(step -> step.node())
        .toList();
  }

  @Test
  void anApplyAddsTheMissingTargetsAfterTheirJoin() {
    ClusterSpec spec = cluster("provider");
    assertThat(added(spec)).containsExactly("w2", JOINING);
    assertThat(Plans.waits(plan(spec), AddTarget.PHASE + "/w3", "workers/join/w3")).isTrue();
  }

  @Test
  void theFirstTargetsOfAnIncompleteLoadBalancerDoNotWaitForTraefik() {
    ClusterSpec spec = cluster("provider");
    LoadBalancer empty =
        new LoadBalancer("1", Optional.empty(), List.of(), List.of(), Map.of(), Map.of(), false);
    AddTarget waiting = (AddTarget) Plans.step(plan(spec), AddTarget.PHASE + "/w2").action();
    assertThat(waiting.timeout()).isPositive();
    assertThat(
            Plans.step(
                    plan(spec.with(LoadBalancer.KEY, Optional.of(empty))), AddTarget.PHASE + "/w2")
                .action())
        .isEqualTo(new AddTarget(waiting.node(), Duration.ZERO, AddTarget.Purpose.APPLY));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'' | firewall",
        "layer4_timeout | firewall",
        "unexpected_http_status, HTTP status 400 | can connect",
        "layer7_timeout | can connect"
      })
  void theAdviceForAnUnhealthyTargetFollowsItsDetail(String detail, String advice) {
    List<String> address = List.of("10.77.0.250");
    ClusterSpec spec =
        cluster("provider")
            .with(
                LoadBalancer.KEY,
                Optional.of(
                    new LoadBalancer(
                        "1",
                        Optional.empty(),
                        address,
                        address,
                        Map.of("id-w1", "unhealthy"),
                        Map.of("id-w1", detail),
                        true)));
    TraefikPods pods =
        new TraefikPods(
            JsonMapper.shared()
                .readTree(
                    """
                    {"items": [{"spec": {"nodeName": "%s"}, "status": {"conditions": [{"type": "Ready", "status": "True"}]}}]}
                    """
                        .formatted(spec.kubernetesName(spec.workers().getFirst()).value())));
    assertThat(new TargetHealth(spec, _ -> true, pods).problems().getFirst().toString())
        .contains("Traefik is ready", detail, advice);
  }

  @Test
  void aLoadBalancerThatWasRememberedWithoutDetailsStillOpens() {
    assertThat(
            JsonMapper.shared()
                .readValue(
                    """
                    {"id": "1", "monthly": 5, "addresses": ["192.0.2.1"], "sources": ["10.0.0.1"], "targets": {"7": "healthy"}, "isComplete": true}
                    """,
                    LoadBalancer.class)
                .details())
        .isEmpty();
  }

  @Test
  void autopilotAddsOnlyItsOwnSpare() {
    assertThat(added(repairing(cluster("provider")))).containsExactly(JOINING);
  }

  @Test
  void aNewNodeWithoutTraefikStopsTheApply() {
    assertThatThrownBy(() -> run(cluster("provider"), JOINING))
        .hasMessageContaining("its Traefik is not ready");
  }

  @Test
  void anExistingNodeWithoutTraefikIsStillOfferedToTheProvider() {
    assertThatThrownBy(() -> run(cluster("provider"), "w2")).hasMessageContaining("/p");
    assertThat(shown).last().asString().contains("warning", "an unhealthy target");
  }

  @Test
  void autopilotOnlyWarnsIfTraefikOrTheProviderFails() throws InterruptedException {
    ClusterSpec spec = repairing(cluster("provider"));
    assertThat(run(spec, JOINING)).isFalse();
    assertThat(shown).last().asString().contains("until the next apply", "Traefik is not ready");
    assertThat(run(spec, "w1")).isFalse();
    assertThat(shown).last().asString().contains("until the next apply", "/p");
  }

  @Test
  void otherCommandsAndAnUnusedLoadBalancerGetNoTargets() {
    assertThat(added(cluster("nodes"))).isEmpty();
    scope = scope.without(Scope.Work.LOAD_BALANCER);
    assertThat(added(cluster("provider"))).isEmpty();
  }

  @Test
  void anOutageOfTheProviderStopsTheApplyOnlyForANewNode() throws InterruptedException {
    ClusterSpec spec = cluster("/usr/bin/false", "provider");
    assertThat(run(spec, "w2")).isFalse();
    assertThat(shown).last().asString().contains("until the next apply", "is unavailable");
    StepContext context = new FakeHosts().context(spec, facts(spec), bundle);
    assertThatThrownBy(() ->
            new AddTarget(Fixture.node(spec, JOINING), Duration.ZERO, AddTarget.Purpose.APPLY)
                .run(context, shown::add))
        .hasMessageContaining("is unavailable");
  }

  @Test
  void growthIsRepeatedAfterAnOutageButNotAfterARefusal(@TempDir Path directory) throws Exception {
    scope = Scope.only(List.of(new Change(Change.Kind.GROW, "w1", "", "")));
    assertThatThrownBy(() -> run(cluster("/usr/bin/false", "provider"), "w1"))
        .hasMessageContaining("is unavailable");

    Path program =
        Files.writeString(
            directory.resolve("provider"),
            """
            #!/bin/sh
            cat > /dev/null
            echo '{"error": {"code": "refused", "message": "it is full"}}'
            """);
    assertThat(program.toFile().setExecutable(true)).isTrue();
    assertThat(run(cluster(program.toString(), "provider"), "w1")).isFalse();
    assertThat(shown).last().asString().contains("until the next apply", "it is full");
  }
}
