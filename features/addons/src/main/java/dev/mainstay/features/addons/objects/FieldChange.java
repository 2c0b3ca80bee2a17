package dev.mainstay.features.addons.objects;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.StringNode;

/**
 * A field whose value differs between two versions of an object.
 *
 * @param path such as {@code spec.containers[web].image}; list items are named if they have names
 * @param before a missing node if the field is added
 * @param after a missing node if the field is removed
 */
public record FieldChange(String path, JsonNode before, JsonNode after) {
  /** The differences, down to single values. Empty if there are none. */
  public static List<FieldChange> between(JsonNode before, JsonNode after) {
    List<FieldChange> changes = new ArrayList<>();
    compare("", before, after, changes);
    return changes;
  }

  private static void compare(
      String path, JsonNode before, JsonNode after, List<FieldChange> changes) {
    if (before.equals(after) || (isUnset(before) && isUnset(after))) {
      return;
    }
    if (!(before.isContainer() || isUnset(before)) || !(after.isContainer() || isUnset(after))) {
      changes.add(new FieldChange(path, before, after));
      return;
    }
    boolean byName = hasNamedItems(before) && hasNamedItems(after);
    Map<String, JsonNode> old = children(path, before, byName);
    Map<String, JsonNode> current = children(path, after, byName);
    Set<String> paths = new LinkedHashSet<>(current.keySet());
    paths.addAll(old.keySet());
    if (paths.isEmpty()) {
      // an empty selector, for example, selects everything, and a missing one nothing
      changes.add(new FieldChange(path, before, after));
    }
    if (byName && after.isArray() && !order(old, current).equals(order(current, old))) {
      changes.add(new FieldChange(path + " (order)", order(old, current), order(current, old)));
    }
    for (String child : paths) {
      compare(
          child,
          old.getOrDefault(child, MissingNode.getInstance()),
          current.getOrDefault(child, MissingNode.getInstance()),
          changes);
    }
  }

  /** The names of those {@code items} that are also among {@code others}. */
  private static JsonNode order(Map<String, JsonNode> items, Map<String, JsonNode> others) {
    return StringNode.valueOf(
        items.entrySet().stream()
            .filter(item -> others.containsKey(item.getKey()))
            .map(item -> item.getValue().path("name").asString(""))
            .collect(Collectors.joining(", ")));
  }

  /** Whether {@code object} has a field at {@code path}. */
  public static boolean exists(String path, JsonNode object) {
    return exists(path, "", object);
  }

  private static boolean exists(String path, String prefix, JsonNode node) {
    return path.equals(prefix)
        || (path.startsWith(prefix)
            && children(prefix, node, hasNamedItems(node)).entrySet().stream()
                .anyMatch(child -> exists(path, child.getKey(), child.getValue())));
  }

  static boolean isUnset(JsonNode node) {
    return node.isMissingNode() || node.isNull();
  }

  static boolean hasNamedItems(JsonNode node) {
    return node.valueStream()
            .map(item -> item.path("name"))
            .filter(JsonNode::isString)
            .distinct()
            .count()
        == node.size();
  }

  static Map<String, JsonNode> children(String path, JsonNode node, boolean byName) {
    Map<String, JsonNode> children = new LinkedHashMap<>();
    node.properties()
        .forEach(field ->
            children.put((path.isEmpty() ? "" : path + ".") + field.getKey(), field.getValue()));
    for (int i = 0; node.isArray() && i < node.size(); i++) {
      children.put(
          path + "[" + (byName ? node.path(i).path("name").asString("") : i) + "]", node.path(i));
    }
    return children;
  }
}
