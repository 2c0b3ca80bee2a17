package dev.mainstay.cluster.objects;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.schema.CoreSchema;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads and writes YAML files of Kubernetes objects. */
public final class Manifests {
  /** Kubernetes splits a file at these lines before it parses the documents. */
  private static final Pattern SEPARATOR =
      Pattern.compile("^---[ \\t]*(#.*)?$", Pattern.MULTILINE | Pattern.UNIX_LINES);

  /** A document is not a Kubernetes object. The message quotes nothing, as it may be a Secret. */
  public static final class Invalid extends RuntimeException {
    private static final long serialVersionUID = 1;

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

  /** One YAML file that identifies {@code objects} for kubectl, and has none of their content. */
  public static String references(Collection<KubeObject> objects) {
    return objects.stream()
        .map(object -> "---\n" + object.reference() + "\n")
        .collect(Collectors.joining());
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
    if (document.stripLeading().startsWith("{\"") || document.stripLeading().startsWith("{\n")) {
      try {
        // JSON may be indented with tabs, which YAML forbids
        return JsonMapper.shared().readTree(document);
      } catch (JacksonException notJson) {
        return yaml(document, line);
      }
    }
    return yaml(document, line);
  }

  private static JsonNode yaml(String document, int line) {
    LoadSettings settings =
        LoadSettings.builder()
            .setSchema(new CoreSchema())
            .setAllowDuplicateKeys(true)
            .setCodePointLimit(Integer.MAX_VALUE)
            .setBufferSize(Math.max(1024, document.length() + 1))
            .build();
    try {
      return JsonMapper.shared().valueToTree(new Load(settings).loadFromString(document));
    } catch (MarkedYamlEngineException broken) {
      throw new Invalid(
          line + broken.getProblemMark().map(Mark::getLine).orElse(0),
          "invalid YAML: " + broken.getProblem());
    } catch (YamlEngineException | JacksonException | StackOverflowError broken) {
      throw new Invalid(line, "the document cannot be converted to JSON");
    }
  }
}
