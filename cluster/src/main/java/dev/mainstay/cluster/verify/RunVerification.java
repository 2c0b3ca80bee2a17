package dev.mainstay.cluster.verify;

import dev.mainstay.cluster.checks.pods.ClusterMessages;
import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.verify.CheckResult.Check;
import dev.mainstay.cluster.verify.CheckResult.State;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.engine.FanOut;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Starts a pod on each node, tests what pods need, and deletes the pods. The caller must hold the
 * cluster lock.
 */
public record RunVerification(
    Hosts hosts, Clock clock, StopSignal stop, Consumer<String> progress) {
  private static final Duration START = Duration.ofSeconds(20);
  private static final Duration TRAFFIC = Duration.ofSeconds(6);
  private static final Duration CLEANUP = Duration.ofSeconds(20);
  private static final int STREAMS_AT_ONCE = 8;
  private static final String SCHEDULED = "scheduled";
  private static final String SERVICE =
      """
      ---
      {apiVersion: v1, kind: Service, metadata: {name: echo},
        spec: {selector: {app: echo}, ports: [{port: 8080}], ipFamilyPolicy: PreferDualStack}}
      """;

  /**
   * Finds the root causes of the cluster's problems. It runs while the test pods exist, and so sees
   * a pod on each node.
   */
  public interface Diagnosis {
    List<Problem> causes() throws InterruptedException;
  }

  /** Throws {@link Failure.Failed} if it is stopped. The pods are deleted in any case. */
  public Verification run(ClusterSpec spec, Diagnosis diagnosis) throws InterruptedException {
    Instant began = clock.instant();
    ClusterFacts facts = new Observe(hosts, clock).all(spec);
    facts.requireManaged(spec);
    if (facts.api().isEmpty()) {
      return new Verification(
          spec, List.of(), diagnosis.causes(), Duration.between(began, clock.instant()));
    }
    TestPods pods =
        new TestPods(new RemoteScripts(hosts, stop), spec, facts.readyMasters(spec).getFirst());
    List<CheckResult> results = new ArrayList<>();
    List<Problem> problems = new ArrayList<>();
    try {
      test(pods, usableNodes(spec, facts, results), results);
      if (!results.stream().allMatch(CheckResult::isGood)) {
        progress.accept("Looking for the cause.");
        problems.addAll(diagnosis.causes());
        problems.addAll(Verification.failures(results, !problems.isEmpty()));
      }
    } finally {
      progress.accept("Deleting the test pods.");
      pods.delete(CLEANUP).ifPresent(problems::add);
    }
    return new Verification(spec, results, problems, Duration.between(began, clock.instant()));
  }

  private static List<NodeSpec> usableNodes(
      ClusterSpec spec, ClusterFacts facts, List<CheckResult> results) {
    List<NodeSpec> usable = new ArrayList<>();
    for (NodeSpec node : spec.nodes()) {
      if (!facts.kubeNodeMatches(spec, node, kube -> kube.ready() && !kube.isDeclaredDead())) {
        results.add(CheckResult.of(Check.START, node.name().value(), "the node is not Ready"));
      } else if (!facts.isNode(node)) {
        results.add(
            CheckResult.of(Check.START, node.name().value(), "the host cannot be inspected")
                .as(State.UNKNOWN));
      } else {
        usable.add(node);
      }
    }
    return usable;
  }

  private void test(TestPods pods, List<NodeSpec> nodes, List<CheckResult> results)
      throws InterruptedException {
    if (nodes.isEmpty()) {
      return;
    }
    progress.accept("Starting a pod on each node, in the namespace " + pods.namespace() + ".");
    TestVolume volume = new TestVolume(pods);
    Optional<CheckResult> withoutVolume;
    try {
      String image = pods.image(nodes.getLast());
      pods.create(
          nodes,
          true,
          SERVICE
              + TestPods.pod(SCHEDULED, SCHEDULED, image, "tolerations: [{operator: Exists}]", ""));
      withoutVolume = volume.create(image);
    } catch (Failure.Failed rejected) {
      results.add(
          CheckResult.of(
              Check.START,
              "",
              ClusterMessages.quote(rejected.what().lines().findFirst().orElse(""))));
      return;
    }
    TestTraffic traffic = new TestTraffic(pods, pods.start(nodes, START, results));
    progress.accept("Sending requests.");
    List<Address> service =
        pods.api().tryGet(pods.request("services/echo")).stream()
            .flatMap(found -> found.at("/spec/clusterIPs").valueStream())
            .flatMap(ip -> Address.parse(ip.asString("")).stream())
            .toList();
    if (service.isEmpty()) {
      results.add(
          CheckResult.of(Check.SERVICE, "", "the API did not return the Service")
              .as(State.UNKNOWN));
    }
    results.addAll(traffic.send(server -> traffic.toAll(server, service), TRAFFIC));
    results.addAll(streams(pods, traffic.servers()));
    results.add(scheduling(pods));
    results.add(withoutVolume.isPresent() ? withoutVolume.get() : volume.write());
  }

  private static List<CheckResult> streams(TestPods pods, List<TestPods.Server> servers)
      throws InterruptedException {
    return FanOut.map(
            servers,
            STREAMS_AT_ONCE,
            server -> {
              HostReport lines =
                  HostReport.parse(
                      new Queries(pods.remote())
                          .run(
                              pods.master(),
                              "verify/streams",
                              List.of(pods.namespace(), TestPods.name(server.node())),
                              START)
                          .orElse(""));
              String node = server.node().name().value();
              return Stream.of(Check.LOGS, Check.EXEC)
                  .map(check ->
                      lines
                          .first(check.word())
                          .map(output ->
                              CheckResult.of(
                                  check,
                                  node,
                                  output.equals("passed") ? "" : ClusterMessages.quote(output)))
                          .orElse(
                              CheckResult.of(check, node, "kubectl could not be run")
                                  .as(State.UNKNOWN)));
            })
        .stream()
        .flatMap(Function.identity())
        .toList();
  }

  private static CheckResult scheduling(TestPods pods) throws InterruptedException {
    Predicate<Pod> hasNode = pod -> !pod.node().isEmpty();
    return CheckResult.of(
        Check.SCHEDULE,
        "",
        pods.awaitPods(SCHEDULED, hasNode, TRAFFIC).values().stream().anyMatch(hasNode)
            ? ""
            : pods.whyPending(SCHEDULED));
  }
}
