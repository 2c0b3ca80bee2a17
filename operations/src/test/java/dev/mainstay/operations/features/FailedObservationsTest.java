package dev.mainstay.operations.features;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.changes.ApplyContext;
import dev.mainstay.cluster.changes.ChangeError;
import dev.mainstay.cluster.changes.Changes;
import dev.mainstay.cluster.changes.PlanChanges;
import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeApi;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.fixture.ScriptOutputs;
import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.pipeline.Scope;
import dev.mainstay.cluster.remote.QueryError;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.model.file.ClusterFileText;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.SshError;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Records the queries of a plan, and fails each in turn. A query that is added later is included by
 * itself: without its result, no plan may do more than repair hosts, unless it is listed here as
 * advisory.
 */
final class FailedObservationsTest {
  /** A plan without these must warn. The drain itself enforces the first two. */
  private static final Set<String> ADVISORY =
      Set.of(
          "GET /apis/policy/v1/poddisruptionbudgets",
          "GET /api/v1/pods",
          "GET /metrics",
          "checks/pods/inspect");

  /** These only predict whether a join will succeed. */
  private static final Set<String> PREDICTIONS =
      Set.of(
          "hosts/preflight/listen",
          "hosts/preflight/reach",
          "hosts/preflight/stop-listening",
          "hosts/preflight/path-mtu");

  private static final String FILE =
      """
      name: demo
      kubernetes: 1.36.3
      masters: {m1: 10.77.0.11, m2: 10.77.0.12, m3: 10.77.0.13}
      containerd: {runtimes: {crun: {type: io.containerd.crun.v1}}}
      network: {encrypt: false}
      workers: {w1: 10.77.0.21, w2: 10.77.0.22}
      """;

  private static final List<Function<FakeHosts.Ran, Output>> FAILURES =
      List.of(
          _ -> new Output(1, "", "error"),
          _ -> {
            throw new Failure.Unreachable(SshError.SSH_CONNECTION_LOST, "lost", "", true);
          });

  /** Each has a step that its plan contains if all queries succeed. */
  enum Scenario {
    UNCHANGED(""),
    REMOVAL("nodes/reset/w2"),
    REPLACEMENT("nodes/delete/w2"),
    INTERRUPTED_JOIN("hosts/clean-up/w2"),
    INTERRUPTED_CREATION("masters/init/m1/finish"),
    DELETED_NODE("nodes/register/w2"),
    UPGRADE("masters/upgrade/m2"),
    KUBE_PROXY("cluster/addons/kube-proxy"),
    ENCRYPTION("secrets/keys/generate"),
    VIRTUAL_IP("cluster/addons/description");

    final String step;

    Scenario(String step) {
      this.step = step;
    }
  }

  private final Bundle bundle;
  private final Map<String, FakeHost> machines = new HashMap<>();
  private final Map<String, Function<FakeHosts.Ran, Output>> answers = new HashMap<>();
  private ClusterSpec spec = read(FILE);
  private Set<NodeName> replaced = Set.of();
  private String cluster = "";

  FailedObservationsTest(@TempDir Path directory) {
    bundle = Fixture.bundle(directory);
  }

  private static ClusterSpec read(String text) {
    return ClusterFile.decode(text, Path.of("cluster.yaml"), Path.of("")).spec().orElseThrow();
  }

  private FakeHost machine(String name) {
    return Objects.requireNonNull(machines.get(name));
  }

  private void arrange(Scenario scenario) {
    spec.nodes()
        .forEach(node ->
            machines.put(
                node.name().value(), new FakeHost(node).at(Stage.PROVISIONED, spec, bundle)));
    ClusterApi api = Fixture.api(spec, bundle);
    switch (scenario) {
      case UNCHANGED -> {}
      case REMOVAL -> spec = read(FILE.replace(", w2: 10.77.0.22", ""));
      case REPLACEMENT -> {
        machines.put("w2", FakeHost.of(spec, "w2"));
        machine("w2").machineId = "another";
        replaced = Set.of(new NodeName("w2"));
      }
      case INTERRUPTED_JOIN -> machine("w2").stage = Stage.STARTED;
      case INTERRUPTED_CREATION -> machines.values().forEach(host -> host.stage = Stage.JOINED);
      case DELETED_NODE -> api = Fixture.withNodes(api, api.nodes().subList(0, 4));
      case UPGRADE -> machine("m2").kubelet = "v1.36.1";
      case KUBE_PROXY -> spec = read(FILE + "kubeProxy: {mode: nftables}");
      case ENCRYPTION -> spec = read(FILE + "secrets: {encrypt: true}");
      case VIRTUAL_IP -> spec = read(FILE + "virtualIP: 10.77.0.10");
    }
    cluster = ScriptOutputs.of(api);
    answers.put("observe/observe", ran -> new Output(0, ScriptOutputs.of(machine(ran.node())), ""));
    Map.of(
            "observe/cluster",
            cluster,
            "encryption/usage",
            "3 identity\nend\n",
            "network/virtualip/look",
            "inspected 1\nown 10.77.0.11/24\n",
            "network/virtualip/probe",
            "free\n")
        .forEach((script, text) -> answers.put(script, _ -> new Output(0, text, "")));
  }

  private FakeHosts hosts() {
    FakeHosts hosts = new FakeHosts();
    answers.forEach(hosts::answer);
    hosts
        .api
        .list(".*/(poddisruptionbudgets|pods|persistentvolumes)")
        .answer("GET /metrics", 200, "");
    return hosts;
  }

  private Changes plan(FakeHosts hosts) throws InterruptedException {
    Observe observe = new Observe(hosts, Clock.fixed(Instant.EPOCH, ZoneOffset.UTC), Duration.ZERO);
    return new PlanChanges(hosts, observe, () -> Fixture.FRESH_ID, Map.of(), Duration.ZERO)
        .plan(
            spec,
            (_, _) -> bundle,
            ApplyContext.of(
                RunOptions.NONE
                    .replacing(replaced)
                    .drainingFor(Duration.ZERO)
                    .without(Scope.Work.ADDONS),
                Consent.Level.NONE));
  }

  /** The name of a script, or the method and path of each API request that it sends. */
  private static Stream<String> queries(FakeHosts.Ran ran) {
    return ran.script().equals("api/read")
        ? FakeApi.requests(ran.stdin()).stream().map(ApiRequest::toString)
        : Stream.of(ran.script());
  }

  /** Empty if no plan is made. */
  private Optional<Changes> planWith(String script, Function<FakeHosts.Ran, Output> answer)
      throws InterruptedException {
    FakeHosts hosts = hosts();
    hosts.answer(
        "api/read",
        ran ->
            queries(ran).anyMatch(script::equals)
                ? answer.apply(ran)
                : hosts.api.respond(ran.stdin()));
    hosts.answer(script, answer);
    try {
      return Optional.of(plan(hosts));
    } catch (Failure refused) {
      return Optional.empty();
    }
  }

  private static List<String> steps(Optional<Changes> changes) {
    return changes.stream()
        .flatMap(one -> Plans.ids(one.plan()).stream())
        .filter(id -> !id.equals(VerifyCluster.ID))
        .toList();
  }

  @ParameterizedTest
  @EnumSource
  void noStepRestsOnAFailedQuery(Scenario scenario) throws Exception {
    arrange(scenario);
    FakeHosts recorder = hosts();
    List<String> expected = Plans.ids(plan(recorder).plan());
    assertThat(expected.toString()).contains(scenario.step);
    boolean replacesPods = scenario == Scenario.UPGRADE || scenario == Scenario.KUBE_PROXY;
    for (String script :
        recorder.ran.stream().flatMap(FailedObservationsTest::queries).distinct().toList()) {
      for (Function<FakeHosts.Ran, Output> failure : FAILURES) {
        Optional<Changes> changes = planWith(script, failure);
        assertThat(steps(changes)).as(script).isSubsetOf(expected);
        if (ADVISORY.contains(script) || (script.equals("changes/admission") && !replacesPods)) {
          assertThat(changes.orElseThrow().warnings())
              .as(script)
              .extracting(Problem::code)
              .contains(QueryError.OBSERVATION_FAILED);
        } else if (!PREDICTIONS.contains(script)) {
          assertThat(steps(changes))
              .as(script)
              .allMatch(id ->
                  id.matches(
                      "hosts/(deliver|configure|images)/.*|secrets/keys/.*|masters/.*/finish"));
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void aHostThatCannotBeInspectedGetsNoStep(Scenario scenario) throws Exception {
    arrange(scenario);
    String script = "observe/observe";
    Function<FakeHosts.Ran, Output> usual = Objects.requireNonNull(answers.get(script));
    for (String node : List.of("m1", "w2")) {
      assertThat(
              steps(
                  planWith(
                      script,
                      ran -> (ran.node().equals(node) ? FAILURES.getLast() : usual).apply(ran))))
          .as(script)
          .noneMatch(id -> id.contains(node) || id.startsWith("masters/init"));
    }
  }

  @Test
  void noSingleResponseOfTheApiIsTakenForEmptyIfItIsMissing() throws Exception {
    arrange(Scenario.UNCHANGED);
    List<String> expected = Plans.ids(plan(hosts()).plan());
    List<String> keys = cluster.lines().map(line -> line.split(" ", -1)[0]).toList();
    assertThat(
            Pattern.compile("(?m)^(?:[^#\n]* )?ask (\\S+) ")
                .matcher(Scripts.script("observe/cluster"))
                .results()
                .map(match -> match.group(1))
                .filter(name -> !name.equals("\"$path\"")))
        .contains("nodes")
        .isSubsetOf(keys);
    for (String key : keys) {
      Output rest = new Output(0, cluster.replaceFirst("(?m)^" + key + " .*\n", ""), "");
      assertThat(steps(planWith("observe/cluster", _ -> rest))).as(key).isSubsetOf(expected);
    }
  }

  @Test
  void hostsAreRepairedWhileTheApiCannotBeQueried() throws Exception {
    arrange(Scenario.INTERRUPTED_JOIN);
    machine("m1").artifacts.clear();
    Optional<Changes> changes = planWith("observe/cluster", FAILURES.getFirst());
    assertThat(steps(changes)).contains("hosts/deliver/m1").doesNotContain("hosts/clean-up/w2");
    assertThat(changes.orElseThrow().isPartial()).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"UNCHANGED", "KUBE_PROXY"})
  void nothingInTheApiIsOverwrittenUntilMovedMastersAreBack(Scenario scenario) throws Exception {
    arrange(scenario);
    spec = read(ClusterFileText.of(spec).replace("10.77.0.", "10.77.9."));
    assertThat(steps(Optional.of(plan(hosts()))))
        .contains("masters/amend/m1", "workers/move/w1")
        .filteredOn(id -> id.startsWith("cluster/"))
        .containsExactly("cluster/connections");
  }

  @Test
  void aReplacementAtTheSameAddressIsNotAHostThatCannotBeInspected() throws Exception {
    arrange(Scenario.REPLACEMENT);
    assertThat(plan(hosts()).warnings())
        .extracting(Problem::code)
        .doesNotContain(ChangeError.REMOVED_HOST_UNREACHABLE);
  }
}
