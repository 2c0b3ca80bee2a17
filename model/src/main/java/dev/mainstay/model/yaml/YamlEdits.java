package dev.mainstay.model.yaml;

import dev.mainstay.model.yaml.YamlFile.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
  private static final Pattern ALIAS = Pattern.compile("\\s*:\\s*\\*[^\\s,\\]}]+");

  private YamlEdits() {}

  /** The scalar at {@code path}, a list of keys; empty if there is none. */
  public static Optional<String> scalar(String text, List<String> path) {
    return find(text, path)
        .flatMap(
            node -> node instanceof ScalarNode it ? Optional.of(it.getValue()) : Optional.empty());
  }

  /** The keys of the mapping at {@code path}, or the items of the list there; scalars only. */
  public static List<String> names(String text, List<String> path) {
    Stream<Node> names =
        switch (find(text, path).orElse(null)) {
          case MappingNode mapping -> YamlFile.tuples(mapping).stream().map(NodeTuple::getKeyNode);
          case SequenceNode list -> list.getValue().stream();
          case null, default -> Stream.empty();
        };
    return names
        .flatMap(name -> name instanceof ScalarNode it ? Stream.of(it.getValue()) : Stream.empty())
        .toList();
  }

  /** Replaces the scalar at {@code path}. */
  public static Optional<String> set(String text, List<String> path, String value) {
    return find(text, path)
        .filter(node -> node instanceof ScalarNode && node.getAnchor().isEmpty())
        .map(node ->
            text.substring(0, offset(text, node.getStartMark()))
                + quoted(value)
                + text.substring(end(text, node)))
        .filter(edited ->
            scalar(edited, path).equals(Optional.of(value))
                && rest(edited, path).equals(rest(text, path)));
  }

  /** Adds a new entry to the top-level mapping {@code parent}, which may be missing. */
  public static Optional<String> add(String text, String parent, String key, String value) {
    List<String> path = List.of(parent, key);
    String entry = quoted(key) + ": " + quoted(value);
    return find(text, List.of())
        .filter(_ -> find(text, path).isEmpty())
        .flatMap(top ->
            switch (YamlFile.child(top, parent).map(NodeTuple::getValueNode).orElse(null)) {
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

  /** The value at {@code path} on one line in flow style, with aliases and merges expanded. */
  public static Optional<String> flow(String text, List<String> path) {
    return find(text, path).map(node -> flow(node, List.of()));
  }

  /**
   * Replaces or adds the entry at {@code path}, whose parent exists. {@code yaml} is in flow style.
   */
  public static Optional<String> put(String text, List<String> path, String yaml) {
    if (flow(text, path).equals(Optional.of(yaml))) {
      return Optional.of(text);
    }
    return parent(text, path)
        .map(mapping ->
            ownChild(mapping, path.getLast())
                .map(entry -> withValue(text, entry, yaml))
                .orElseGet(() -> addTo(text, mapping, quoted(path.getLast()) + ": " + yaml)))
        .filter(edited ->
            flow(edited, path).equals(Optional.of(yaml))
                && rest(edited, path).equals(rest(text, path)));
  }

  /** Changes the key of the entry at {@code path}. */
  public static Optional<String> rename(String text, List<String> path, String key) {
    List<String> renamed = new ArrayList<>(path);
    renamed.set(path.size() - 1, key);
    return parent(text, path)
        .flatMap(mapping -> ownChild(mapping, path.getLast()))
        .map(entry ->
            text.substring(0, start(text, entry))
                + quoted(key)
                + text.substring(end(text, entry.getKeyNode())))
        .filter(edited -> rest(edited, renamed).equals(rest(text, path)));
  }

  /** Removes the entry at {@code path} if there is one, and each mapping that becomes empty. */
  public static Optional<String> remove(String text, List<String> path) {
    if (find(text, path).isEmpty()) {
      return Optional.of(text);
    }
    MappingNode mapping = parent(text, path).orElseThrow();
    if (YamlFile.tuples(mapping).size() == 1) {
      return path.size() == 1 ? Optional.empty() : remove(text, path.subList(0, path.size() - 1));
    }
    return ownChild(mapping, path.getLast())
        .map(entry -> without(text, mapping, entry))
        .filter(edited -> flow(edited, List.of()).equals(rest(text, path)));
  }

  private static String withValue(String text, NodeTuple entry, String yaml) {
    int afterKey = end(text, entry.getKeyNode());
    int value = offset(text, entry.getValueNode().getStartMark());
    return (value > afterKey ? text.substring(0, value) : text.substring(0, afterKey) + ": ")
        + yaml
        + text.substring(end(text, entry));
  }

  private static String without(String text, MappingNode mapping, NodeTuple entry) {
    String before = text.substring(0, start(text, entry));
    String removed = text.substring(before.length(), end(text, entry));
    String after = text.substring(end(text, entry));
    if (mapping.getFlowStyle() == FlowStyle.FLOW) {
      return after.stripLeading().startsWith(",")
          ? before + after.replaceFirst("^\\s*,( +(?=[^ #]))?", "")
          : before.replaceFirst(", *\\z", "") + after;
    }
    // The comments stay, because they may be about something else.
    return before.substring(0, before.lastIndexOf('\n') + 1)
        + removed
            .lines()
            .filter(line -> line.stripLeading().startsWith("#"))
            .map(line -> line + lineBreak(text))
            .collect(Collectors.joining())
        + (removed.endsWith("\n")
            ? after
            : after.matches("(?s) +#.*")
                ? before.substring(before.lastIndexOf('\n') + 1) + after.stripLeading()
                : after.replaceFirst("^[^\n]*\n?", ""));
  }

  /**
   * Everything except the entry at {@code path}. Through an anchor, an edit can change that too.
   */
  private static Optional<String> rest(String text, List<String> path) {
    return find(text, List.of()).map(top -> flow(top, path));
  }

  private static String flow(Node node, List<String> omitted) {
    if (node instanceof ScalarNode scalar) {
      return scalar.isPlain() && scalar.getValue().matches("[\\w~/.-]*")
          ? scalar.getValue()
          : quoted(scalar.getValue());
    }
    if (node.isRecursive()) {
      return "*recursive";
    }
    if (node instanceof SequenceNode list) {
      return list.getValue().stream()
          .map(item -> flow(item, List.of()))
          .collect(Collectors.joining(", ", "[", "]"));
    }
    StringJoiner entries = new StringJoiner(", ", "{", "}");
    for (NodeTuple entry : YamlFile.tuples((MappingNode) node)) {
      boolean isOnPath = !omitted.isEmpty() && YamlFile.hasKey(entry, omitted.getFirst());
      if (!isOnPath || omitted.size() > 1) {
        entries.add(
            flow(entry.getKeyNode(), List.of())
                + ": "
                + flow(
                    entry.getValueNode(),
                    isOnPath ? omitted.subList(1, omitted.size()) : List.of()));
      }
    }
    return entries.toString();
  }

  private static int start(String text, NodeTuple entry) {
    return offset(text, entry.getKeyNode().getStartMark());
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
    int afterKey = end(text, entry.getKeyNode());
    Matcher alias = ALIAS.matcher(text).region(afterKey, text.length());
    return alias.lookingAt() ? alias.end() : Math.max(afterKey, end(text, entry.getValueNode()));
  }

  private static int offset(String text, Optional<Mark> mark) {
    return text.offsetByCodePoints(0, mark.orElseThrow().getIndex());
  }

  /** {@code value} as a YAML string. */
  public static String quoted(String value) {
    return value.matches("[A-Za-z0-9][\\w.-]*") && KubernetesYaml.isText(value)
        ? value
        : "'" + value.replace("'", "''") + "'";
  }

  private static Optional<Node> find(String text, List<String> path) {
    Optional<Node> node = new YamlFile("").parse(text).map(Value::node);
    for (String key : path) {
      node = node.flatMap(parent -> YamlFile.child(parent, key)).map(NodeTuple::getValueNode);
    }
    return node;
  }

  private static Optional<MappingNode> parent(String text, List<String> path) {
    return find(text, path.subList(0, path.size() - 1))
        .filter(MappingNode.class::isInstance)
        .map(MappingNode.class::cast);
  }

  /** Empty for an entry that is merged from another mapping. */
  private static Optional<NodeTuple> ownChild(MappingNode parent, String key) {
    return YamlFile.child(parent, key).filter(parent.getValue()::contains);
  }
}
