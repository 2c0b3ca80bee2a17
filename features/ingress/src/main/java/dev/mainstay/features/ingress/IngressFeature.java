package dev.mainstay.features.ingress;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.facts.HostService;
import dev.mainstay.cluster.network.wireguard.WireGuardFeature;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.Milestone;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.pipeline.StatusProbe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.controller.acme.AcmeState;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Plan;
import dev.mainstay.features.servers.providers.LoadBalancer;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The keys {@code expose} and {@code https} of the add-on {@code ingress}, and its routes. */
public final class IngressFeature implements Feature {
  private static final String LEAVE = "ingress/leave";
  private static final String RETURN = "ingress/return";
  private static final ApiRequest REDIRECT =
      ApiRequest.get(
          "/apis/traefik.io/v1alpha1/namespaces/traefik/ingressroutes/redirect-to-https");

  @Override
  public Optional<Class<? extends Feature>> precedes() {
    return Optional.of(WireGuardFeature.class);
  }

  @Override
  public NodeFiles files(ClusterSpec spec) {
    boolean hasHttps = IngressSpec.of(spec).https().isPresent();
    String script = hasHttps ? Scripts.onHost("ingress/acme") : "";
    return (node, host) ->
        hasHttps && node.isMaster()
            ? HostService.ACME.files(
                "certificates of the ingress",
                script.replace("@NAME@", spec.dnsName(node).value()),
                "OnActiveSec=30s\nOnUnitActiveSec=90s\nRandomizedDelaySec=30s\nAccuracySec=1s\n")
            : HostService.ACME.absent().stream()
                .filter(file -> host.installed().hasFile(file.path()))
                .toList();
  }

  @Override
  public List<Problem> warnings(PlanInput input) {
    return Stream.concat(
            assess(input.cluster()).stream(),
            input
                .facts()
                .recorded()
                .flatMap(before -> PublicAddresses.change(before, input.spec()))
                .stream())
        .toList();
  }

  @Override
  public List<Problem> assess(ClusterState cluster) {
    List<Problem> problems = new ArrayList<>(HostPorts.problems(cluster.spec(), cluster.facts()));
    IngressSpec.of(cluster.spec()).https().flatMap(HttpsWarnings::contact).ifPresent(problems::add);
    if (LoadBalancer.isAwaited(cluster.spec())) {
      problems.add(
          Problem.warning(
              IngressError.LOAD_BALANCER_UNKNOWN,
              "addons.ingress.expose",
              "the load balancer is missing or incomplete, or the provider could not be queried",
              Message.of(
                  "Run %s while the provider is available. Until then, Mainstay changes no"
                      + " add-on.",
                  mainstay("apply"))));
    }
    return problems;
  }

  @Override
  public List<Problem> review(Hosts hosts, PlanInput input, Plan<Action> plan)
      throws InterruptedException {
    Optional<Problem> warning =
        input
            .facts()
            .recorded()
            .flatMap(before -> IngressSpec.of(before).https())
            .flatMap(before ->
                IngressSpec.of(input.spec())
                    .https()
                    .flatMap(after -> HttpsWarnings.firstRedirect(before, after)));
    try {
      return warning.isPresent() && api(hosts, input.spec(), input.facts()).find(REDIRECT).isEmpty()
          ? List.of(warning.get())
          : List.of();
    } catch (Failure unknown) {
      return List.of(Queries.unchecked("addons.ingress.https", "the redirect to HTTPS"));
    }
  }

  @Override
  public List<PlanTask> tasks() {
    return List.of(
        new PlanTask(Section.START, IngressFeature::leave)
            .repairsNothing()
            .phase(
                LEAVE, "stop serving the ingress on the drained nodes", Milestone.SERVERS_RELEASED),
        new PlanTask(Section.WORKLOADS, IngressFeature::returnNodes)
            .phase(RETURN, "serve the ingress again"),
        new PlanTask(Section.WORKLOADS, AddTarget::plan)
            .reportedAs(IngressError.INGRESS_TARGET_UNHEALTHY)
            .phase(AddTarget.PHASE, "add nodes to the load balancer"));
  }

  private static void leave(Planning plan) {
    for (NodeRemoval removal : plan.facts().removals()) {
      NodeSpec node = removal.node();
      // Only the stored configuration has the labels and taints of a node that has left the file.
      boolean serves =
          plan.facts()
              .recorded()
              .filter(stored ->
                  IngressSpec.of(stored)
                      .isServedBy(stored.node(node.name()).orElse(node), stored.nodes()))
              .isPresent();
      if (serves && removal.serves() && removal.hasNode()) {
        plan.draft()
            .add(
                LEAVE,
                node,
                StepReason.NODE_UNWANTED,
                "stop Traefik after it has finished its requests",
                Disruption.NODE,
                plan.draft().ids(node.name()),
                new LeaveIngress(node));
      }
    }
  }

  private static void returnNodes(Planning plan) {
    for (NodeSpec node : plan.spec().nodes()) {
      if (!plan.facts().isLeaving(node)
          && plan.facts()
              .kubeNode(plan.spec(), node)
              .filter(seen -> seen.marks().labels().containsKey(IngressSpec.LEAVING))
              .isPresent()) {
        plan.draft()
            .add(
                RETURN,
                node,
                StepReason.REMOVAL_ABANDONED,
                "start Traefik again",
                Disruption.NONE,
                plan.afterNodeUpdates(),
                new LeaveIngress.Undo(node));
      }
    }
  }

  @Override
  public StatusProbe statusProbe(Hosts hosts, Clock clock) {
    return (cluster, _) -> {
      if (!cluster.spec().has(BuiltInAddon.INGRESS) || cluster.facts().api().isEmpty()) {
        return new StatusProbe.Findings(List.of());
      }
      try {
        return new StatusProbe.Findings(
            problems(hosts, cluster.spec(), cluster.facts(), clock.instant()));
      } catch (Failure unknown) {
        return new StatusProbe.Findings(List.of(unknown.asProblem().asWarning()));
      }
    };
  }

  private static KubeClient api(Hosts hosts, ClusterSpec spec, ClusterFacts facts) {
    return KubeClient.checking(
        "the ingress", new RemoteScripts(hosts), Observe.ready(spec, facts.hosts()));
  }

  private static List<Problem> problems(
      Hosts hosts, ClusterSpec spec, ClusterFacts facts, Instant now) throws InterruptedException {
    KubeClient api = api(hosts, spec, facts);
    List<Problem> routes = new CheckRoutes(api, IngressSpec.of(spec).https()).problems();
    if (IngressSpec.of(spec).equals(IngressSpec.NONE)) {
      return routes;
    }
    List<ApiResponse> responses =
        api.read(List.of(TraefikPods.QUERY, ApiRequest.get(AcmeState.PATH)));
    List<Problem> problems =
        new ArrayList<>(
            new TargetHealth(
                    spec,
                    node ->
                        facts.kubeNode(spec, node).filter(ClusterApi.KubeNode::ready).isPresent(),
                    new TraefikPods(api.require(responses.getFirst())))
                .problems());
    IngressSpec.of(spec)
        .https()
        .ifPresent(https -> {
          AcmeState state =
              responses.getLast().isNotFound()
                  ? AcmeState.NONE
                  : AcmeState.of(api.require(responses.getLast()));
          problems.addAll(new DomainHealth(https, PublicAddresses.of(spec), state, now).problems());
        });
    problems.addAll(routes);
    return problems;
  }
}
