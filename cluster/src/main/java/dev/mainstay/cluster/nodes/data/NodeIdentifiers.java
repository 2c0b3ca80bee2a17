package dev.mainstay.cluster.nodes.data;

import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.NodeSelector;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeName;
import java.util.List;
import java.util.Optional;

/**
 * Recognizes the references to one node in other objects.
 *
 * @param nodes all Node objects; that of {@code name} may have been deleted
 */
record NodeIdentifiers(String name, List<Node> nodes) {
  Optional<Node> object() {
    return nodes.stream().filter(node -> isName(node.name())).findFirst();
  }

  /** LINSTOR writes node names in upper case. */
  boolean isName(String value) {
    return value.equalsIgnoreCase(name);
  }

  /** Whether a selector for this label value picks the node: it is its name, or no other has it. */
  boolean isSelectedBy(String key, String value) {
    // A volume of a zone outlives the zone's only node. Drivers also keep node names in such keys.
    if (NodeMarks.isTopology(key) && !key.matches("(?i).*(node|host)[^/]*")) {
      return false;
    }
    return isName(value)
        || (object().filter(node -> hasLabel(node, key, value)).isPresent()
            && nodes.stream().filter(node -> hasLabel(node, key, value)).count() == 1);
  }

  /** Whether one of the {@code nodeSelectorTerms} of {@code selector} picks the node. */
  boolean isSelectedBy(NodeSelector selector) {
    return selector
        .requirements()
        .filter(rule -> rule.operator().equals("In"))
        .anyMatch(
            rule -> rule.values().stream().anyMatch(value -> isSelectedBy(rule.key(), value)));
  }

  /** Whether the labels of the node satisfy {@code selector}; true if the Node was deleted. */
  boolean maySatisfy(NodeSelector selector) {
    return object().map(selector::selects).orElse(true);
  }

  private static boolean hasLabel(Node node, String key, String value) {
    return value.equals(node.metadata().labels().get(key));
  }

  /** Its name in the cluster file. */
  NodeName shortName() {
    return new NodeName(name.split("[.]", 2)[0]);
  }
}
