package dev.mainstay.model.file;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.ScalarNode;

/** Reads the labels, annotations and taints of a node, and validates them as Kubernetes does. */
record MarksReader(YamlFile yaml) {

  private static final Pattern NAME =
      Pattern.compile("[A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?");
  private static final Pattern PREFIX =
      Pattern.compile(
          "(?=.{1,253}$)[a-z0-9]([a-z0-9-]*[a-z0-9])?(\\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*");
  private static final String KEY_ADVICE =
      "Use a key such as gpu or example.com/gpu. The part after the optional prefix and slash has"
          + " at most 63 letters, digits, dots, underscores and hyphens, and starts and ends with a"
          + " letter or digit.";

  private static final String VALUE_ADVICE =
      "Use at most 63 letters, digits, dots, underscores and hyphens. Start and end with a letter"
          + " or digit.";

  /** Reads what {@code node}, a node's entries, has of them. */
  NodeMarks read(Section node) {
    return new NodeMarks(
        pairs(node, "labels", this::checkLabel),
        pairs(node, "annotations", this::checkKey),
        node.get("taints")
            .map(taints ->
                yaml.items(taints).stream().flatMap(one -> taint(one).stream()).toList()));
  }

  /** The label for the zone of a spare. */
  NodeMarks ofSpare(Section spare) {
    spare.get("zone").ifPresent(zone -> checkLabel(zone, NodeMarks.ZONE));
    return new NodeMarks(
        spare.text("zone").map(zone -> Map.of(NodeMarks.ZONE, zone)).orElse(Map.of()),
        Map.of(),
        Optional.empty());
  }

  /** {@code check} is the rule for the key of each entry. */
  private Map<String, String> pairs(Section node, String kind, BiConsumer<Value, String> check) {
    Map<String, String> pairs = new LinkedHashMap<>();
    for (Value value : node.get(kind).stream().toList()) {
      yaml.entries(value)
          .forEach((key, entry) -> {
            check.accept(entry, key);
            yaml.text(entry).ifPresent(text -> pairs.put(key, text));
          });
    }
    return pairs;
  }

  private void checkLabel(Value at, String key) {
    checkKey(at, key);
    if (key.equals("kubernetes.io/hostname")) {
      invalid(
          at,
          "this label cannot be set, because the kubelet sets it to the node name",
          "Remove the label.");
    }
    if (at.node() instanceof ScalarNode scalar && !isLabelValue(scalar.getValue())) {
      invalid(at, "\"" + scalar.getValue() + "\" is not a valid label value", VALUE_ADVICE);
    }
  }

  /** A taint as kubectl writes it, or as it stands in a Node. */
  private Optional<String> taint(Value value) {
    String key;
    String its;
    String effect;
    if (value.node() instanceof MappingNode) {
      Section parts = Section.of(yaml, value, NodeKeys.TAINT);
      key = text(parts, "key");
      its = text(parts, "value");
      effect = text(parts, "effect");
    } else {
      Optional<String> text = yaml.text(value);
      if (text.isEmpty()) {
        return Optional.empty();
      }
      int colon = text.get().lastIndexOf(':');
      String pair = colon < 0 ? text.get() : text.get().substring(0, colon);
      int equals = pair.indexOf('=');
      key = equals < 0 ? pair : pair.substring(0, equals);
      its = equals < 0 ? "" : pair.substring(equals + 1);
      effect = colon < 0 ? "" : text.get().substring(colon + 1);
    }
    if (!NodeKeys.EFFECTS.contains(effect)) {
      invalid(
          value,
          effect.isEmpty()
              ? "the taint does not specify an effect"
              : "\"" + effect + "\" is not a valid taint effect",
          "Write the taint as KEY=VALUE:EFFECT, where EFFECT is one of "
              + String.join(", ", NodeKeys.EFFECTS)
              + ".");
      return Optional.empty();
    }
    checkKey(value, key);
    if (!isLabelValue(its)) {
      invalid(value, "\"" + its + "\" is not a valid taint value", VALUE_ADVICE);
    }
    return Optional.of(key + (its.isEmpty() ? "" : "=" + its) + ":" + effect);
  }

  private String text(Section parts, String key) {
    return parts.get(key).flatMap(yaml::text).orElse("");
  }

  private void checkKey(Value at, String key) {
    int slash = key.indexOf('/');
    boolean sound =
        NAME.matcher(key.substring(slash + 1)).matches()
            && (slash < 0 || PREFIX.matcher(key.substring(0, slash)).matches());
    if (!sound) {
      invalid(
          at, "\"" + key + "\" is not a valid key for a label, annotation or taint", KEY_ADVICE);
    }
  }

  private void invalid(Value at, String what, String advice) {
    yaml.error(ClusterFileError.INVALID_LABEL_OR_TAINT, at, what, advice);
  }

  private static boolean isLabelValue(String text) {
    return text.isEmpty() || NAME.matcher(text).matches();
  }
}
