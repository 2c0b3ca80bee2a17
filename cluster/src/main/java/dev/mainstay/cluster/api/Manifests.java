package dev.mainstay.cluster.api;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/** Reads and writes YAML files of Kubernetes objects. */
public final class Manifests {
  /** Kubernetes splits a file at these lines before it parses the documents. */
  private static final Pattern SEPARATOR =
      Pattern.compile("^---[ \\t]*(#.*)?$", Pattern.MULTILINE | Pattern.UNIX_LINES);

  /** Characters that YAML forbids or folds, and text that Helm interprets or deletes. */
  private static final Pattern NOT_LITERAL =
      Pattern.compile("[\\x7f-\\x9f\\u2028\\u2029\\ufeff\\ufffe\\uffff]|\\{(?=\\{)|<(?=no value>)");

  private static final Pattern JSON_START = Pattern.compile("(?:\\s|#[^\\n]*+)*+(?=\\{[\"\\n])");

  /** A status reads each static pod several times, and parsing is slow in a new JVM. */
  private static final Map<String, JsonNode> PARSED =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** A document is not a Kubernetes object. The message quotes nothing, as it may be a Secret. */
  public static final class Invalid extends RuntimeException {

    private Invalid(int line, String what) {
      super("line " + line + ": " + what);
    }
  }

  private Manifests() {}

  /**
   * The objects in {@code text}, in order. Lists are flattened, and empty documents are skipped.
   *
   * @param namespace for the objects that do not specify one
   * @throws Invalid if a document is not valid YAML, or lacks what identifies an object
   */
  public static List<KubeObject> parse(String text, String namespace) {
    List<KubeObject> objects = new ArrayList<>();
    int line = 1;
    for (String document : SEPARATOR.split(text.replace("\r\n", "\n"), -1)) {
      collect(tree(document, line), document.replaceFirst("^\\n", ""), line, namespace, objects);
      line += (int) document.chars().filter(character -> character == '\n').count();
    }
    return objects;
  }

  /** One YAML file with {@code objects}. */
  public static String join(Collection<KubeObject> objects) {
    return objects.stream()
        .map(object -> "---\n" + object.text() + (object.text().endsWith("\n") ? "" : "\n"))
        .collect(Collectors.joining());
  }

  /** JSON on one line that also has the same meaning as YAML and as a Helm template. */
  public static String json(JsonNode tree) {
    return NOT_LITERAL
        .matcher(tree.toString())
        .replaceAll(match -> "\\\\u" + HexFormat.of().toHexDigits(match.group().charAt(0)));
  }

  /**
   * The documents in {@code text}, which need not be Kubernetes objects.
   *
   * @throws Invalid if one is not valid YAML
   */
  public static List<JsonNode> documents(String text) {
    return SEPARATOR
        .splitAsStream(text.replace("\r\n", "\n"))
        .map(document -> tree(document, 1))
        .toList();
  }

  /** The documents in {@code text} that are mappings; none if it is not valid YAML. */
  public static List<JsonNode> mappings(String text) {
    try {
      return documents(text).stream().filter(JsonNode::isObject).toList();
    } catch (Invalid malformed) {
      return List.of();
    }
  }

  /** The first of the {@link #mappings}, or a missing node. */
  public static JsonNode first(String text) {
    return PARSED
        .computeIfAbsent(
            text, _ -> mappings(text).stream().findFirst().orElse(MissingNode.getInstance()))
        .deepCopy();
  }

  private static void collect(
      JsonNode tree, String text, int line, String namespace, List<KubeObject> objects) {
    if (tree.isNull() || (tree.isObject() && tree.isEmpty())) {
      return;
    }
    if (tree.path("kind").asString("").endsWith("List") && tree.has("items")) {
      tree.path("items").forEach(item -> collect(item, item.toString(), line, namespace, objects));
      return;
    }
    for (String field : List.of("apiVersion", "kind")) {
      if (!tree.path(field).isString()) {
        throw new Invalid(line, "the document has no " + field);
      }
    }
    KubeObject object = KubeObject.of(tree, text, namespace);
    if (object.id().name().isEmpty() && !tree.path("metadata").has("generateName")) {
      throw new Invalid(line, "the " + object.id().kind() + " has no metadata.name");
    }
    objects.add(object);
  }

  private static JsonNode tree(String document, int line) {
    Matcher json = JSON_START.matcher(document);
    if (json.lookingAt()) {
      try {
        // JSON may be indented with tabs, which YAML forbids
        return JsonMapper.shared().readTree(document.substring(json.end()));
      } catch (JacksonException notJson) {
        return yaml(document, line);
      }
    }
    return yaml(document, line);
  }

  private static JsonNode yaml(String document, int line) {
    try {
      return YamlTree.parse(document);
    } catch (MarkedYamlEngineException broken) {
      throw new Invalid(
          line + broken.getProblemMark().map(Mark::getLine).orElse(0),
          "invalid YAML: " + broken.getProblem());
    } catch (YamlEngineException
        | JacksonException
        | IllegalArgumentException
        | StackOverflowError broken) {
      throw new Invalid(line, "the document cannot be converted to JSON");
    }
  }
}
