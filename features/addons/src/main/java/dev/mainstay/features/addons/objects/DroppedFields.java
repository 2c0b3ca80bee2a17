package dev.mainstay.features.addons.objects;

import dev.mainstay.cluster.api.KubeObject;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The fields that a new manifest no longer has, but that server-side apply would leave in place. It
 * removes a field only if the applier is its only manager. That is not the case after a takeover
 * from kubectl or Helm 3, or for a key that a Secret got from {@code stringData}.
 */
public final class DroppedFields {
  /** Maps whose other keys may belong to anybody. */
  private static final Set<String> SHARED =
      Set.of("f:metadata", "f:labels", "f:annotations", "f:data");

  private final ObjectNode dropped = JsonMapper.shared().createObjectNode();
  private final ObjectNode patch = JsonMapper.shared().createObjectNode();

  /** Compares the manifests {@code before} and {@code after} that {@code manager} applies. */
  public DroppedFields(KubeObject before, KubeObject after, KubeObject live, String manager) {
    ArrayNode entries =
        patch
            .putObject("metadata")
            .put("resourceVersion", live.resourceVersion())
            .putArray("managedFields");
    ObjectNode own =
        JsonMapper.shared()
            .createObjectNode()
            .put("manager", manager)
            .put("operation", "Apply")
            .put("apiVersion", live.apiVersion())
            .put("fieldsType", "FieldsV1");
    for (JsonNode original : ManagedFields.of(live).toList()) {
      ObjectNode entry = (ObjectNode) original.deepCopy();
      if (ManagedFields.manager(entry).equals(manager)
          && entry.path("operation").equals(own.path("operation"))) {
        own = entry;
        continue;
      }
      if (!entry.has("subresource")) {
        add(
            dropped,
            take(
                entry.withObjectProperty("fieldsV1"),
                before.tree(),
                after.tree(),
                live.tree(),
                ManagedFields.isController(entry)));
      }
      entries.add(entry);
    }
    ObjectNode owned = own.withObjectProperty("fieldsV1");
    if (live.id().is("", "Secret")) {
      before.tree().path("data").propertyNames().stream()
          .filter(key -> live.tree().path("data").has(key) && !after.tree().path("data").has(key))
          .filter(key ->
              ManagedFields.of(live)
                  .noneMatch(entry -> entry.at("/fieldsV1/f:data").has("f:" + key)))
          .forEach(key -> dropped.withObjectProperty("f:data").putObject("f:" + key));
    }
    add(owned, dropped);
    entries.add(own);
  }

  public boolean isEmpty() {
    return dropped.isEmpty();
  }

  /** A merge patch that makes the applier the only manager of these fields. It changes no value. */
  public JsonNode patch() {
    return patch;
  }

  /** {@code object} without these fields. */
  public KubeObject removeFrom(KubeObject object) {
    JsonNode tree = object.tree().deepCopy();
    remove(tree, dropped);
    return object.with(tree);
  }

  /**
   * Removes the dropped fields from a field set, and returns them. A controller keeps its own
   * values.
   */
  private static ObjectNode take(
      ObjectNode fields, JsonNode before, JsonNode after, JsonNode live, boolean isController) {
    ObjectNode taken = fields.objectNode();
    for (String key : List.copyOf(fields.propertyNames())) {
      JsonNode old = ManagedFields.child(before, key);
      if (FieldChange.isUnset(old)) {
        continue;
      }
      JsonNode wanted = ManagedFields.child(after, key);
      JsonNode actual = ManagedFields.child(live, key);
      ObjectNode below = fields.withObjectProperty(key);
      boolean hasForeignParts =
          !below.isEmpty() && (SHARED.contains(key) || old.isArray() || old.isEmpty());
      if (!FieldChange.isUnset(wanted) || hasForeignParts) {
        ObjectNode part = take(below, old, wanted, actual, isController);
        if (!part.isEmpty()) {
          taken.set(key, part);
          if (below.isEmpty()) {
            fields.remove(key);
          }
        }
      } else if (!isController || Drift.contains(actual, old)) {
        taken.set(key, fields.remove(key));
      }
    }
    return taken;
  }

  private static void add(ObjectNode fields, JsonNode more) {
    more.forEachEntry((key, below) -> add(fields.withObjectProperty(key), below));
  }

  private static void remove(JsonNode node, JsonNode fields) {
    fields.forEachEntry((key, below) -> {
      if (!below.isEmpty() && !below.has(".")) {
        remove(ManagedFields.child(node, key), below);
      } else if (node instanceof ObjectNode object) {
        object.remove(key.substring(2));
      } else if (node instanceof ArrayNode list) {
        list.removeIf(item -> ManagedFields.identifies(key, item));
      }
    });
  }
}
