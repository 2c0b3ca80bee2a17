package dev.mainstay.cluster.api;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Evaluates the selectors of the Kubernetes API. */
public final class Selectors {
  private Selectors() {}

  /** Whether {@code node} satisfies a NodeSelector. A missing one accepts every node. */
  public static boolean selectsNode(JsonNode selector, JsonNode node) {
    JsonNode fields =
        JsonMapper.shared()
            .createObjectNode()
            .put("metadata.name", Fields.text(node, "/metadata/name"));
    return selector.isMissingNode()
        || selector
            .path("nodeSelectorTerms")
            .valueStream()
            .anyMatch(term ->
                !term.isEmpty()
                    && selects(term, node)
                    && term.path("matchFields")
                        .valueStream()
                        .allMatch(rule -> holds(rule, fields)));
  }

  /**
   * Whether the labels of {@code object} satisfy a LabelSelector. A missing one accepts nothing.
   */
  public static boolean selects(JsonNode selector, JsonNode object) {
    return selector.isObject()
        && hasLabels(selector.path("matchLabels"), object)
        && selector
            .path("matchExpressions")
            .valueStream()
            .allMatch(rule -> holds(rule, object.at("/metadata/labels")));
  }

  public static boolean hasLabels(JsonNode wanted, JsonNode object) {
    return wanted
        .propertyStream()
        .allMatch(label -> label(object, label.getKey()).equals(label.getValue()));
  }

  /** A missing node if it is not set. */
  public static JsonNode label(JsonNode object, String key) {
    return object.at("/metadata/labels").path(key);
  }

  private static boolean holds(JsonNode rule, JsonNode labels) {
    JsonNode value = labels.path(Fields.text(rule, "/key"));
    boolean isListed = rule.path("values").valueStream().anyMatch(value::equals);
    return switch (Fields.text(rule, "/operator")) {
      case "In" -> isListed;
      case "NotIn" -> !isListed;
      case "Exists" -> !value.isMissingNode();
      case "DoesNotExist" -> value.isMissingNode();
      case "Gt" -> value.asLong(Long.MIN_VALUE) > rule.at("/values/0").asLong(Long.MAX_VALUE);
      case "Lt" -> value.asLong(Long.MAX_VALUE) < rule.at("/values/0").asLong(Long.MIN_VALUE);
      default -> false;
    };
  }
}
