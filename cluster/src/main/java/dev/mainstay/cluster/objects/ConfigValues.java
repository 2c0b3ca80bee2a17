package dev.mainstay.cluster.objects;

import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.model.yaml.KubernetesYaml;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.core.JsonPointer;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * The values that the cluster file determines in the YAML or JSON document of a ConfigMap. The rest
 * of the document belongs to the user.
 *
 * @param key the document's key in its ConfigMap
 * @param values by JSON pointer
 */
public record ConfigValues(String key, Map<String, String> values) {
  /** The field that carries them in a required object. */
  private static final String FIELD = "requiredValues";

  /**
   * Those of a component's {@code settings} that kubeadm stores literally. It replaces zero with a
   * default, rewrites durations and quantities, and always turns on the rotation of certificates.
   */
  public static ConfigValues ofSettings(String key, Map<String, Object> settings) {
    Map<String, String> values = new TreeMap<>();
    collect(JsonPointer.empty(), settings, values);
    values.remove("/rotateCertificates");
    return new ConfigValues(key, values);
  }

  private static void collect(JsonPointer path, Object value, Map<String, String> values) {
    if (value instanceof Map<?, ?> fields) {
      fields.forEach(
          (name, field) -> collect(path.appendProperty(String.valueOf(name)), field, values));
    } else if (String.valueOf(value).matches("[A-Za-z]+|[1-9][0-9]{0,8}")) {
      values.put(path.toString(), String.valueOf(value));
    }
  }

  /** {@code object} with these values as a requirement, if it is their ConfigMap. */
  public KubeObject requireIn(KubeObject object) {
    if (values.isEmpty() || !object.tree().path("data").has(key)) {
      return object;
    }
    ObjectNode tree = (ObjectNode) object.tree().deepCopy();
    new TreeMap<>(values).forEach(tree.withObjectProperty(FIELD).withObjectProperty(key)::put);
    return object.with(tree);
  }

  /**
   * Restores the values that {@code wanted} requires in {@code live}, and describes those that
   * differed.
   */
  static List<String> restore(JsonNode wanted, ObjectNode live) {
    List<String> differences = new ArrayList<>();
    wanted
        .path(FIELD)
        .forEachEntry((key, values) ->
            parse(live.path("data").path(key).asString(""))
                .ifPresent(document -> {
                  int before = differences.size();
                  values.forEachEntry((path, value) ->
                      restore(document, JsonPointer.compile(path), value.asString())
                          .ifPresent(differences::add));
                  if (differences.size() > before) {
                    live.withObjectProperty("data")
                        .put(
                            key,
                            key.endsWith(".json")
                                ? document.toPrettyString()
                                : KubernetesYaml.of(
                                    JsonMapper.shared()
                                        .convertValue(
                                            document,
                                            new TypeReference<Map<String, Object>>() {})));
                  }
                }));
    return differences;
  }

  /** kubeadm omits unknown and default fields, so only another value of the same type counts. */
  private static Optional<String> restore(JsonNode document, JsonPointer path, String text) {
    JsonNode found = document.at(path);
    JsonNode value =
        text.matches("true|false|null|[0-9]+")
            ? JsonMapper.shared().readTree(text)
            : StringNode.valueOf(text);
    if (found.getNodeType() != value.getNodeType()
        || found.asString("").equals(value.asString(""))
        || !(document.at(path.head()) instanceof ObjectNode parent)) {
      return Optional.empty();
    }
    String name = path.last().getMatchingProperty();
    parent.set(name, value);
    return Optional.of("sets %s to %s instead of %s".formatted(name, found, value));
  }

  /** The component's own parser may accept more than ours. */
  private static Optional<JsonNode> parse(String text) {
    try {
      return Optional.of(Manifests.documents(text))
          .filter(all -> all.size() == 1)
          .map(List::getFirst);
    } catch (Manifests.Invalid unknown) {
      return Optional.empty();
    }
  }
}
