package dev.mainstay.cluster.autopilot;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.steps.ApiScript;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.controller.api.Page;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.controller.workloads.PodRules;
import dev.mainstay.engine.Apply.Progress;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * Deletes the Node of a replaced machine. If the machine may still run stateful pods, the Node
 * stays, because its deletion would start them a second time.
 */
record RetireNodeObject(String node) implements RunnableAction {
  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    boolean isStateful = hasStatefulPods(context.api("listing the pods of " + node));
    return new ApiScript(
            "retiring " + node, "autopilot/retire", List.of(node, isStateful ? "keep" : "delete"))
        .run(context, progress);
  }

  boolean hasStatefulPods(KubeClient api) throws InterruptedException {
    JsonNode pods =
        api.get(
            ApiRequest.get(ApiKind.POD.path(""))
                .with(
                    "fieldSelector",
                    "spec.nodeName=" + node + ",status.phase!=Succeeded,status.phase!=Failed"));
    return Page.read(pods.toString().getBytes(UTF_8), Pod.class).items().stream()
        .anyMatch(PodRules::isStateful);
  }
}
