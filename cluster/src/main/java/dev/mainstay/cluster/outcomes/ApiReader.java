package dev.mainstay.cluster.outcomes;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.logs.LogLine;
import dev.mainstay.cluster.logs.SecretPatterns;
import dev.mainstay.cluster.remote.Excerpt;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Sends queries and dry runs through the first of {@code masters} that responds. */
public record ApiReader(RemoteScripts remote, List<NodeSpec> masters) {

  /** The responses by request; empty if no master responds. */
  Map<ApiRequest, ApiResponse> send(List<ApiRequest> requests) throws InterruptedException {
    return new KubeClient(
            remote, masters, (master, output) -> Queries.failed("the API", master, output))
        .tryRead(requests)
        .byRequest();
  }

  /** Empty if the query fails. */
  public Optional<JsonNode> get(ApiRequest request) throws InterruptedException {
    return body(send(List.of(request)), request);
  }

  static Optional<JsonNode> body(Map<ApiRequest, ApiResponse> responses, ApiRequest request) {
    return Optional.ofNullable(responses.get(request))
        .filter(ApiResponse::isSuccess)
        .map(ApiResponse::body);
  }

  public static Stream<JsonNode> items(Optional<JsonNode> list) {
    return list.stream().flatMap(body -> body.path("items").valueStream());
  }

  /** A missing node if the object has no such condition. */
  static JsonNode condition(JsonNode object, String type) {
    return object
        .at("/status/conditions")
        .valueStream()
        .filter(one -> text(one, "/type").equals(type))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  /** The text at a JSON pointer; empty if there is none. */
  public static String text(JsonNode object, String pointer) {
    return object.at(pointer).asString("");
  }

  /**
   * A message of the cluster, without secrets and without backticks, which mark our own commands.
   */
  public static String quote(String message) {
    // An ID differs with every attempt, and would make each status differ from the previous one.
    return Excerpt.of(
        SecretPatterns.mask(
                LogLine.printable(message.strip().replace('`', '\'').replaceAll("\\s+", " ")))
            .replaceAll(" ?\"?\\b[0-9a-f]{64}\\b\"?", ""),
        400);
  }
}
