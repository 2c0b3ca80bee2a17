package dev.mainstay.cluster.api;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A request to the Kubernetes API.
 *
 * @param header one header line
 * @param body JSON on one line; may be empty
 */
public record ApiRequest(String method, String path, String header, String body) {
  private static final String ACCEPT_JSON = "Accept: application/json";

  public static ApiRequest get(String path) {
    return new ApiRequest("GET", path, ACCEPT_JSON, "");
  }

  /** Lists only the metadata of objects. */
  public static ApiRequest listMetadata(String path) {
    return new ApiRequest(
        "GET", path, ACCEPT_JSON + ";as=PartialObjectMetadataList;g=meta.k8s.io;v=v1", "");
  }

  /** Lists all kinds under {@code /api} or {@code /apis}. */
  public static ApiRequest discover(String path) {
    return new ApiRequest(
        "GET", path, ACCEPT_JSON + ";g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList", "");
  }

  public static ApiRequest send(String method, String path, JsonNode body) {
    return new ApiRequest(method, path, "Content-Type: application/json", body.toString());
  }

  /** {@code type} is a media subtype, such as {@code merge-patch+json}. */
  public static ApiRequest patch(String path, String type, JsonNode body) {
    return new ApiRequest("PATCH", path, "Content-Type: application/" + type, Manifests.json(body));
  }

  /** A JSON merge patch, in which null removes a key and an array replaces the whole array. */
  public static ApiRequest merge(String path, JsonNode body) {
    return patch(path, "merge-patch+json", body);
  }

  /** Deletes {@code live}, but not a later object of the same name. */
  public static ApiRequest delete(ApiKind kind, KubeObject live) {
    ObjectNode options =
        JsonMapper.shared().createObjectNode().put("propagationPolicy", "Background");
    options.putObject("preconditions").set("uid", live.tree().at("/metadata/uid"));
    return send("DELETE", kind.path(live.id()), options);
  }

  /** Deletes an object or a collection, without waiting for its dependents. */
  public static ApiRequest delete(String path) {
    return send(
        "DELETE",
        path,
        JsonMapper.shared().createObjectNode().put("propagationPolicy", "Background"));
  }

  /** This request with one more query parameter. */
  public ApiRequest with(String name, String value) {
    return new ApiRequest(
        method,
        path + (path.contains("?") ? "&" : "?") + name + "=" + ApiKind.encode(value),
        header,
        body);
  }

  /** The body may be a Secret. */
  @Override
  public String toString() {
    return method + " " + path.replaceFirst("\\?.*", "");
  }
}
