package dev.mainstay.cluster.checks.pods;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.changes.Planner;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.fixture.Reports;
import dev.mainstay.cluster.gate.VolumeHandling;
import dev.mainstay.cluster.nodes.lifecycle.NodeRequests;
import dev.mainstay.cluster.nodes.upgrade.PlanUpgrade;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Observation;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.ssh.Output;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each node has one pod, whose process ID is 100 plus the third byte of its address. */
final class CheckOutcomesTest {
  private static final Instant NOW = Instant.parse("2027-01-01T12:00:00Z");
  private static final String EARLIER = NOW.minusSeconds(120).toString();
  private static final String FLANNEL = "flannel-age 60\ncni {\"plugins\": [{}]}\nsubnet yes\n";

  private final ClusterSpec spec = Fixture.spec(3, 5);
  private final FakeHosts hosts = new FakeHosts();
  private final Map<String, String> responses = new HashMap<>();
  private final Bundle bundle;
  private String onW1 = "";

  /** Gets {@code NODE PID KIND ADDRESS}. */
  private Predicate<String> isDropped = _ -> false;

  CheckOutcomesTest(@TempDir Path folder) {
    bundle = Fixture.bundle(folder);
    responses.put(
        "/apis\t",
        """
        {"items": [{"metadata": {"name": "cilium.io"}, "versions": [{"version": "v2", "resources": [{"resource": "ciliumnetworkpolicies"}]}]}]}\
        """);
    hosts.answer(
        "checks/pods/inspect",
        ran -> {
          int index = spec.nodes().indexOf(Fixture.node(spec, ran.node()));
          return new Output(
              0,
              """
              pod %d yes {"cniArgs": [["K8S_POD_NAMESPACE", "of-%s"]], "result": {"ips": [{"address": "10.244.%d.2/24"}]}}
              end ok
              """
                      .formatted(100 + index, ran.node(), index)
                  + (ran.node().equals("w1") ? onW1 : ""),
              "");
        });
    hosts.answer(
        "checks/pods/probe",
        ran ->
            new Output(
                0,
                ran.arguments().stream()
                    .skip(1)
                    .map(source -> source.split(" ", -1))
                    .flatMap(words ->
                        Stream.of(words)
                            .skip(1)
                            .map(probe -> probe.split(",", -1))
                            .map(probe ->
                                probe[0]
                                    + (isDropped.test(
                                            String.join(
                                                " ", ran.node(), words[0], probe[1], probe[2]))
                                        ? " sent\n"
                                        : " passed\n")))
                    .collect(Collectors.joining()),
                ""));
    hosts.answer(
        "api/read",
        ran ->
            new Output(
                0,
                ran.stdin()
                    .lines()
                    .skip(1)
                    .map(request ->
                        responses.entrySet().stream()
                            .filter(entry -> request.contains(entry.getKey()))
                            .map(Map.Entry::getValue)
                            .findFirst()
                            .orElse("{}"))
                    .map(body -> body + (body.contains("\n--") ? "\n" : "\n--200\n"))
                    .collect(Collectors.joining()),
                ""));
  }

  private ClusterState cluster() {
    return new ClusterState(
        spec,
        spec,
        Fixture.facts(
            spec.nodes().stream()
                .map(node -> {
                  FakeHost host = new FakeHost(node).at(Stage.PROVISIONED, spec, bundle);
                  host.runtime = Reports.runtime(Reports.clusterDns("10.96.0.10"));
                  return host.facts();
                })
                .toList(),
            Optional.of(Fixture.api(spec, bundle))));
  }

  private List<String> problems() throws InterruptedException {
    return new CheckOutcomes(new RemoteScripts(hosts), cluster(), Clock.fixed(NOW, ZoneOffset.UTC))
        .problems().stream()
            .map(problem ->
                (problem.isError() ? "" : "warning ") + problem.where() + " " + problem.code().id())
            .toList();
  }

  private void isolateThePodOnW1() {
    isDropped = probe -> probe.startsWith("w1 103 reach") || probe.endsWith("10.244.3.2");
  }

  @Test
  void aHealthyClusterGetsOneRoundWithASampleOfPeers() throws Exception {
    assertThat(problems()).isEmpty();
    assertThat(hosts.ran)
        .filteredOn(ran -> ran.script().equals("checks/pods/probe"))
        .hasSize(8)
        .allSatisfy(ran ->
            assertThat(ran.arguments().getLast().split(" ", -1))
                .filteredOn(probe -> probe.contains("reach"))
                .hasSize(4));
  }

  @Test
  void onlyTheNodeAtFaultIsReported() throws Exception {
    isolateThePodOnW1();
    assertThat(problems()).containsExactly("w1 pods-unreachable");
  }

  @Test
  void oneLostPacketIsNoProblem() throws Exception {
    AtomicInteger sent = new AtomicInteger();
    isDropped = _ -> sent.getAndIncrement() == 0;
    assertThat(problems()).isEmpty();
  }

  @Test
  void aPolicyIsNoFailure() throws Exception {
    isolateThePodOnW1();
    responses.put(
        "ciliumnetworkpolicies", "{\"items\": [{\"metadata\": {\"namespace\": \"of-w1\"}}]}");
    assertThat(problems()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"items\": [{}]}", "{}\n--503"})
  void aClusterWideOrUnknownPolicyMakesAFailureUnknown(String policies) throws Exception {
    isDropped = probe -> !probe.contains(" 1 connect");
    responses.put("ciliumnetworkpolicies", policies);
    assertThat(problems()).containsExactly("warning network observation-failed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"checks/pods/inspect", "checks/pods/probe", "api/read"})
  void aFailedQueryIsUnknown(String script) throws Exception {
    hosts.answer(script, new Output(1, "", "failed"));
    assertThat(problems()).singleElement().asString().matches("warning .* observation-failed");
  }

  @Test
  void aNodeThatCannotReachServicesIsReported() throws Exception {
    isDropped = "w1 103 connect 10.96.0.1"::equals;
    assertThat(problems()).containsExactly("w1 services-unreachable");
  }

  @Test
  void dnsThatFailsEverywhereIsOneProblem() throws Exception {
    isDropped = probe -> probe.contains(" dns ");
    assertThat(problems()).containsExactly("coredns dns-failing");
  }

  @ParameterizedTest
  @CsvSource({"29, 15, 0", "31, 15, 1", "100, 137, 0"})
  void aLeaseMayLapseForAnElection(int age, int duration, int problems) throws Exception {
    responses.put(
        "leases/kube-scheduler",
        "{\"spec\": {\"renewTime\": \"%s\", \"leaseDurationSeconds\": %d}}"
            .formatted(NOW.minusSeconds(age), duration));
    assertThat(problems()).isEqualTo(Collections.nCopies(problems, "kube-scheduler no-leader"));
  }

  @ParameterizedTest
  @CsvSource({
    "500, failed calling webhook \\\"a\\\", 1",
    "403, admission webhook \\\"a\\\" denied the request, 0"
  })
  void onlyABrokenWebhookRejectsAllPods(int status, String message, int problems) throws Exception {
    responses.put("kube-public", "{\"message\": \"%s\"}\n--%d".formatted(message, status));
    assertThat(problems()).isEqualTo(Collections.nCopies(problems, "kube-apiserver pods-rejected"));
  }

  @ParameterizedTest
  @CsvSource({"120, 120, 0", "200, 200, 1", "120, 200, 1", "5, 120, 0", "5, 200, 1"})
  void kubeProxyMustReceiveAndApplyTheLastChange(int queued, int applied, int problems)
      throws Exception {
    responses.put(
        "endpointslices",
        "{\"items\": [{\"metadata\": {\"managedFields\": [{\"time\": \"%s\"}]}}]}"
            .formatted(EARLIER));
    onW1 =
        """
        proxy queued_timestamp_seconds{ip_family="IPv4"} %se+09
        proxy timestamp_seconds{ip_family="IPv4"} %se+09
        """
            .formatted(
                (NOW.getEpochSecond() - queued) / 1e9, (NOW.getEpochSecond() - applied) / 1e9);
    assertThat(problems()).isEqualTo(Collections.nCopies(problems, "w1 service-rules-outdated"));
  }

  @ParameterizedTest
  @CsvSource({
    "FailedCreatePodSandBox, no such plugin, hostname, 500, 1",
    "FailedCreatePodSandBox, no such plugin, hostname, 60, 0",
    "FailedCreatePodSandBox, no such runtime, runtimeClassName, 500, 0",
    "FailedCreatePodSandBox, file name too long, hostname, 500, 0",
    "FailedCreatePodSandBox, cannot allocate memory, hostname, 500, 1",
    "FailedMount, secret not found, hostname, 500, 0"
  })
  void aPendingPodCountsOnlyIfTheNodeIsAtFault(
      String reason, String message, String field, int lastStart, int problems) throws Exception {
    onW1 = "last-start " + (NOW.getEpochSecond() - lastStart);
    responses.put(
        PodStarts.STARTING.path(),
        """
        {"items": [{"metadata": {"creationTimestamp": "%s"}, "status": {"startTime": "%1$s"},
          "spec": {"nodeName": "w1.demo.internal", "%s": "a"}}]}\
        """
            .formatted(EARLIER, field));
    responses.put(
        "/events",
        "{\"items\": [{\"reason\": \"%s\", \"message\": \"%s\", \"lastTimestamp\": \"%s\"}]}"
            .formatted(reason, message, NOW));
    assertThat(problems()).isEqualTo(Collections.nCopies(problems, "w1 pods-not-starting"));
  }

  private Plan<Action> plan(String... rebooted) throws InterruptedException {
    Observation observation =
        new Observation(
            hosts,
            Plans.input(spec, cluster().facts(), bundle),
            spec.kubernetes(),
            Optional.empty(),
            Optional.empty());
    new OutcomesFeature().observe(observation);
    return Planner.plan(
        observation
            .input()
            .with(
                new NodeRequests(
                    Duration.ZERO,
                    Stream.of(rebooted).map(NodeName::new).collect(Collectors.toSet()),
                    Set.of(),
                    Optional.empty(),
                    VolumeHandling.DEFAULT,
                    List.of())));
  }

  @Test
  void lostRoutesAreRepairedBeforeADrainAndDoNotBlockAutopilot() throws Exception {
    onW1 = FLANNEL + "entries 6 IPv4 routes";
    assertThat(problems()).containsExactly("w1 pod-network-damaged");
    assertThat(Plans.waits(plan("w2"), PlanUpgrade.REBOOTS + "/w2", "network/flannel/w1")).isTrue();
    assertThat(Plans.ids(plan("w1"))).doesNotContain("network/flannel/w1");
    assertThat(plan().steps())
        .allMatch(
            step -> step.reason() instanceof RepairReason || step.id().equals(VerifyCluster.ID));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {FLANNEL + "entries 7 IPv4 routes\nleaked 10.244.3.9", "flannel-age 1\ncni \n"})
  void aStartingPodOrAStartingFlannelNeedsNoRepair(String lines) throws Exception {
    onW1 = lines;
    assertThat(problems()).isEmpty();
    assertThat(plan().steps()).isEmpty();
  }

  @Test
  void anUnavailableApiServiceIsAWarning() throws Exception {
    responses.put(
        "apiservices",
        "{\"items\": [{\"status\": {\"conditions\": [{\"type\": \"Available\", \"status\":"
            + " \"False\"}]}}]}");
    assertThat(problems()).containsExactly("warning kube-apiserver api-service-unavailable");
  }

  @Test
  void serviceRulesAreUnknownWithoutMetrics() throws Exception {
    onW1 = "proxy-without-metrics 2\n";
    assertThat(problems()).isEmpty();
    onW1 = "proxy-without-metrics 60\n";
    assertThat(problems()).containsExactly("warning kube-proxy observation-failed");
  }
}
