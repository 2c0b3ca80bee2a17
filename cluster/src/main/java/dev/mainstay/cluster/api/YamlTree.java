package dev.mainstay.cluster.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.schema.JsonSchema;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Mutable: converts YAML to JSON as kubectl and Helm do. They use the types of YAML 1.1, in which
 * {@code 0440} is octal and {@code yes} is true.
 */
final class YamlTree {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final Tag PLAIN = new Tag("!plain");
  private static final Pattern INTEGER =
      Pattern.compile(
          "([-+]?)(?:0[xX](\\p{XDigit}{1,16})|0[bB]([01]{1,64})|0[oO]?([0-7]{1,22})|([0-9]{1,20}))");
  private static final int[] RADIXES = {16, 2, 8, 10};
  private static final Pattern FLOAT =
      Pattern.compile("[-+]?(\\.[0-9]+|[0-9]+(\\.[0-9]*)?)([eE][-+]?[0-9]+)?");

  private static final JsonSchema UNTYPED =
      new JsonSchema() {
        @Override
        public ScalarResolver getScalarResolver() {
          return (_, isPlain) -> isPlain ? PLAIN : Tag.STR;
        }
      };

  /** Limits how far aliases may expand the document. */
  private int remainingNodes;

  private YamlTree(int remainingNodes) {
    this.remainingNodes = remainingNodes;
  }

  /** Throws {@link YamlEngineException} if {@code document} is invalid. */
  static JsonNode parse(String document) {
    LoadSettings settings =
        LoadSettings.builder()
            .setSchema(UNTYPED)
            .setMaxAliasesForCollections(Integer.MAX_VALUE)
            .setCodePointLimit(Integer.MAX_VALUE)
            .setBufferSize(Math.max(1024, document.length() + 1))
            .build();
    return new Compose(settings)
        .composeString(document)
        .map(new YamlTree(document.length() + 1_000_000)::convert)
        .orElse(JSON.nullNode());
  }

  private JsonNode convert(Node node) {
    if (--remainingNodes < 0) {
      throw new YamlEngineException("too many aliases");
    }
    return switch (node) {
      case MappingNode mapping -> mapping(mapping);
      case SequenceNode list ->
          JSON.arrayNode().addAll(list.getValue().stream().map(this::convert).toList());
      default -> scalar((ScalarNode) node);
    };
  }

  private JsonNode mapping(MappingNode mapping) {
    ObjectNode object = JSON.objectNode();
    for (NodeTuple entry : mapping.getValue()) {
      String key = convert(entry.getKeyNode()).asString();
      JsonNode value = convert(entry.getValueNode());
      if (key.equals("<<") && !entry.getKeyNode().getTag().equals(Tag.STR)) {
        for (JsonNode merged :
            value.isArray() ? value.valueStream().toList().reversed() : List.of(value)) {
          merged.forEachEntry(object::set);
        }
      } else {
        object.set(key, value);
      }
    }
    return object;
  }

  private static JsonNode scalar(ScalarNode node) {
    String text = node.getValue();
    if (node.getTag().equals(Tag.BINARY)) {
      return JSON.stringNode(new String(Base64.getMimeDecoder().decode(text), UTF_8));
    }
    if (node.getTag().equals(Tag.STR)) {
      return JSON.stringNode(text);
    }
    return switch (text) {
      case "", "~", "null", "Null", "NULL" -> JSON.nullNode();
      case "y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON" ->
          JSON.booleanNode(true);
      case "n", "N", "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF" ->
          JSON.booleanNode(false);
      default ->
          number(text).map(JsonMapper.shared()::readTree).orElseGet(() -> JSON.stringNode(text));
    };
  }

  /** The number in JSON. Go writes a whole number without a fraction. */
  private static Optional<String> number(String text) {
    if ("+-.0123456789".indexOf(text.charAt(0)) < 0) {
      return Optional.empty();
    }
    String digits = text.replaceAll(text.startsWith(".") ? "(?<=\\d)_(?=\\d)" : "_", "");
    Matcher integer = INTEGER.matcher(digits);
    for (int i = 0; i < RADIXES.length && integer.matches(); i++) {
      if (integer.group(i + 2) != null) {
        return Optional.of(
            new BigInteger(integer.group(1) + integer.group(i + 2), RADIXES[i]).toString());
      }
    }
    return Optional.of(digits)
        .filter(FLOAT.asMatchPredicate())
        .map(Double::valueOf)
        .filter(Double::isFinite)
        .map(value -> BigDecimal.valueOf(value).stripTrailingZeros().toPlainString());
  }
}
