package dev.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import dev.mainstay.server.pages.StaticFiles;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Calls the API with a token. Every response must match the OpenAPI document. */
public record ApiClient(String url, String token) {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final JsonNode OPEN_API =
      JsonMapper.shared().readTree(StaticFiles.class.getResourceAsStream("openapi.json"));
  private static final SchemaRegistry REGISTRY =
      SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);
  private static final Map<JsonNode, Schema> SCHEMAS = new ConcurrentHashMap<>();
  private static final String PREFIX = "/api/v1";

  /** {@code path} includes the API's prefix. */
  public HttpResponse<String> send(String method, String path, String body) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + path)).header("Authorization", "Bearer " + token);
    HttpResponse<String> response =
        FormClient.send(
            HTTP, request.method(method, HttpRequest.BodyPublishers.ofString(body)).build());
    JsonNode responses = operation(method, path).path("responses");
    JsonNode content =
        (response.statusCode() == 200
                ? responses.path("200")
                : OPEN_API.at("/components/responses/Error"))
            .path("content");
    String type = response.headers().firstValue("Content-Type").orElse("").replaceFirst(";.*", "");
    assertThat(content.propertyNames()).as(path).contains(type);
    if (type.equals("application/json")) {
      Schema schema =
          SCHEMAS.computeIfAbsent(content.path(type).path("schema"), ApiClient::compile);
      assertThat(schema.validate(JsonMapper.shared().readTree(response.body())))
          .as(response.body())
          .isEmpty();
    }
    return response;
  }

  private static JsonNode operation(String method, String path) {
    return OPEN_API
        .path("paths")
        .propertyStream()
        .filter(entry ->
            path.replaceFirst("\\?.*", "").matches(entry.getKey().replaceAll("\\{\\w+}", "[^/]+")))
        .map(entry -> entry.getValue().path(method.toLowerCase(Locale.ROOT)))
        .filter(JsonNode::isObject)
        .findFirst()
        .orElseThrow(
            () -> new AssertionError(method + " " + path + " is not in the OpenAPI document"));
  }

  private static Schema compile(JsonNode reference) {
    ObjectNode root = (ObjectNode) reference.deepCopy();
    root.set("components", OPEN_API.path("components"));
    return REGISTRY.getSchema(root);
  }

  /** The result of a request that must succeed. {@code fields} alternates names and values. */
  public JsonNode call(String method, String path, Object... fields) {
    HttpResponse<String> response = send(method, PREFIX + path, json(fields));
    assertThat(response.statusCode()).as("%s %s: %s", method, path, response.body()).isEqualTo(200);
    return JsonMapper.shared().readTree(response.body());
  }

  public JsonNode get(String path) {
    return call("GET", path);
  }

  public JsonNode post(String path, Object... fields) {
    return call("POST", path, fields);
  }

  /** The error of a request that must fail with {@code code}. */
  public JsonNode fails(String code, String method, String path, Object... fields) {
    String body = send(method, PREFIX + path, json(fields)).body();
    JsonNode error = JsonMapper.shared().readTree(body).path("error");
    assertThat(error.path("code").asString("")).as(body).isEqualTo(code);
    return error;
  }

  /** Waits until {@code run} is not planned, queued or running, and returns its details. */
  public JsonNode settled(JsonNode run, String expectedState) {
    JsonNode details =
        await()
            .atMost(Duration.ofMinutes(12))
            .pollInSameThread()
            .pollInterval(Duration.ofMillis(250))
            .until(
                () -> get(pathOf(run)),
                now -> !now.at("/run/state").asString().matches("planning|queued|running"));
    assertThat(details.at("/run/state").asString())
        .as(details.path("run").toString())
        .isEqualTo(expectedState);
    return details;
  }

  public static String pathOf(JsonNode run) {
    return "/clusters/" + run.path("cluster").asString() + "/runs/" + run.path("number").asLong();
  }

  private static String json(Object... fields) {
    Map<Object, Object> object = new LinkedHashMap<>();
    for (int i = 0; i < fields.length; i += 2) {
      object.put(fields[i], fields[i + 1]);
    }
    return fields.length == 0 ? "" : JsonMapper.shared().writeValueAsString(object);
  }
}
