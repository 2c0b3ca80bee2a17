package dev.mainstay.cluster.api;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Responses by their requests. The response to any other request is unknown. */
public record ApiResponses(Map<ApiRequest, ApiResponse> byRequest) {
  public static final ApiResponses NONE = new ApiResponses(Map.of());

  public ApiResponses {
    byRequest = Map.copyOf(byRequest);
  }

  public static ApiResponses of(List<ApiResponse> responses) {
    return new ApiResponses(
        responses.stream()
            .collect(Collectors.toMap(ApiResponse::request, one -> one, (first, _) -> first)));
  }

  public ApiResponse to(ApiRequest request) {
    return byRequest.getOrDefault(request, ApiResponse.unknown(request));
  }

  /** The object that {@code request} returned; empty if it is missing or unknown. */
  public Optional<JsonNode> object(ApiRequest request) {
    return to(request).object();
  }
}
