package dev.mainstay.features.addons.objects;

import dev.mainstay.cluster.api.KubeObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Copies the live values of those fields into a manifest that applying it must not change:
 *
 * <pre>
 * 1. fields that the user ignores,
 * 2. fields that a controller has set, unless the manifest has a new value for them,
 * 3. a CA for which the manifest has only a placeholder,
 * 4. a StorageClass that was made non-default, because restoring it would leave two defaults.
 * </pre>
 */
public final class PreservedFields {
  private final Set<String> ignored;

  private PreservedFields(Set<String> ignored) {
    this.ignored = ignored;
  }

  /**
   * {@code manifest} with the preserved values of {@code live}.
   *
   * @param before the manifest that was last applied; without one, only autoscalers keep fields
   * @param ignored paths as in {@link FieldChange}
   */
  public static KubeObject merge(
      KubeObject manifest, Optional<KubeObject> before, KubeObject live, Set<String> ignored) {
    List<JsonNode> controllers =
        ManagedFields.of(live)
            .filter(ManagedFields::isController)
            .filter(entry ->
                entry.has("subresource")
                    ? entry.path("subresource").asString("").equals("scale")
                    : before.isPresent())
            .map(entry -> entry.path("fieldsV1"))
            .filter(fields -> !fields.isEmpty())
            .toList();
    return manifest.with(
        new PreservedFields(ignored)
            .merge("", manifest.tree(), before.orElse(manifest).tree(), live.tree(), controllers));
  }

  private JsonNode merge(
      String path, JsonNode wanted, JsonNode before, JsonNode live, List<JsonNode> controllers) {
    boolean isControlled =
        controllers.stream().anyMatch(JsonNode::isEmpty) && wanted.equals(before);
    boolean isPlaceholder =
        path.endsWith(".caBundle") && Set.of("", "Cg==").contains(wanted.asString(""));
    boolean isDemoted =
        path.endsWith(".storageclass.kubernetes.io/is-default-class")
            && wanted.equals(before)
            && live.asString("").equals("false");
    if (ignored.contains(path)
        || ((isControlled || isPlaceholder || isDemoted) && !live.isMissingNode())) {
      return live;
    }
    if (wanted.isArray()) {
      return mergeItems(path, wanted, before, live, controllers);
    }
    if (!wanted.isObject()) {
      return wanted;
    }
    ObjectNode merged = JsonMapper.shared().createObjectNode();
    wanted.forEachEntry((key, value) ->
        merged.set(
            key,
            merge(
                path.isEmpty() ? key : path + "." + key,
                value,
                before.path(key),
                live.path(key),
                descend(controllers, ("f:" + key)::equals))));
    return merged.removeIf(JsonNode::isMissingNode);
  }

  private JsonNode mergeItems(
      String path, JsonNode wanted, JsonNode before, JsonNode live, List<JsonNode> controllers) {
    boolean byName = FieldChange.hasNamedItems(wanted) && FieldChange.hasNamedItems(live);
    Map<String, JsonNode> oldItems = FieldChange.children(path, before, byName);
    Map<String, JsonNode> liveItems = FieldChange.children(path, live, byName);
    ArrayNode merged = JsonMapper.shared().createArrayNode();
    FieldChange.children(path, wanted, byName)
        .forEach((child, item) -> {
          JsonNode liveItem = liveItems.getOrDefault(child, MissingNode.getInstance());
          merged.add(
              merge(
                  child,
                  item,
                  oldItems.getOrDefault(child, MissingNode.getInstance()),
                  liveItem,
                  descend(
                      controllers,
                      key ->
                          ManagedFields.identifies(key, liveItem)
                              && ManagedFields.identifies(key, item))));
        });
    return merged.removeIf(JsonNode::isMissingNode);
  }

  private static List<JsonNode> descend(List<JsonNode> fieldSets, Predicate<String> key) {
    return fieldSets.isEmpty()
        ? fieldSets
        : fieldSets.stream()
            .flatMap(JsonNode::propertyStream)
            .filter(field -> key.test(field.getKey()))
            .map(Map.Entry::getValue)
            .toList();
  }
}
