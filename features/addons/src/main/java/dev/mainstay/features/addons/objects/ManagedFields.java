package dev.mainstay.features.addons.objects;

import dev.mainstay.cluster.api.KubeObject;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/**
 * Reads the record of who has set each field of a live object.
 *
 * @see <a href="https://kubernetes.io/docs/reference/using-api/server-side-apply/">Server-Side
 *     Apply</a>
 */
public final class ManagedFields {
  /** Controllers may have any name, so this lists the tools that people use instead. */
  private static final Pattern MANUAL_TOOL =
      Pattern.compile(
          "(?i)(kubectl|helm|mainstay)(?!-controller|-operator).*|oc|k9s|k3s|k0s|.*lens|headlamp|dashboard|node-fetch|mozilla|curl|"
              + "terraform.*|hashicorp|pulumi.*|openapi-generator|python.*|unknown|before-first-apply");

  private ManagedFields() {}

  /** One entry for each manager and operation. */
  public static Stream<JsonNode> of(KubeObject live) {
    return live.tree().at("/metadata/managedFields").valueStream();
  }

  public static String manager(JsonNode entry) {
    return entry.path("manager").asString("");
  }

  static boolean isController(JsonNode entry) {
    return !MANUAL_TOOL.matcher(manager(entry)).matches();
  }

  /** The part of {@code node} that a key of a field set names; a missing node if there is none. */
  static JsonNode child(JsonNode node, String key) {
    return key.startsWith("f:")
        ? node.path(key.substring(2))
        : node.valueStream()
            .filter(item -> identifies(key, item))
            .findFirst()
            .orElse(MissingNode.getInstance());
  }

  /** Whether {@code key} names this list item. A manifest may omit the protocol of a port. */
  static boolean identifies(String key, JsonNode item) {
    if (!key.startsWith("k:") && !key.startsWith("v:")) {
      return false;
    }
    JsonNode id = JsonMapper.shared().readTree(key.substring(2));
    return key.startsWith("v:")
        ? id.equals(item)
        : id.propertyStream()
            .allMatch(field ->
                item.hasNonNull(field.getKey())
                    ? item.path(field.getKey()).equals(field.getValue())
                    : !field.getKey().equals("protocol")
                        || field.getValue().asString("").equals("TCP"));
  }
}
