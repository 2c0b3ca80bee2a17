package dev.mainstay.cluster.nodes.settings;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.remote.KeyedLines;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Finds hand edits in the objects of CoreDNS and kube-proxy. A pure function.
 *
 * <p>The API server records which client set each field. A field is an edit if a client other than
 * kubeadm, Mainstay and the controllers owns it and its value is not what kubeadm generates. A
 * removed field has no owner, so it is found by comparison with the generated object. kube-proxy's
 * configuration is a single field that holds YAML, and is compared key by key.
 */
final class AddonEdits {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int LONGEST_VALUE = 80;
  private static final Set<String> OWN_MANAGERS =
      Set.of("kubeadm", "mainstay", "kube-controller-manager", "kube-apiserver");

  /** Fields that kubeadm keeps, that Mainstay sets, or that configure nothing. */
  private static final Pattern NOT_LOST =
      Pattern.compile(
          "spec[.]replicas|spec[.]updateStrategy[.]rollingUpdate[.]maxUnavailable|status.*"
              + "|.*kubectl[.]kubernetes[.]io/(restartedAt|last-applied-configuration)"
              + "|.*annotations[.](kubeadm[.]kubernetes[.]io/.*|deprecated[.]daemonset.*)"
              + "|metadata[.](resourceVersion|creationTimestamp)");

  private final List<String> edits = new ArrayList<>();
  private final JsonNode wanted;

  private AddonEdits(JsonNode wanted) {
    this.wanted = wanted;
  }

  /**
   * The edits by object, such as {@code Deployment coredns}.
   *
   * @param output what {@code edits.sh} printed
   * @param kubeProxy the cluster file's settings of kube-proxy: an edit that they repeat is kept
   */
  static Map<String, List<String>> find(String output, Map<String, Object> kubeProxy) {
    List<JsonNode> live = new ArrayList<>();
    Map<String, JsonNode> generated = new HashMap<>();
    for (String line : output.lines().toList()) {
      String[] words = line.split(" ", 2);
      if (words[0].equals("live") && words.length == 2) {
        JSON.readTree(KeyedLines.decode(words[1].strip())).path("items").forEach(live::add);
      } else if (words[0].equals("generated") && words.length == 2) {
        Manifests.mappings(KeyedLines.decode(words[1].strip()))
            .forEach(object -> generated.put(title(object), object));
      }
    }
    // Another version of kubeadm may generate fields that this cluster never had.
    boolean findsRemovals = output.lines().anyMatch(line -> line.startsWith("same-kubeadm"));
    Map<String, List<String>> found = new TreeMap<>();
    for (JsonNode object : live) {
      JsonNode original = generated.getOrDefault(title(object), JSON.missingNode());
      AddonEdits finder = new AddonEdits(JSON.valueToTree(kubeProxy));
      for (JsonNode manager : object.at("/metadata/managedFields")) {
        if (!OWN_MANAGERS.contains(manager.path("manager").asString(""))) {
          finder.owned("", manager.path("fieldsV1"), object, original);
        }
      }
      if (findsRemovals) {
        finder.removed("", object, original);
      }
      if (!finder.edits.isEmpty()) {
        found.put(title(object), finder.edits.stream().distinct().toList());
      }
    }
    return found;
  }

  /** Walks a set of fields: https://kubernetes.io/docs/reference/using-api/server-side-apply/ */
  private void owned(String path, JsonNode fields, JsonNode live, JsonNode original) {
    if (fields.isEmpty() || (fields.has(".") && original.isMissingNode() && path.endsWith("]"))) {
      if (path.equals("data.config.conf")) {
        settings("", yaml(live), yaml(original), wanted);
      } else if (!path.equals("data.kubeconfig.conf") || !yaml(live).equals(yaml(original))) {
        changed(path, live, original);
      }
      return;
    }
    for (Map.Entry<String, JsonNode> field : fields.properties()) {
      String key = field.getKey().substring(Math.min(2, field.getKey().length()));
      if (field.getKey().startsWith("f:")) {
        owned(join(path, key), field.getValue(), live.path(key), original.path(key));
      } else if (field.getKey().startsWith("k:")) {
        JsonNode keys = JSON.readTree(key);
        String name = keys.valueStream().map(JsonNode::asString).collect(Collectors.joining("/"));
        owned(path + "[" + name + "]", field.getValue(), item(live, keys), item(original, keys));
      } else if (field.getKey().startsWith("v:")) {
        changed(path, live, original);
      }
    }
  }

  private void settings(String path, JsonNode live, JsonNode original, JsonNode kept) {
    if (path.isEmpty() && original.isMissingNode()) {
      edits.add("data.config.conf");
    } else if (live.isObject()) {
      live.forEachEntry(
          (key, value) -> settings(join(path, key), value, original.path(key), kept.path(key)));
    } else if (!live.toString().equals(kept.toString())) {
      changed(path, live, original);
    }
  }

  private void changed(String path, JsonNode live, JsonNode original) {
    if (!live.isMissingNode() && !live.equals(original) && !NOT_LOST.matcher(path).matches()) {
      String value = (live.isString() ? live.asString() : live.toString()).replaceAll("\\s+", " ");
      edits.add(
          path
              + ": "
              + (value.length() > LONGEST_VALUE
                  ? value.substring(0, LONGEST_VALUE) + "..."
                  : value));
    }
  }

  private void removed(String path, JsonNode live, JsonNode original) {
    if (NOT_LOST.matcher(path).matches()) {
      return;
    }
    if (live.isMissingNode()) {
      // the API server omits empty and default values
      if (!Set.of("", "null", "false", "0", "\"\"", "{}", "[]").contains(original.toString())) {
        edits.add(path + " was removed");
      }
    } else if (original.isObject()) {
      original.forEachEntry((key, value) -> removed(join(path, key), live.path(key), value));
    } else {
      for (JsonNode element : original) {
        if (element.has("name")) {
          JsonNode name = JSON.createObjectNode().set("name", element.path("name"));
          removed(path + "[" + element.path("name").asString() + "]", item(live, name), element);
        }
      }
    }
  }

  private static JsonNode item(JsonNode list, JsonNode keys) {
    return list.valueStream()
        .filter(item ->
            keys.properties().stream()
                .allMatch(key -> key.getValue().equals(item.path(key.getKey()))))
        .findFirst()
        .orElse(JSON.missingNode());
  }

  private static String join(String path, String key) {
    return path.isEmpty() ? key : path + "." + key;
  }

  private static String title(JsonNode object) {
    return object.path("kind").asString("") + " " + Fields.name(object);
  }

  private static JsonNode yaml(JsonNode text) {
    return Manifests.first(text.asString(""));
  }
}
