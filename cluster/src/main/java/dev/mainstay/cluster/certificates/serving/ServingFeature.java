package dev.mainstay.cluster.certificates.serving;

import dev.mainstay.cluster.certificates.CertificateError;
import dev.mainstay.cluster.certificates.NodeCertificates;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.Observation;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.controller.requests.ReportedNames;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** Approves the serving certificates that kubelets request with {@code serverTLSBootstrap}. */
public final class ServingFeature implements Feature {
  static final String REPORTED_NAMES = "certificates/serving/reported-names";

  private static final String PHASE = "certificates/serving";
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  /** {@code rules} include the names that the Nodes report. */
  private record Requests(ServingRequests rules, List<ServingRequests.Pending> pending) {}

  @Override
  public void observe(Observation observation) {
    PlanInput input = observation.input();
    if (ServingRequests.areEnabled(input.spec())) {
      Optional<NodeSpec> master = input.facts().readyMasters(input.spec()).stream().findFirst();
      RemoteScripts remote = new RemoteScripts(observation.hosts());
      // If a query fails, nothing that depends on it is approved.
      List<JsonNode> items =
          master.flatMap(one -> new RequestObjects(remote, one).list()).orElse(List.of());
      ServingRequests rules = new ServingRequests(input.spec(), input.facts());
      if (rules.expectReportedNames()
          || !rules.pending(items).stream().allMatch(ServingRequests.Pending::isGenuine)) {
        rules =
            rules.with(
                master
                    .flatMap(
                        one -> new Queries(remote).run(one, REPORTED_NAMES, List.of(), DEADLINE))
                    .map(ReportedNames::parse)
                    .orElse(ReportedNames.NONE));
      }
      observation.record(new Requests(rules, rules.pending(items)));
    }
  }

  @Override
  public List<Problem> warnings(PlanInput input) {
    return input.find(Requests.class).stream()
        .flatMap(requests -> requests.pending().stream())
        .filter(request -> !request.isGenuine())
        .map(request ->
            Problem.warning(
                CertificateError.SERVING_REQUEST_SUSPICIOUS,
                request.node().name().value(),
                "the kubelet's request %s for a serving certificate will not be approved: %s"
                    .formatted(request.name(), request.objection()),
                "Inspect it with `kubectl describe csr %s`, then approve or deny it yourself."
                    .formatted(request.name())))
        .toList();
  }

  @Override
  public List<PlanTask> tasks() {
    return List.of(
        new PlanTask(
                Section.WORKLOADS,
                plan ->
                    plan.input().find(Requests.class).ifPresent(requests -> plan(plan, requests)))
            .reportedAs(StatusError.KUBELET_UNREACHABLE)
            .phase(PHASE, "approve kubelet serving certificates"));
  }

  private static void plan(Planning plan, Requests requests) {
    NodeCertificates seen = plan.input().get(NodeCertificates.class);
    List<NodeSpec> awaited =
        plan.spec().nodes().stream()
            .filter(node ->
                Optional.ofNullable(seen.byNode().get(node.name()))
                    .filter(its -> !requests.rules().isServed(node, its, seen.time()))
                    .isPresent())
            .toList();
    if (!awaited.isEmpty()
        || requests.rules().expectNewRequests()
        || requests.pending().stream().anyMatch(ServingRequests.Pending::isGenuine)) {
      plan.addLast(
          PHASE,
          new ApproveRequests(requests.rules(), awaited)
              .step(
                  PHASE,
                  "approve the kubelets' requests for serving certificates, after checking their"
                      + " names and addresses"));
    }
  }

  @Override
  public List<Problem> probe(Hosts hosts, ClusterState cluster) throws InterruptedException {
    return new ProbeKubelets(hosts).check(cluster.spec(), cluster.facts());
  }
}
