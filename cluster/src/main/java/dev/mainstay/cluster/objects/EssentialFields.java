package dev.mainstay.cluster.objects;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.ObjectId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Adds the essential fields of a required object to a copy of its live form, and describes what was
 * missing. Everything else in the live form belongs to the user.
 */
final class EssentialFields {
  private final JsonNode wanted;
  private final ObjectNode repaired;
  private final List<String> differences = new ArrayList<>();
  private boolean needsRecreation;
  private boolean hasLostKey;

  EssentialFields(KubeObject object, JsonNode live) {
    this.wanted = object.tree();
    this.repaired = (ObjectNode) live.deepCopy();
    switch (object.id().kind()) {
      case "Role", "ClusterRole" -> rules();
      case "RoleBinding", "ClusterRoleBinding" -> binding();
      case "ConfigMap" -> keys();
      case "Service" -> service();
      default -> {}
    }
  }

  /** Phrases that follow the object's name; empty if it is intact. */
  List<String> differences() {
    return differences;
  }

  JsonNode repaired() {
    return repaired;
  }

  /** Whether a field differs that Kubernetes does not allow to change. */
  boolean needsRecreation() {
    return needsRecreation;
  }

  boolean hasLostKey() {
    return hasLostKey;
  }

  private static List<String> texts(JsonNode list) {
    return list.valueStream().map(one -> one.asString("")).toList();
  }

  /** The API server returns an empty list as null. */
  private static ArrayNode list(ObjectNode parent, String field) {
    return parent.path(field) instanceof ArrayNode present ? present : parent.putArray(field);
  }

  private void rules() {
    List<String> denied = new ArrayList<>();
    for (JsonNode rule : wanted.path("rules")) {
      int before = denied.size();
      for (String resource : texts(rule.path("resources"))) {
        for (String verb : texts(rule.path("verbs"))) {
          if (repaired
              .path("rules")
              .valueStream()
              .noneMatch(live -> allows(live, rule, resource, verb))) {
            denied.add(verb + " " + resource);
          }
        }
      }
      if (denied.size() > before) {
        list(repaired, "rules").add(rule);
      }
    }
    if (!denied.isEmpty()) {
      differences.add("does not allow: " + String.join(", ", denied));
    }
  }

  private static boolean allows(JsonNode live, JsonNode rule, String resource, String verb) {
    List<String> names = texts(live.path("resourceNames"));
    List<String> wantedNames = texts(rule.path("resourceNames"));
    return includes(live.path("apiGroups"), Fields.text(rule, "/apiGroups/0"))
        && includes(live.path("resources"), resource)
        && includes(live.path("verbs"), verb)
        && (names.isEmpty() || (!wantedNames.isEmpty() && names.containsAll(wantedNames)));
  }

  private static boolean includes(JsonNode list, String value) {
    return texts(list).contains(value) || texts(list).contains("*");
  }

  private void binding() {
    if (!describe(wanted.path("roleRef")).equals(describe(repaired.path("roleRef")))) {
      differences.add(
          "refers to the %s instead of the %s"
              .formatted(describe(repaired.path("roleRef")), describe(wanted.path("roleRef"))));
      needsRecreation = true;
      repaired.set("roleRef", wanted.path("roleRef"));
      // Other subjects were given another role, and must not get this one.
      repaired.set("subjects", wanted.path("subjects"));
    }
    for (JsonNode subject : wanted.path("subjects")) {
      if (repaired
          .path("subjects")
          .valueStream()
          .noneMatch(live -> describe(live).equals(describe(subject)))) {
        differences.add("does not include the " + describe(subject));
        list(repaired, "subjects").add(subject);
      }
    }
  }

  private static String describe(JsonNode reference) {
    return new ObjectId(
            "",
            reference.path("kind").asString(""),
            reference.path("namespace").asString(""),
            reference.path("name").asString(""))
        .shown("");
  }

  private void keys() {
    for (Map.Entry<String, JsonNode> key : wanted.path("data").properties()) {
      if (repaired.path("data").path(key.getKey()).asString("").isBlank()) {
        differences.add("has no " + key.getKey());
        hasLostKey = true;
        repaired.withObjectProperty("data").set(key.getKey(), key.getValue());
      }
    }
    differences.addAll(ConfigValues.restore(wanted, repaired));
  }

  private void service() {
    JsonNode spec = wanted.path("spec");
    ObjectNode live = repaired.withObjectProperty("spec");
    if (spec.has("clusterIP") && !spec.path("clusterIP").equals(live.path("clusterIP"))) {
      differences.add(
          "has the address %s instead of %s"
              .formatted(
                  live.path("clusterIP").asString("none"), spec.path("clusterIP").asString()));
      needsRecreation = true;
      live.remove(List.of("clusterIPs", "ipFamilies"));
      live.set("clusterIP", spec.path("clusterIP"));
    }
    if (spec.has("selector") && !spec.path("selector").equals(live.path("selector"))) {
      differences.add("has a selector that matches no pod");
      live.set("selector", spec.path("selector"));
    }
    for (JsonNode port : spec.path("ports")) {
      if (live.path("ports")
          .valueStream()
          .noneMatch(other -> describePort(other).equals(describePort(port)))) {
        differences.add("has no " + describePort(port));
        // Each of several ports needs a name of its own.
        list(live, "ports")
            .valueStream()
            .filter(other -> !other.has("name") || other.path("name").equals(port.path("name")))
            .forEach(other ->
                ((ObjectNode) other)
                    .put("name", describePort(other).toLowerCase(Locale.ROOT).replace(' ', '-')));
        list(live, "ports").add(port);
      }
    }
  }

  private static String describePort(JsonNode port) {
    return port.path("protocol").asString("") + " port " + port.path("port").asInt(0);
  }
}
