package dev.mainstay.cluster.objects;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Compares live objects with their manifests. Only the fields that a manifest sets count.
 *
 * <p>The API server normalizes and defaults fields, and webhooks change them. {@link #mayDiffer} is
 * therefore only a cheap filter. {@link #confirmed} decides, with the result of a server-side dry
 * run.
 */
public final class Drift {
  private Drift() {}

  /** False only if applying {@code manifest} would not change {@code live}. */
  public static boolean mayDiffer(KubeObject manifest, KubeObject live) {
    return !contains(live.tree(), declared(manifest));
  }

  /**
   * What would change in {@code live} if {@code manifest} were applied, as {@code dryRun} shows.
   */
  public static List<FieldChange> confirmed(
      KubeObject manifest, KubeObject live, KubeObject dryRun) {
    JsonNode declared = declared(manifest);
    return FieldChange.between(project(live.tree(), declared), project(dryRun.tree(), declared))
        .stream()
        .filter(change -> !isInjectedCa(change))
        .toList();
  }

  /**
   * Manifests of webhooks often have an empty CA, or only a line break, which a controller
   * replaces.
   */
  private static boolean isInjectedCa(FieldChange change) {
    return change.path().endsWith(".caBundle")
        && Set.of("", "Cg==").contains(change.after().asString(""));
  }

  /** The fields of {@code manifest} that differ in {@code live}, without asking the API server. */
  public static List<FieldChange> estimated(KubeObject manifest, KubeObject live) {
    return FieldChange.between(live.tree(), declared(manifest)).stream()
        .filter(change -> !FieldChange.isUnset(change.after()))
        .toList();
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

  private static boolean contains(JsonNode live, JsonNode wanted) {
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
