package dev.mainstay.features.autopilot;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.steps.ApiScript;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.controller.http.HttpKubernetes;
import dev.mainstay.controller.workloads.PodRules;
import dev.mainstay.engine.Apply.Progress;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Deletes the Node of a replaced machine. If the machine may still run stateful pods, the Node
 * stays, because its deletion would start them a second time.
 */
record RetireNodeObject(String node) implements RunnableAction {
  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    boolean isStateful = hasStatefulPods(context.api("listing the pods of " + node));
    KubeClient api = context.api("retiring " + node);

    boolean stays =
        isStateful
            && api.findNode(node).filter(found -> !found.hasTaint(Node.OUT_OF_SERVICE)).isPresent();
    // The verdict is stored on the Lease.
    api.change(List.of(ApiRequest.delete(HttpKubernetes.LEASES + "/" + node)));
    if (!stays) {
      return new ApiScript("retiring " + node, "steps/delete-nodes", List.of(node))
          .run(context, progress);
    }
    ObjectNode patch = JsonMapper.shared().createObjectNode();
    // Most DaemonSets select nodes by their operating system. Without that label, their rollouts do
    // not wait for this node.
    patch
        .withObject("/metadata/labels")
        .put(RetiredNodes.LABEL, "true")
        .put("node.kubernetes.io/exclude-from-external-load-balancers", "true")
        .putNull("kubernetes.io/os")
        .putNull("beta.kubernetes.io/os");
    api.change(List.of(ApiRequest.merge(ApiKind.NODE.path("", node), patch)));
    return true;
  }

  boolean hasStatefulPods(KubeClient api) throws InterruptedException {
    JsonNode pods =
        api.get(
            ApiRequest.get(ApiKind.POD.path(""))
                .with(
                    "fieldSelector",
                    "spec.nodeName=" + node + ",status.phase!=Succeeded,status.phase!=Failed"));
    return GoJson.items(pods, Pod.class).stream().anyMatch(PodRules::isStateful);
  }
}
