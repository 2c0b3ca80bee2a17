package dev.mainstay.cluster.rotation;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.api.KubeClient;
import java.util.List;
import java.util.stream.Gatherers;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The service account tokens that are stored in Secrets. */
final class TokenSecrets {
  private static final ApiKind SECRET = new ApiKind("v1", "Secret", "secrets", true);

  /** All requests of a batch share one deadline. */
  private static final int BATCH_SIZE = 100;

  private TokenSecrets() {}

  /** Removes each token from its Secret, so that Kubernetes issues a new one. */
  static void reissue(KubeClient api) throws InterruptedException {
    JsonNode secrets =
        api.get(
            ApiRequest.listMetadata(SECRET.path(""))
                .with("fieldSelector", "type=kubernetes.io/service-account-token"));
    for (List<ApiRequest> batch :
        secrets
            .path("items")
            .valueStream()
            .map(TokenSecrets::removal)
            .gather(Gatherers.windowFixed(BATCH_SIZE))
            .toList()) {
      api.change(batch);
    }
  }

  private static ApiRequest removal(JsonNode secret) {
    ObjectNode patch = JsonMapper.shared().createObjectNode();
    patch.putObject("data").putNull("token");
    return ApiRequest.merge(SECRET.path(Fields.namespace(secret), Fields.name(secret)), patch);
  }
}
