package dev.mainstay.cluster.objects;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * One Kubernetes object.
 *
 * @param tree its fields. A Secret's {@code stringData} is merged into {@code data}
 * @param text its document as it was written, for programs that parse it themselves
 */
public record KubeObject(ObjectId id, JsonNode tree, String text) {
  /** The object {@code tree}, which is in {@code namespace} unless it specifies one. */
  static KubeObject of(JsonNode tree, String text, String namespace) {
    String apiVersion = tree.path("apiVersion").asString("");
    String own = tree.path("metadata").path("namespace").asString("");
    ObjectId id =
        new ObjectId(
            apiVersion.substring(0, Math.max(0, apiVersion.indexOf('/'))),
            tree.path("kind").asString(""),
            own.isEmpty() ? namespace : own,
            tree.path("metadata").path("name").asString(""));
    return new KubeObject(id, id.is("", "Secret") ? withoutStringData(tree) : tree, text);
  }

  /** The items of a list that the API server returned. */
  public static List<KubeObject> itemsOf(JsonNode list) {
    return list.path("items").valueStream().map(item -> of(item, "", "")).toList();
  }

  private static JsonNode withoutStringData(JsonNode secret) {
    if (!secret.has("stringData")) {
      return secret;
    }
    ObjectNode copy = (ObjectNode) secret.deepCopy();
    ObjectNode data =
        copy.path("data") instanceof ObjectNode present ? present : copy.putObject("data");
    copy.remove("stringData")
        .properties()
        .forEach(entry ->
            data.put(
                entry.getKey(),
                Base64.getEncoder()
                    .encodeToString(
                        entry.getValue().asString("").getBytes(StandardCharsets.UTF_8))));
    return copy;
  }

  /** The annotation's value; empty if it is not set. */
  public String annotation(String key) {
    return tree.path("metadata").path("annotations").path(key).asString("");
  }

  /** The label's value; empty if it is not set. */
  public String label(String key) {
    return tree.path("metadata").path("labels").path(key).asString("");
  }

  String reference() {
    ObjectNode stub =
        JsonMapper.shared()
            .createObjectNode()
            .put("apiVersion", tree.path("apiVersion").asString(""))
            .put("kind", id.kind());
    stub.putObject("metadata").put("name", id.name()).put("namespace", id.namespace());
    return stub.toString();
  }

  @Override
  public String toString() {
    return id.shown("");
  }
}
