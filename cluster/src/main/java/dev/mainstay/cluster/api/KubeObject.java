package dev.mainstay.cluster.api;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One Kubernetes object.
 *
 * @param tree its fields. A Secret's {@code stringData} is merged into {@code data}
 * @param text its document as it was written; empty if it was not read from a manifest
 */
public record KubeObject(ObjectId id, JsonNode tree, String text) {
  /** The object {@code tree}, which is in {@code namespace} unless it specifies one. */
  public static KubeObject of(JsonNode tree, String text, String namespace) {
    String apiVersion = tree.path("apiVersion").asString("");
    String own = tree.path("metadata").path("namespace").asString("");
    ObjectId id =
        new ObjectId(
            ApiKind.groupOf(apiVersion),
            tree.path("kind").asString(""),
            own.isEmpty() ? namespace : own,
            tree.path("metadata").path("name").asString(""));
    return new KubeObject(id, id.is("", "Secret") ? withoutStringData(tree) : tree, text);
  }

  /** An object that the API server returned. */
  public static KubeObject of(JsonNode tree) {
    return of(tree, "", "");
  }

  /** The same object with other fields. */
  public KubeObject with(JsonNode fields) {
    return new KubeObject(id, fields, "");
  }

  /** The same with another namespace in its ID. */
  public KubeObject in(String namespace) {
    return new KubeObject(id.in(namespace), tree, text);
  }

  public String apiVersion() {
    return tree.path("apiVersion").asString("");
  }

  public String resourceVersion() {
    return Fields.text(tree, "/metadata/resourceVersion");
  }

  /** The items of a list that the API server returned. */
  public static List<KubeObject> itemsOf(JsonNode list) {
    return list.path("items").valueStream().map(KubeObject::of).toList();
  }

  private static JsonNode withoutStringData(JsonNode secret) {
    // The API server rejects other values. A conversion could turn the password 0123 into 83.
    if (!secret.path("stringData").isObject()
        || !secret
            .path("stringData")
            .valueStream()
            .allMatch(value -> value.isString() || value.isNull())) {
      return secret;
    }
    ObjectNode copy = (ObjectNode) secret.deepCopy();
    ObjectNode data =
        copy.path("data") instanceof ObjectNode present ? present : copy.putObject("data");
    copy.remove("stringData")
        .forEachEntry((key, value) -> {
          byte[] bytes = value.asString("").getBytes(StandardCharsets.UTF_8);
          data.put(key, Base64.getEncoder().encodeToString(bytes));
        });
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

  @Override
  public String toString() {
    return id.shown("");
  }

  /** Whether the controller of this workload has yet to replace some of its pods. */
  public boolean isRollingOut() {
    JsonNode status = tree().path("status");
    JsonNode strategy = tree().at("/spec/updateStrategy");
    boolean isManual =
        strategy.path("type").asString("").equals("OnDelete")
            || strategy.at("/rollingUpdate/partition").asInt(0) > 0
            || tree().at("/spec/paused").asBoolean(false)
            || id().kind().equals("ReplicaSet");
    boolean hasOldPods =
        status.path("updatedReplicas").asInt(0) < status.path("replicas").asInt(0)
            || status.path("updatedNumberScheduled").asInt(0)
                < status.path("desiredNumberScheduled").asInt(0);
    return status.path("observedGeneration").asLong(0) < tree().at("/metadata/generation").asLong(0)
        || (hasOldPods && !isManual);
  }
}
