package dev.mainstay.features.autopilot;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * Rejects the writes from the kubelets of {@code nodes}, so that they cannot register again.
 * Without nodes, it removes that policy.
 */
record BlockKubelets(List<String> nodes) implements RunnableAction {
  private static final String ADMISSION = "/apis/admissionregistration.k8s.io/v1/";
  static final String POLICIES = ADMISSION + "validatingadmissionpolicies";
  static final String BINDINGS = ADMISSION + "validatingadmissionpolicybindings";
  private static final String NAME = "mainstay-retired-nodes";

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    context.api("changing the admission policy for replaced nodes").change(requests());
    return true;
  }

  List<ApiRequest> requests() {
    if (nodes.isEmpty()) {
      return List.of(
          ApiRequest.delete(BINDINGS + "/" + NAME), ApiRequest.delete(POLICIES + "/" + NAME));
    }
    List<JsonNode> objects = Manifests.documents(manifest());
    return List.of(apply(POLICIES, objects.getFirst()), apply(BINDINGS, objects.getLast()));
  }

  private static ApiRequest apply(String collection, JsonNode object) {
    return ApiRequest.patch(collection + "/" + NAME, "apply-patch+yaml", object)
        .with("fieldManager", "mainstay")
        .with("force", "true");
  }

  private String manifest() {
    String metadata =
        "{name: %s, labels: {%s: 'true'}, annotations: {mainstay.dev/nodes: '%s'}}"
            .formatted(NAME, RetiredNodes.LABEL, String.join(" ", nodes));
    String users =
        nodes.stream().map(node -> "'system:node:" + node + "'").collect(Collectors.joining(","));
    return """
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicy
    metadata: %1$s
    spec:
      matchConstraints:
        resourceRules:
        - apiGroups: ['', certificates.k8s.io, coordination.k8s.io, storage.k8s.io]
          apiVersions: ['*']
          operations: [CREATE, UPDATE, DELETE]
          resources: [nodes, nodes/status, pods, pods/status, pods/eviction, serviceaccounts/token,
            persistentvolumeclaims/status, certificatesigningrequests, leases, csinodes]
      matchConditions:
      - {name: retired, expression: "request.userInfo.username in [%2$s]"}
      validations:
      - {expression: 'false', reason: Forbidden, message: Mainstay has replaced this node with a spare.}
    ---
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicyBinding
    metadata: %1$s
    spec: {policyName: %3$s, validationActions: [Deny]}
    """
        .formatted(metadata, users, NAME);
  }
}
