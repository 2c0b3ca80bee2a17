package dev.mainstay.cluster.autopilot;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.cluster.steps.ApiScript;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.controller.api.Page;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.controller.workloads.PodRules;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.NodeSpec;
import java.util.List;

/**
 * Deletes the Node of a replaced machine. If the machine may still run stateful pods, the Node
 * stays, because its deletion would start them a second time.
 */
record RetireNodeObject(String node) implements RunnableAction {
  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    NodeSpec master = context.controlPlane().readyMaster();
    String pods =
        context
            .remote()
            .run(
                master,
                "listing the pods of " + node,
                "autopilot/pods",
                List.of(node),
                StepContext.API_DEADLINE);
    boolean isStateful =
        Page.read(pods.getBytes(UTF_8), Pod.class).items().stream().anyMatch(PodRules::isStateful);
    return new ApiScript(
            "retiring " + node, "autopilot/retire", List.of(node, isStateful ? "keep" : "delete"))
        .run(context, progress);
  }
}
