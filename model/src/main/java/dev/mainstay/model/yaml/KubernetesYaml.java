package dev.mainstay.model.yaml;

import java.util.Map;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.ConstructNode;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Present;
import org.snakeyaml.engine.v2.api.lowlevel.Serialize;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.schema.JsonSchema;
import org.snakeyaml.engine.v2.schema.Schema;

/**
 * Writes YAML for Kubernetes, which parses YAML 1.1. In that version {@code no}, {@code 0755} and
 * {@code 1_000} are strings only if they are quoted. Mainstay's own files use YAML 1.2.
 *
 * @see <a href="https://yaml.org/type/">the types of YAML 1.1</a>
 */
public final class KubernetesYaml {
  private static final Pattern NO_TEXT =
      Pattern.compile(
          "|~|null|y|n|yes|no|on|off|true|false|<<|="
              + "|[-+]?(0b[01_]+|0o[0-7_]+|0x[0-9a-f_]+)"
              + "|[-+]?(\\.[0-9][0-9_]*|[0-9][0-9_]*(\\.[0-9_]*)?)(e[-+]?[0-9]+)?"
              + "|[-+]?[0-9][0-9_]*(:[0-5]?[0-9])+(\\.[0-9_]*)?"
              + "|[-+]?\\.(inf|nan)"
              + "|[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}([t \\t].*)?",
          Pattern.CASE_INSENSITIVE);

  private static final DumpSettings SETTINGS =
      DumpSettings.builder()
          .setDefaultFlowStyle(FlowStyle.BLOCK)
          .setSchema(new Quoting())
          // the names of aliases count up, so that the same document would not give the same text
          .setDereferenceAliases(true)
          .build();

  private KubernetesYaml() {}

  /** The document, with every text in it such that Kubernetes reads it as text. */
  public static String of(Map<String, Object> document) {
    // a new one each time: it remembers what it writes, and steps of several hosts write at once
    return new Dump(SETTINGS).dumpToString(document);
  }

  /**
   * {@code node} as a document of its own. Each scalar keeps its quoting, so Kubernetes and Helm
   * read it exactly as they would read it in a separate file.
   */
  public static String verbatim(Node node) {
    DumpSettings settings =
        DumpSettings.builder().setSchema(new JsonSchema()).setWidth(Integer.MAX_VALUE).build();
    return new Present(settings)
        .emitToString(new Serialize(settings).serializeOne(node).iterator());
  }

  /** Whether Kubernetes reads {@code scalar} as text where it is written without quotes. */
  public static boolean isText(String scalar) {
    return !NO_TEXT.matcher(scalar).matches();
  }

  /** Makes the writer quote every string that YAML 1.1 would parse as another type. */
  private static final class Quoting implements Schema {
    private final Schema base = new JsonSchema();

    @Override
    public ScalarResolver getScalarResolver() {
      return (scalar, isPlain) -> {
        Tag tag = base.getScalarResolver().resolve(scalar, isPlain);
        return isPlain && tag.equals(Tag.STR) && !isText(scalar) ? Tag.NULL : tag;
      };
    }

    @Override
    public Map<Tag, ConstructNode> getSchemaTagConstructors() {
      return base.getSchemaTagConstructors();
    }
  }
}
