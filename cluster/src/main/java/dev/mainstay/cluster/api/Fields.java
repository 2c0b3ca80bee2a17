package dev.mainstay.cluster.api;

import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Reads fields of API objects. A field that is absent is empty. */
public final class Fields {
  private Fields() {}

  public static Stream<JsonNode> items(Optional<JsonNode> list) {
    return list.stream().flatMap(body -> body.path("items").valueStream());
  }

  /** A missing node if the object has no such condition. */
  public static JsonNode condition(JsonNode object, String type) {
    return object
        .at("/status/conditions")
        .valueStream()
        .filter(one -> text(one, "/type").equals(type))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  /** Whether an object of any kind has been deleted, and waits for its finalizers. */
  public static boolean isTerminating(JsonNode object) {
    return object.path("metadata").has("deletionTimestamp");
  }

  public static String name(JsonNode object) {
    return text(object, "/metadata/name");
  }

  public static String namespace(JsonNode object) {
    return text(object, "/metadata/namespace");
  }

  /** {@code NAMESPACE/NAME}. */
  public static String qualifiedName(JsonNode object) {
    return namespace(object) + "/" + name(object);
  }

  /** The text at a JSON pointer; empty if there is none. */
  public static String text(JsonNode object, String pointer) {
    return object.at(pointer).asString("");
  }
}
