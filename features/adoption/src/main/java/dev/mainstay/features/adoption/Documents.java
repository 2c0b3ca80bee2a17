package dev.mainstay.features.adoption;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Compares the YAML documents of a kubeadm cluster. */
final class Documents {
  private static final Set<String> ZERO =
      Set.of("", "null", "\"\"", "0", "false", "\"0s\"", "\"0\"");

  private Documents() {}

  /** Whether both mean the same to a Go program, which reads an omitted field as its zero value. */
  static boolean areSame(JsonNode one, JsonNode other) {
    if (one.isObject() && other.isObject()) {
      return differingFields(one, other).isEmpty();
    }
    return one.equals(other) || (isZero(one) && isZero(other));
  }

  /** The names of the fields in which two objects differ, in a new set. */
  static Set<String> differingFields(JsonNode one, JsonNode other) {
    Set<String> names = new TreeSet<>(one.propertyNames());
    names.addAll(other.propertyNames());
    names.removeIf(name -> areSame(one.path(name), other.path(name)));
    return names;
  }

  private static boolean isZero(JsonNode value) {
    return value.isContainer()
        ? value.valueStream().allMatch(Documents::isZero)
        : ZERO.contains(value.toString());
  }

  /**
   * The fields that turn the component configuration {@code defaults} into {@code actual}. An
   * explicit zero is kept, because it can override a default of the component itself, as {@code
   * failSwapOn: false} does.
   */
  static Map<String, Object> overrides(JsonNode actual, JsonNode defaults) {
    Map<String, Object> fields = new TreeMap<>();
    for (Map.Entry<String, JsonNode> field : actual.properties()) {
      if (!field.getValue().isNull() && !field.getValue().equals(defaults.path(field.getKey()))) {
        fields.put(field.getKey(), withoutNulls(field.getValue()));
      }
    }
    for (Map.Entry<String, JsonNode> field : defaults.properties()) {
      if (field.getValue().booleanValue(false) && !actual.has(field.getKey())) {
        fields.put(field.getKey(), false);
      }
    }
    return fields;
  }

  private static Object withoutNulls(JsonNode value) {
    if (!value.isObject()) {
      return JsonMapper.shared().treeToValue(value, Object.class);
    }
    Map<String, Object> fields = new TreeMap<>();
    value
        .propertyStream()
        .filter(field -> !field.getValue().isNull())
        .forEach(field -> fields.put(field.getKey(), withoutNulls(field.getValue())));
    return fields;
  }
}
