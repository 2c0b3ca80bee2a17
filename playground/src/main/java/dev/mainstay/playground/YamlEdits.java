package dev.mainstay.playground;

import java.util.List;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;

/** Makes small changes to YAML text, and keeps its comments and layout. */
final class YamlEdits {
  private YamlEdits() {}

  /** The node at {@code path}, with its position in {@code text}. */
  static Optional<Node> find(String text, String... path) {
    Optional<Node> node =
        new Compose(LoadSettings.builder().setUseMarks(true).build()).composeString(text);
    for (String key : path) {
      node = node.flatMap(mapping -> ClusterFile.value(mapping, key));
    }
    return node;
  }

  /** The keys of a mapping in file order. */
  static List<String> keys(MappingNode mapping) {
    return mapping.getValue().stream()
        .map(entry -> entry.getKeyNode() instanceof ScalarNode key ? key.getValue() : "")
        .toList();
  }

  static String replace(String text, Node node, String replacement) {
    return text.substring(0, offset(text, node.getStartMark()))
        + replacement
        + text.substring(offset(text, node.getEndMark()));
  }

  /**
   * Inserts {@code entry}, a {@code KEY: VALUE} on one line, so that it has the position {@code
   * index}.
   */
  static String insert(String text, MappingNode mapping, int index, String entry) {
    List<NodeTuple> entries = mapping.getValue();
    boolean isFlow = mapping.getFlowStyle() == FlowStyle.FLOW;
    if (entries.isEmpty()) {
      return replace(text, mapping, "{" + entry + "}");
    }
    String indent =
        " ".repeat(entries.getFirst().getKeyNode().getStartMark().orElseThrow().getColumn());
    if (index < entries.size()) {
      int at = offset(text, entries.get(index).getKeyNode().getStartMark());
      return text.substring(0, at) + entry + (isFlow ? ", " : "\n" + indent) + text.substring(at);
    }
    if (isFlow) {
      int at = offset(text, entries.getLast().getValueNode().getEndMark());
      return text.substring(0, at) + ", " + entry + text.substring(at);
    }
    // a block mapping ends where the next key of its parent begins
    int at = offset(text, mapping.getEndMark());
    at = at == text.length() ? at : text.lastIndexOf('\n', at - 1) + 1;
    String before = text.substring(0, at);
    return before
        + (before.endsWith("\n") ? "" : "\n")
        + indent
        + entry
        + "\n"
        + text.substring(at);
  }

  /** Marks count code points. */
  private static int offset(String text, Optional<Mark> mark) {
    return text.offsetByCodePoints(0, mark.orElseThrow().getIndex());
  }
}
