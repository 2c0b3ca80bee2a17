package dev.mainstay.cluster.ingress;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.autopilot.AutopilotFeature;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.providers.LoadBalancer;
import dev.mainstay.cluster.servers.OwnLoadBalancer;
import dev.mainstay.cluster.servers.OwnServers;
import dev.mainstay.cluster.servers.ProviderTypes;
import dev.mainstay.cluster.servers.removal.ServerRemovalFeature;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Disruption;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.model.provider.NodeGroups;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Adds a node to the load balancer once its Traefik is ready. A load balancer may forward to a new
 * target before its first health check.
 */
record AddTarget(NodeSpec node) implements RunnableAction {
  static final String PHASE = "ingress/add-target";

  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  static void plan(Planning plan) {
    ClusterSpec spec = plan.spec();
    Optional<LoadBalancer> balancer =
        spec.get(LoadBalancer.KEY)
            .filter(found -> found.isComplete() && OwnLoadBalancer.isWanted(spec));
    if (balancer.isEmpty() || !plan.knowsApi()) {
      return;
    }
    Set<String> earlier = plan.draft().ids();
    for (NodeSpec node : plan.facts().reachable(IngressSpec.of(spec).servingAmong(spec.nodes()))) {
      String server = NodeGroup.serverId(node);
      if (!server.isEmpty()
          && !balancer.get().targets().containsKey(server)
          && mayAdd(spec, node)) {
        plan.draft()
            .add(
                PHASE,
                node,
                StepReason.TARGET_MISSING,
                "add it to the load balancer when its Traefik is ready",
                Disruption.NONE,
                earlier,
                new AddTarget(node));
      }
    }
  }

  /** Only an apply changes the provider. Autopilot also does so for the node that it adds. */
  private static boolean mayAdd(ClusterSpec spec, NodeSpec node) {
    return spec.get(AutopilotFeature.OWN_CHANGES)
        .map(changes ->
            changes.stream()
                .anyMatch(change ->
                    change.kind() == Change.Kind.REPLACE
                        && change.to().equals(node.name().value())))
        .orElse(spec.get(ServerRemovalFeature.PERMIT).isPresent());
  }

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    ClusterSpec spec = context.spec();
    try {
      awaitTraefik(context, progress);
      return new OwnLoadBalancer(
              new OwnServers(ProviderTypes.of(spec), spec, spec.get(NodeGroups.KEY).id()))
          .add(node);
    } catch (Failure failure) {
      // A failed step would halt autopilot, although its repair has succeeded.
      if (spec.get(AutopilotFeature.OWN_CHANGES).isEmpty()) {
        throw failure;
      }
      progress.warn(
          "it is not a target of the load balancer until the next apply: " + failure.what());
      return false;
    }
  }

  private void awaitTraefik(StepContext context, Progress progress) throws InterruptedException {
    String name = context.spec().kubernetesName(node).value();
    KubeClient api = context.api("waiting for Traefik");
    progress.at("waiting for Traefik");
    boolean isReady =
        context
            .remote()
            .waitUpTo(TIMEOUT)
            .untilTrue(() ->
                api.tryGet(TraefikPods.QUERY)
                    .filter(list -> new TraefikPods(list).problem(name).isEmpty())
                    .isPresent())
            .unlessStopped()
            .isDone();
    if (!isReady) {
      throw new Failure.Failed(
          IngressError.INGRESS_TARGET_UNHEALTHY,
          node.name().value(),
          "was not added to the load balancer, because its Traefik is not ready after 5 minutes",
          Message.of(
              "Run %s to find the cause, and then run %s again.",
              mainstay("status"), mainstay("apply")));
    }
  }
}
