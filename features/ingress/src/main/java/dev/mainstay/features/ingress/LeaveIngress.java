package dev.mainstay.features.ingress;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Stops Traefik on a node that leaves. A drain ignores its DaemonSet, and a reset would kill it
 * before the load balancer has noticed.
 */
record LeaveIngress(NodeSpec node) implements RunnableAction {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    String name = context.spec().kubernetesName(node).value();
    KubeClient api = context.api("stopping Traefik");
    api.change(List.of(label(name, "true")));
    if (!TraefikPods.await(
        context.remote(), api, TIMEOUT, pods -> pods.on(name).findAny().isEmpty())) {
      progress.warn("Traefik has not stopped within a minute, so some requests may fail");
    }
    return true;
  }

  private static ApiRequest label(String node, @Nullable String value) {
    ObjectNode patch = JsonMapper.shared().createObjectNode();
    patch.putObject("metadata").putObject("labels").put(IngressSpec.LEAVING, value);
    return ApiRequest.merge("/api/v1/nodes/" + node, patch);
  }

  /** Starts Traefik again on a node whose removal was abandoned. */
  record Undo(NodeSpec node) implements RunnableAction {
    @Override
    public boolean run(StepContext context, Progress progress) throws InterruptedException {
      context
          .api("starting Traefik")
          .change(List.of(label(context.spec().kubernetesName(node).value(), null)));
      return true;
    }
  }
}
