package dev.mainstay.cluster.nodes.data;

import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeName;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Recognizes the references to one node in other objects.
 *
 * @param nodes all Node objects; that of {@code name} may have been deleted
 */
record NodeIdentifiers(String name, List<JsonNode> nodes) {
  Optional<JsonNode> object() {
    return nodes.stream().filter(node -> isName(node.at("/metadata/name"))).findFirst();
  }

  /** LINSTOR writes node names in upper case. */
  boolean isName(JsonNode value) {
    return value.isString() && value.asString().equalsIgnoreCase(name);
  }

  /** Whether a selector for this label value picks the node: it is its name, or no other has it. */
  boolean isSelectedBy(String key, JsonNode value) {
    // A volume of a zone outlives the zone's only node. Drivers also keep node names in such keys.
    if (NodeMarks.isTopology(key) && !key.matches("(?i).*(node|host)[^/]*")) {
      return false;
    }
    return isName(value)
        || (object().filter(node -> hasLabel(node, key, value)).isPresent()
            && nodes.stream().filter(node -> hasLabel(node, key, value)).count() == 1);
  }

  /** Whether one of the {@code nodeSelectorTerms} of {@code selector} picks the node. */
  boolean isSelectedBy(JsonNode selector) {
    return selector
        .path("nodeSelectorTerms")
        .valueStream()
        .flatMap(term ->
            Stream.concat(
                term.path("matchExpressions").valueStream(),
                term.path("matchFields").valueStream()))
        .filter(rule -> rule.path("operator").asString("").equals("In"))
        .anyMatch(rule ->
            rule.path("values")
                .valueStream()
                .anyMatch(value -> isSelectedBy(rule.path("key").asString(""), value)));
  }

  /** Whether the labels of the node satisfy {@code selector}; true if the Node was deleted. */
  boolean maySatisfy(JsonNode selector) {
    return selector.isMissingNode()
        || object()
            .map(node ->
                selector
                    .path("nodeSelectorTerms")
                    .valueStream()
                    .anyMatch(term ->
                        term.path("matchExpressions")
                            .valueStream()
                            .allMatch(rule -> satisfies(node, rule))))
            .orElse(true);
  }

  private static boolean satisfies(JsonNode node, JsonNode rule) {
    String key = rule.path("key").asString("");
    boolean isListed =
        rule.path("values").valueStream().anyMatch(value -> hasLabel(node, key, value));
    return switch (rule.path("operator").asString("")) {
      case "In" -> isListed;
      case "NotIn" -> !isListed;
      case "DoesNotExist" -> !node.at("/metadata/labels").has(key);
      default -> node.at("/metadata/labels").has(key);
    };
  }

  private static boolean hasLabel(JsonNode node, String key, JsonNode value) {
    return node.at("/metadata/labels").path(key).equals(value);
  }

  /** Its name in the cluster file. */
  NodeName shortName() {
    return new NodeName(name.split("[.]", 2)[0]);
  }
}
