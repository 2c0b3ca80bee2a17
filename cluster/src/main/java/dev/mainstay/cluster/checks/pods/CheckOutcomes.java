package dev.mainstay.cluster.checks.pods;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponses;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.QueryError;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.remote.SingleFlight;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.ProblemSummary;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that a cluster does its job, with the pods that it already has. Changes nothing.
 *
 * <pre>
 * 1. Inspect the nodes and query the API, in parallel.
 * 2. Send one probe along each path.
 * 3. If that finds an error, start again with more probes, longer timeouts and all kinds of policies.
 * 4. Report the errors that both rounds found, because pods come and go during a round.
 * </pre>
 */
public record CheckOutcomes(RemoteScripts remote, ClusterState cluster, Clock clock) {
  /** Empty while the API is unavailable. */
  public List<Problem> problems() throws InterruptedException {
    return problems(Optional.empty());
  }

  /** The same, where the first round uses an inspection that was just made. */
  List<Problem> problems(Optional<List<NodeInspection>> recent) throws InterruptedException {
    if (cluster.facts().api().isEmpty()) {
      return List.of();
    }
    List<Problem> first = round(false, recent);
    if (first.stream().noneMatch(Problem::isError)) {
      return first;
    }
    Set<String> suspected =
        first.stream()
            .filter(Problem::isError)
            .map(CheckOutcomes::subject)
            .collect(Collectors.toSet());
    return round(true, Optional.empty()).stream()
        .filter(problem -> !problem.isError() || suspected.contains(subject(problem)))
        .toList();
  }

  /** With more probes, a failed path may be reported at its other end. */
  private static String subject(Problem problem) {
    boolean isPath =
        problem.code().equals(OutcomeError.PODS_UNREACHABLE)
            || problem.code().equals(OutcomeError.DNS_FAILING);
    return problem.code().id() + (isPath ? "" : " " + problem.where());
  }

  private List<Problem> round(boolean isThorough, Optional<List<NodeInspection>> recent)
      throws InterruptedException {
    KubeClient api = api();
    ApiClock time = ApiClock.of(cluster, clock);
    ControlPlaneActivity controlPlane = new ControlPlaneActivity(api, cluster.spec(), isThorough);
    List<ApiRequest> lists =
        List.of(
            Restrictions.STANDARD, ServiceRules.SLICES, PodStarts.STARTING, PodStarts.UNSCHEDULED);
    SingleFlight<KubeClient, ApiResponses> query = new SingleFlight<>();
    query.begin(
        api,
        () ->
            api.tryRead(Stream.concat(lists.stream(), controlPlane.requests().stream()).toList()));
    List<Problem> problems = new ArrayList<>();
    List<NodeInspection> nodes =
        recent.isPresent() ? recent.get() : inspect(isThorough, problems::add);
    List<NodeInspection> ready = nodes.stream().filter(node -> node.kube().ready()).toList();
    ApiResponses responses =
        query.take(api, Duration.ofSeconds(isThorough ? 30 : 10)).orElse(ApiResponses.NONE);
    if (lists.stream().anyMatch(list -> responses.object(list).isEmpty())) {
      problems.add(
          unknown("kube-apiserver", "the leaders, the pending pods and the Service rules"));
    }
    Restrictions restrictions =
        isThorough
            ? Restrictions.query(api)
            : Restrictions.of(
                cluster.facts().api().orElseThrow().hasNetworkPolicies()
                    ? List.of(responses.object(Restrictions.STANDARD))
                    : List.of());
    NodeDefects.of(nodes).stream().flatMap(NodeDefects::problems).forEach(problems::add);
    problems.addAll(
        new PathHealth(new Queries(remote), cluster, isThorough).check(ready, restrictions));
    problems.addAll(controlPlane.problems(responses, time));
    problems.addAll(new PodStarts(api, time).problems(ready, responses));
    problems.addAll(UnschedulablePods.problems(responses.object(PodStarts.UNSCHEDULED), time));
    problems.addAll(new SystemPods(api, new Queries(remote), cluster, time).problems(nodes));
    problems.addAll(
        ServiceRules.problems(
            cluster.spec().network(), ready, responses.object(ServiceRules.SLICES), time));
    ServiceRules.unchecked(ready).ifPresent(problems::add);
    OutdatedNameservers.find(cluster, nodes, api, new Queries(remote)).ifPresent(problems::add);
    return problems;
  }

  KubeClient api() {
    return KubeClient.checking("the API", remote, cluster.facts().readyMasters(cluster.spec()));
  }

  /** Inspects the nodes that are in service, and warns about those where that fails. */
  List<NodeInspection> inspect(boolean isThorough, Consumer<Problem> warn)
      throws InterruptedException {
    List<NodeSpec> nodes = NodeInspection.nodesInService(cluster.spec(), cluster.facts());
    List<NodeInspection> seen =
        FanOut.present(
            nodes,
            node ->
                NodeInspection.query(
                    new Queries(remote), cluster.spec(), cluster.facts(), node, isThorough));
    Set<String> failed =
        nodes.stream()
            .map(node -> node.name().value())
            .collect(Collectors.toCollection(TreeSet::new));
    seen.forEach(node -> failed.remove(node.name()));
    if (!failed.isEmpty()) {
      warn.accept(
          unknown("network", "the pod network on " + ProblemSummary.names(List.copyOf(failed))));
    }
    return seen;
  }

  static Problem unknown(String where, String subject) {
    return Problem.warning(
        QueryError.OBSERVATION_FAILED,
        where,
        "could not check " + subject,
        Message.of("Run %s to test the cluster with new pods.", mainstay("verify")));
  }
}
