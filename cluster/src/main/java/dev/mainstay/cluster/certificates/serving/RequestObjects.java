package dev.mainstay.cluster.certificates.serving;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads and approves the CertificateSigningRequests for the serving certificates of kubelets. */
record RequestObjects(RemoteScripts remote, NodeSpec master) {
  private static final ApiKind KIND =
      new ApiKind(
          "certificates.k8s.io/v1",
          "CertificateSigningRequest",
          "certificatesigningrequests",
          false);

  /** Empty if the query fails. */
  Optional<List<JsonNode>> list() {
    try {
      return Optional.of(
          new ApiLists("the requests of kubelets", remote, List.of(master))
              .items(
                  ApiRequest.get(KIND.path(""))
                      .with("fieldSelector", "spec.signerName=kubernetes.io/kubelet-serving")));
    } catch (Failure unknown) {
      return Optional.empty();
    }
  }

  /**
   * Approves pending requests from {@link #list}, and returns whether all succeeded. The API server
   * rejects an approval if the object has changed since it was listed.
   *
   * @throws Failure.Locked if the run has lost the cluster lock
   */
  boolean approve(List<JsonNode> requests) throws InterruptedException {
    try {
      return KubeClient.doing("approving the requests of kubelets", remote, master)
          .write(requests.stream().map(RequestObjects::approval).toList())
          .stream()
          .allMatch(ApiResponse::isSuccess);
    } catch (Failure.Failed | Failure.Unreachable unavailable) {
      return false;
    }
  }

  private static ApiRequest approval(JsonNode request) {
    ObjectNode approved =
        ((ObjectNode) request.deepCopy())
            .put("apiVersion", KIND.apiVersion())
            .put("kind", KIND.kind());
    approved
        .putObject("status")
        .putArray("conditions")
        .addObject()
        .put("type", "Approved")
        .put("status", "True")
        .put("reason", "MainstayApprove")
        .put("message", "Mainstay has checked the names and addresses of this request.");
    return ApiRequest.send("PUT", KIND.path("", Fields.name(request)) + "/approval", approved);
  }
}
