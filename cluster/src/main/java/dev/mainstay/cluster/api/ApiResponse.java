package dev.mainstay.cluster.api;

import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/**
 * The API server's response to {@code request}.
 *
 * @param status that of HTTP; 0 if there was no complete response
 * @param text the body, without its last line break
 * @param body the same as JSON; a missing node if it is not JSON
 */
public record ApiResponse(ApiRequest request, int status, String text, JsonNode body) {
  public static ApiResponse of(ApiRequest request, int status, String text) {
    try {
      return new ApiResponse(request, status, text, JsonMapper.shared().readTree(text));
    } catch (JacksonException notJson) {
      return new ApiResponse(request, status, text, MissingNode.getInstance());
    }
  }

  /** Stands for a response that did not arrive. */
  public static ApiResponse unknown(ApiRequest request) {
    return new ApiResponse(request, 0, "", MissingNode.getInstance());
  }

  /** Whether the request succeeded and returned an object. */
  public boolean isSuccess() {
    return status / 100 == 2 && body.isObject();
  }

  public boolean isNotFound() {
    return status == 404;
  }

  public boolean isForbidden() {
    return status == 403;
  }

  public boolean isConflict() {
    return status == 409;
  }

  /** The object; empty if it is missing or unknown. */
  public Optional<JsonNode> object() {
    return Optional.of(body).filter(_ -> isSuccess());
  }

  /** The error, which may quote the body of the request. */
  public String message() {
    return body.path("message").asString("").replaceAll("[\\p{Cc} ]+", " ");
  }

  @Override
  public String toString() {
    return request + (status == 0 ? " got no response" : " returned HTTP " + status);
  }
}
