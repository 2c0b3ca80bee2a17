package dev.mainstay.features.ingress;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.pipeline.AddonWork;
import dev.mainstay.cluster.pipeline.Milestone;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Scope;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Disruption;
import dev.mainstay.features.servers.OwnLoadBalancer;
import dev.mainstay.features.servers.OwnServers;
import dev.mainstay.features.servers.ProviderTypes;
import dev.mainstay.features.servers.providers.LoadBalancer;
import dev.mainstay.features.servers.providers.ProviderError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.provider.NodeGroups;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Adds a node to the load balancer once its Traefik is ready. A load balancer may forward to a new
 * target before its first health check.
 *
 * @param timeout the longest wait for Traefik; zero if the load balancer has no target, so that no
 *     request can be disturbed
 */
record AddTarget(NodeSpec node, Duration timeout, Purpose purpose) implements RunnableAction {
  static final String PHASE = "ingress/add-target";

  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** Decides which failures are only a warning. */
  enum Purpose {
    /** An outage of the provider must not block the other changes to existing nodes. */
    APPLY,
    /** A repair must not wait for the provider. */
    REPAIR,
    /** Growth is tried again after a failure, which does not help if the load balancer is full. */
    GROWTH;

    static Purpose of(Scope scope) {
      if (scope.includes(Scope.Work.LOAD_BALANCER)) {
        return APPLY;
      }
      return Change.scales(scope.logged().orElse(List.of())) ? GROWTH : REPAIR;
    }
  }

  static void plan(Planning plan) {
    ClusterSpec spec = plan.spec();
    Optional<LoadBalancer> balancer = OwnLoadBalancer.inUse(spec);
    if (balancer.isEmpty() || !plan.knowsApi()) {
      return;
    }
    Scope scope = plan.input().scope();
    Purpose purpose = Purpose.of(scope);
    boolean isFirst = balancer.get().targets().isEmpty();
    for (NodeSpec node : plan.facts().reachable(IngressSpec.of(spec).servingAmong(spec.nodes()))) {
      if (balancer.get().lacks(node) && (purpose == Purpose.APPLY || scope.adds(node.name()))) {
        plan.draft()
            .add(
                PHASE,
                node,
                StepReason.TARGET_MISSING,
                "add it to the load balancer" + (isFirst ? "" : " when its Traefik is ready"),
                Disruption.NONE,
                after(plan, node),
                new AddTarget(node, isFirst ? Duration.ZERO : TIMEOUT, purpose));
      }
    }
  }

  /** It runs during an upgrade of the ingress, which may stop Traefik on the current targets. */
  private static Set<String> after(Planning plan, NodeSpec node) {
    Set<String> after = plan.afterNodeUpdates();
    after.addAll(plan.after(Milestone.NETWORK_APPLIED));
    after.addAll(plan.draft().ids(node.name()));
    plan.draft().steps(AddonWork.INSTALL).stream()
        .filter(step -> step.id().equals(AddonWork.INSTALL + "/ingress"))
        .forEach(step -> after.addAll(step.after()));
    return after;
  }

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    ClusterSpec spec = context.spec();
    try {
      if (timeout.isPositive()) {
        awaitTraefik(context, progress);
      }
      return new OwnLoadBalancer(
              new OwnServers(ProviderTypes.of(spec), spec, spec.get(NodeGroups.KEY).id()))
          .add(node);
    } catch (Failure failure) {
      boolean isWarning =
          switch (purpose) {
            case APPLY ->
                context.facts().isProvisioned(node)
                    && failure.code() == ProviderError.PROVIDER_UNAVAILABLE;
            case REPAIR -> true;
            case GROWTH -> failure.code() == ProviderError.PROVIDER_REFUSED;
          };
      if (!isWarning) {
        throw failure;
      }
      progress.warn(
          "it is not a target of the load balancer until the next apply: " + failure.what());
      return false;
    }
  }

  /**
   * A new node without Traefik stops the apply before an old one leaves. Any other node is left to
   * the health check, because it would block each apply, and even its own replacement.
   */
  private void awaitTraefik(StepContext context, Progress progress) throws InterruptedException {
    String name = context.spec().kubernetesName(node).value();
    KubeClient api = context.api("waiting for Traefik");
    progress.at("waiting for Traefik");
    if (TraefikPods.await(context.remote(), api, timeout, pods -> pods.problem(name).isEmpty())) {
      return;
    }
    String limit = GoDuration.text(timeout);
    if (context.facts().isProvisioned(node)) {
      progress.warn("its Traefik is not ready after " + limit + ", so it is an unhealthy target");
    } else {
      throw new Failure.Failed(
          IngressError.INGRESS_TARGET_UNHEALTHY,
          node.name().value(),
          "was not added to the load balancer, because its Traefik is not ready after " + limit,
          Message.of(
              "Run %s to find the cause, and then run %s again.",
              mainstay("status"), mainstay("apply")));
    }
  }
}
