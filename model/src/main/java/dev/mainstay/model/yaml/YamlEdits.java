package dev.mainstay.model.yaml;

import dev.mainstay.model.yaml.YamlFile.Value;
import java.util.List;
import java.util.Optional;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.nodes.CollectionNode;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * Small edits of a YAML text that keep its comments and layout. An edit is empty if the text has a
 * layout that it cannot change safely.
 */
public final class YamlEdits {
  private YamlEdits() {}

  /** The scalar at {@code path}, a list of keys; empty if there is none. */
  public static Optional<String> scalar(String text, List<String> path) {
    return find(text, path)
        .flatMap(
            node -> node instanceof ScalarNode it ? Optional.of(it.getValue()) : Optional.empty());
  }

  /** Replaces the scalar at {@code path}. */
  public static Optional<String> set(String text, List<String> path, String value) {
    return find(text, path)
        .filter(node -> node instanceof ScalarNode && node.getAnchor().isEmpty())
        .map(node ->
            text.substring(0, offset(text, node.getStartMark()))
                + quoted(value)
                + text.substring(end(text, node)))
        .filter(edited -> scalar(edited, path).equals(Optional.of(value)));
  }

  /** Adds a new entry to the top-level mapping {@code parent}, which may be missing. */
  public static Optional<String> add(String text, String parent, String key, String value) {
    List<String> path = List.of(parent, key);
    String entry = quoted(key) + ": " + quoted(value);
    return find(text, List.of())
        .filter(_ -> find(text, path).isEmpty())
        .flatMap(top ->
            switch (child(top, parent).map(NodeTuple::getValueNode).orElse(null)) {
              case null ->
                  Optional.of(
                      addLine(text, end(text, top), parent + ":" + lineBreak(text) + "  " + entry));
              case ScalarNode empty when empty.getValue().isEmpty() ->
                  Optional.of(addLine(text, end(text, empty), "  " + entry));
              case MappingNode mapping -> Optional.of(addTo(text, mapping, entry));
              default -> Optional.<String>empty();
            })
        .filter(edited -> scalar(edited, path).equals(Optional.of(value)));
  }

  private static String addTo(String text, MappingNode mapping, String entry) {
    List<NodeTuple> entries = mapping.getValue();
    if (mapping.getFlowStyle() == FlowStyle.FLOW) {
      int at = entries.isEmpty() ? end(text, mapping) - 1 : end(text, entries.getLast());
      return text.substring(0, at) + (entries.isEmpty() ? "" : ", ") + entry + text.substring(at);
    }
    int indent = entries.getFirst().getKeyNode().getStartMark().map(Mark::getColumn).orElse(2);
    return addLine(text, end(text, mapping), " ".repeat(indent) + entry);
  }

  /** Inserts {@code line} after the line that contains the character before {@code offset}. */
  private static String addLine(String text, int offset, String line) {
    int next = text.indexOf('\n', Math.max(0, offset - 1)) + 1;
    return next == 0
        ? text + lineBreak(text) + line + lineBreak(text)
        : text.substring(0, next) + line + lineBreak(text) + text.substring(next);
  }

  private static String lineBreak(String text) {
    return text.contains("\r\n") ? "\r\n" : "\n";
  }

  /** The end mark of a block collection is after its trailing comments, so use its last value. */
  private static int end(String text, Node node) {
    if (node instanceof CollectionNode<?> block && block.getFlowStyle() != FlowStyle.FLOW) {
      return node instanceof MappingNode mapping
          ? end(text, mapping.getValue().getLast())
          : end(text, ((SequenceNode) node).getValue().getLast());
    }
    return offset(text, node.getEndMark());
  }

  /** An alias has the position of its anchor, which is before the key. */
  private static int end(String text, NodeTuple entry) {
    return Math.max(end(text, entry.getKeyNode()), end(text, entry.getValueNode()));
  }

  private static int offset(String text, Optional<Mark> mark) {
    return text.offsetByCodePoints(0, mark.orElseThrow().getIndex());
  }

  private static String quoted(String value) {
    return value.matches("[A-Za-z0-9][\\w.-]*") && KubernetesYaml.isText(value)
        ? value
        : "'" + value.replace("'", "''") + "'";
  }

  private static Optional<Node> find(String text, List<String> path) {
    Optional<Node> node = new YamlFile("").parse(text).map(Value::node);
    for (String key : path) {
      node = node.flatMap(parent -> child(parent, key)).map(NodeTuple::getValueNode);
    }
    return node;
  }

  private static Optional<NodeTuple> child(Node parent, String key) {
    return parent instanceof MappingNode mapping
        ? mapping.getValue().stream()
            .filter(entry ->
                entry.getKeyNode() instanceof ScalarNode name && name.getValue().equals(key))
            .findFirst()
        : Optional.empty();
  }
}
