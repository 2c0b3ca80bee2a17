package dev.mainstay.cluster.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A kind of object in one API version.
 *
 * @param apiVersion such as {@code v1} or {@code apps/v1}
 * @param plural the name of its resource in paths
 */
public record ApiKind(String apiVersion, String kind, String plural, boolean isNamespaced) {
  public static final ApiKind NODE = new ApiKind("v1", "Node", "nodes", false);
  public static final ApiKind POD = new ApiKind("v1", "Pod", "pods", true);
  public static final ApiKind CONFIG_MAP = new ApiKind("v1", "ConfigMap", "configmaps", true);
  public static final ApiKind CLAIM =
      new ApiKind("v1", "PersistentVolumeClaim", "persistentvolumeclaims", true);
  public static final ApiKind PERSISTENT_VOLUME =
      new ApiKind("v1", "PersistentVolume", "persistentvolumes", false);

  /** The versions that a CustomResourceDefinition serves. */
  public static List<ApiKind> definedBy(KubeObject crd) {
    JsonNode spec = crd.tree().path("spec");
    return spec.path("versions")
        .valueStream()
        .filter(version -> version.path("served").asBoolean(false))
        .map(version ->
            new ApiKind(
                spec.path("group").asString("") + "/" + version.path("name").asString(""),
                Fields.text(spec, "/names/kind"),
                Fields.text(spec, "/names/plural"),
                spec.path("scope").asString("").equals("Namespaced")))
        .toList();
  }

  /** Empty for the core group. */
  public String group() {
    return groupOf(apiVersion);
  }

  public static String groupOf(String apiVersion) {
    return apiVersion.substring(0, Math.max(0, apiVersion.indexOf('/')));
  }

  /** The CRD that defines it, unless it is built in. */
  public ObjectId crd() {
    return new ObjectId(
        "apiextensions.k8s.io", "CustomResourceDefinition", "", plural + "." + group());
  }

  public String version() {
    return apiVersion.substring(apiVersion.indexOf('/') + 1);
  }

  /** The path of its API version. */
  public String root() {
    return (group().isEmpty() ? "/api/" : "/apis/" + encode(group()) + "/") + encode(version());
  }

  /** The path of its objects in {@code namespace}, or in all namespaces if that is empty. */
  public String path(String namespace) {
    return root()
        + (isNamespaced && !namespace.isEmpty() ? "/namespaces/" + encode(namespace) : "")
        + "/"
        + encode(plural);
  }

  public String path(ObjectId id) {
    return path(id.namespace(), id.name());
  }

  public String path(String namespace, String name) {
    return path(namespace) + "/" + encode(name);
  }

  /** An object of this kind without any content. */
  public KubeObject named(String namespace, String name) {
    ObjectNode tree =
        JsonMapper.shared().createObjectNode().put("apiVersion", apiVersion).put("kind", kind);
    tree.putObject("metadata").put("name", name);
    return KubeObject.of(tree, "", isNamespaced ? namespace : "");
  }

  /** The objects in a list of this kind. The API server omits the kind in its items. */
  public List<KubeObject> itemsOf(JsonNode list) {
    return list.path("items")
        .valueStream()
        .map(item ->
            KubeObject.of(((ObjectNode) item).put("apiVersion", apiVersion).put("kind", kind)))
        .toList();
  }

  static String encode(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }
}
