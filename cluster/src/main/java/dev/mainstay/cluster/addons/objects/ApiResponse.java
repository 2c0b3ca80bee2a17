package dev.mainstay.cluster.addons.objects;

import tools.jackson.databind.JsonNode;

/** The API server's response to {@code request}. A body that is not JSON is a missing node. */
public record ApiResponse(ApiRequest request, int status, JsonNode body) {
  public boolean isSuccess() {
    return status / 100 == 2 && body.isObject();
  }

  public boolean isNotFound() {
    return status == 404;
  }

  public boolean isConflict() {
    return status == 409;
  }

  /** The error, which may quote the body of the request. */
  public String message() {
    return body.path("message").asString("").replaceAll("[\\p{Cc} ]+", " ");
  }

  @Override
  public String toString() {
    return request + " returned HTTP " + status;
  }
}
