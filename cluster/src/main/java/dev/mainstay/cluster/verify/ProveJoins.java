package dev.mainstay.cluster.verify;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.checks.pods.CheckOutcomes;
import dev.mainstay.cluster.checks.pods.ClusterMessages;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.ProblemSummary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Proves that a pod on each of {@code joined} can be reached. It fails only with evidence against
 * such a node: a policy that forbids the test, or a broken older node, is none.
 */
record ProveJoins(List<NodeSpec> joined) implements RunnableAction {
  private static final int WITNESSES = 2;
  private static final Duration START = Duration.ofMinutes(2);
  private static final Duration TRAFFIC = Duration.ofSeconds(45);

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    ClusterSpec spec = context.spec();
    NodeSpec master = context.controlPlane().readyMaster();
    Optional<ClusterApi> api = context.observe().ask(master);
    // A node stays NotReady if its pod network is left to the user.
    Predicate<NodeSpec> isReady =
        node ->
            api.flatMap(seen -> seen.node(spec.kubernetesName(node)))
                .filter(ClusterApi.KubeNode::ready)
                .isPresent();
    if (joined.stream().noneMatch(isReady)) {
      progress.at("not tested, because no new node is known to be Ready");
      return false;
    }
    List<NodeSpec> nodes =
        Stream.concat(
                joined.stream().filter(isReady),
                context.facts().reachable(spec.nodes()).stream()
                    .filter(node -> !joined.contains(node))
                    .filter(isReady)
                    .limit(WITNESSES))
            .toList();
    TestPods pods = new TestPods(context.remote(), spec, master);
    try {
      List<CheckResult> failures = against(test(pods, nodes, progress));
      if (!failures.isEmpty()) {
        throw failure(context, failures);
      }
    } finally {
      pods.delete(Duration.ZERO).ifPresent(problem -> progress.at(problem.what()));
    }
    return false;
  }

  private static List<CheckResult> test(TestPods pods, List<NodeSpec> nodes, Progress progress)
      throws InterruptedException {
    try {
      pods.create(nodes, false, "");
    } catch (Failure.Failed rejected) {
      progress.at("not tested, because " + ClusterMessages.quote(rejected.what()));
      return List.of();
    }
    List<CheckResult> results = new ArrayList<>();
    TestTraffic traffic = new TestTraffic(pods, pods.start(nodes, START, results));
    results.addAll(
        traffic.send(
            server ->
                traffic.toPods(server).stream()
                    .filter(request -> request.check() == CheckResult.Check.PODS)
                    .toList(),
            TRAFFIC));
    results.stream()
        .filter(result -> result.state() == CheckResult.State.UNKNOWN)
        .findFirst()
        .ifPresent(
            result -> progress.at("not tested on " + result.node() + ": " + result.detail()));
    return results;
  }

  /** The failures of new nodes whose pod did not start, or was not reached. */
  List<CheckResult> against(List<CheckResult> results) {
    Set<String> added =
        joined.stream().map(node -> node.name().value()).collect(Collectors.toSet());
    // New nodes in a network of their own may reach only each other.
    Predicate<CheckResult> isOfNewNode = result -> added.contains(result.node());
    Set<String> witnessed =
        results.stream()
            .filter(isOfNewNode.negate())
            .map(CheckResult::target)
            .collect(Collectors.toSet());
    Set<String> unproven = new HashSet<>(added);
    results.stream()
        .filter(CheckResult::isGood)
        .filter(result -> !isOfNewNode.test(result) || !witnessed.contains(result.target()))
        .forEach(result -> unproven.remove(result.target()));
    return results.stream()
        .filter(result ->
            result.state() == CheckResult.State.FAILED
                && unproven.contains(result.target().isEmpty() ? result.node() : result.target()))
        .toList();
  }

  private static Failure failure(StepContext context, List<CheckResult> failures)
      throws InterruptedException {
    ClusterState now =
        new ClusterState(context.spec(), context.spec(), context.observe().all(context.spec()));
    List<Problem> problems =
        new ArrayList<>(
            new CheckOutcomes(context.remote(), now, context.observe().clock()).problems());
    problems.removeIf(problem -> !problem.isError());
    problems.addAll(Verification.failures(failures, !problems.isEmpty()));
    return new Failure.Failed(
        VerificationError.NEW_NODE_UNREACHABLE,
        Message.of(
            "a node has joined, but a pod on it does not start or cannot be reached\n%s",
            ProblemSummary.report(problems)),
        Message.of(
            "The node stays in the cluster. Fix the cause, then run %s.", mainstay("verify")));
  }
}
