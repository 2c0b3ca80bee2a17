package dev.mainstay.features.addons.objects;

import dev.mainstay.cluster.api.KubeObject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Compares live objects with their manifests. Only the fields that a manifest sets count.
 *
 * <p>The API server normalizes and defaults fields, and webhooks change them. {@link #mayDiffer} is
 * therefore only a cheap filter. {@link #confirmed} decides, with the result of a server-side dry
 * run.
 */
public final class Drift {
  private static final Set<String> ZERO_VALUES = Set.of("false", "0", "\"\"");

  private Drift() {}

  /** False only if applying {@code manifest} would not change {@code live}. */
  public static boolean mayDiffer(KubeObject manifest, KubeObject live) {
    JsonNode declared = declared(manifest);
    if (contains(live.tree(), declared)) {
      return false;
    }
    ManagedFields.of(live)
        .filter(entry -> ManagedFields.manager(entry).equals("helm"))
        .forEach(entry -> removeOmitted(declared, live.tree(), entry.path("fieldsV1")));
    return !contains(live.tree(), declared);
  }

  /**
   * The API server omits many zero values. If Helm still manages such a field, nobody has deleted
   * it.
   */
  private static void removeOmitted(JsonNode wanted, JsonNode live, JsonNode managed) {
    managed.forEachEntry((key, below) -> {
      JsonNode value = ManagedFields.child(wanted, key);
      JsonNode actual = ManagedFields.child(live, key);
      if (value.isContainer()) {
        removeOmitted(value, actual, below);
      } else if (wanted instanceof ObjectNode object
          && actual.isMissingNode()
          && ZERO_VALUES.contains(value.toString())) {
        object.putNull(key.substring(2));
      }
    });
  }

  /**
   * What would change in {@code live} if {@code manifest} were applied, as {@code dryRun} shows.
   */
  public static List<FieldChange> confirmed(
      KubeObject manifest, KubeObject live, KubeObject dryRun) {
    JsonNode declared = declared(manifest);
    return FieldChange.between(project(live.tree(), declared), project(dryRun.tree(), declared));
  }

  /**
   * All changes from {@code live} to {@code dryRun}, without the records of Kubernetes and Helm.
   */
  public static List<FieldChange> between(KubeObject live, KubeObject dryRun) {
    return FieldChange.between(content(live), content(dryRun));
  }

  private static JsonNode content(KubeObject object) {
    ObjectNode copy = ((ObjectNode) object.tree().deepCopy()).without("status");
    ObjectNode metadata =
        copy.withObjectProperty("metadata")
            .retain("labels", "annotations", "finalizers", "ownerReferences");
    metadata.withObjectProperty("labels").remove("app.kubernetes.io/managed-by");
    metadata
        .withObjectProperty("annotations")
        .remove(
            List.of(
                "meta.helm.sh/release-name",
                "meta.helm.sh/release-namespace",
                "deprecated.daemonset.template.generation"));
    return copy;
  }

  /** What replacing the manifest {@code before} changes in {@code live}, without a dry run. */
  public static List<FieldChange> estimated(
      KubeObject before, KubeObject manifest, KubeObject live) {
    Set<String> edited =
        FieldChange.between(before.tree(), manifest.tree()).stream()
            .map(FieldChange::path)
            .collect(Collectors.toSet());
    return FieldChange.between(live.tree(), declared(manifest)).stream()
        .filter(change -> !FieldChange.isUnset(change.after()) || edited.contains(change.path()))
        .toList();
  }

  /** A merge patch with those parts of {@code wanted} that {@code live} does not have. */
  public static JsonNode patch(JsonNode wanted, JsonNode live, boolean isStrategic) {
    if (!wanted.isObject() || !live.isObject()) {
      return wanted;
    }
    ObjectNode patch = JsonMapper.shared().createObjectNode();
    wanted
        .propertyStream()
        .filter(field -> !contains(live.path(field.getKey()), field.getValue()))
        .forEach(field ->
            patch.set(
                field.getKey(),
                isStrategic && field.getKey().matches("containers|initContainers")
                    ? containerPatches(field.getValue(), live.path(field.getKey()))
                    : patch(field.getValue(), live.path(field.getKey()), isStrategic)));
    return patch;
  }

  /** An unchanged list must stay out of the patch, which would merge its duplicate entries. */
  private static JsonNode containerPatches(JsonNode wanted, JsonNode live) {
    if (!wanted.isArray() || !FieldChange.hasNamedItems(wanted)) {
      return wanted;
    }
    Map<String, JsonNode> existing = FieldChange.children("", live, true);
    ArrayNode patches = JsonMapper.shared().createArrayNode();
    FieldChange.children("", wanted, true)
        .forEach((name, container) ->
            patches.add(
                ((ObjectNode)
                        patch(
                            container,
                            existing.getOrDefault(name, MissingNode.getInstance()),
                            true))
                    .set("name", container.path("name"))));
    return patches;
  }

  private static JsonNode declared(KubeObject manifest) {
    ObjectNode copy = (ObjectNode) manifest.tree().deepCopy();
    copy.remove(List.of("status", "metadata"));
    if (copy.has("aggregationRule")) {
      // a controller fills in the rules of such a ClusterRole
      copy.remove("rules");
    }
    for (String map : List.of("labels", "annotations")) {
      manifest.tree().path("metadata").path(map).properties().stream()
          // Helm overwrites this label
          .filter(entry -> !entry.getKey().equals("app.kubernetes.io/managed-by"))
          .forEach(entry ->
              copy.withObjectProperty("metadata")
                  .withObjectProperty(map)
                  .set(entry.getKey(), entry.getValue()));
    }
    return copy;
  }

  static boolean contains(JsonNode live, JsonNode wanted) {
    if (wanted.isNull()) {
      return true;
    }
    if (wanted.isObject()) {
      // an empty object, such as a selector, may mean "all", and then must not gain fields
      return wanted.isEmpty()
          ? live.isEmpty()
          : wanted.properties().stream()
              .allMatch(field -> contains(live.path(field.getKey()), field.getValue()));
    }
    if (wanted.isArray()) {
      return live.size() == wanted.size()
          && IntStream.range(0, wanted.size())
              .allMatch(i -> contains(live.path(i), wanted.path(i)));
    }
    return live.isValueNode() && live.asString("").equals(wanted.asString(""));
  }

  /** The part of {@code object} that {@code shape} has keys for. Lists are kept whole. */
  private static JsonNode project(JsonNode object, JsonNode shape) {
    if (!shape.isObject() || shape.isEmpty() || !object.isObject()) {
      return object;
    }
    ObjectNode part = JsonMapper.shared().createObjectNode();
    shape.properties().stream()
        .filter(field -> object.has(field.getKey()) && !field.getValue().isNull())
        .forEach(field ->
            part.set(field.getKey(), project(object.path(field.getKey()), field.getValue())));
    return part;
  }
}
