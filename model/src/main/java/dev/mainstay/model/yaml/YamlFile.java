package dev.mainstay.model.yaml;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.ErrorCode;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Spelling;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.parser.Parser;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/**
 * Mutable: parses one YAML document and collects the problems in it, each with its line and column.
 */
public final class YamlFile {
  private static final String NOTHING = "nothing";
  private static final int LONGEST_MESSAGE = 600;
  private static final Pattern POSITION = Pattern.compile(":(\\d{1,9}):(\\d{1,9})$");

  private final String name;
  private final List<Problem> problems = new ArrayList<>();

  /**
   * Reads nothing yet.
   *
   * @param name the file as messages name it
   */
  public YamlFile(String name) {
    this.name = name;
  }

  public List<Problem> problems() {
    return List.copyOf(problems);
  }

  /** A value in the file, with the path of its key: {@code masters.m3.ssh.port}. */
  public record Value(Node node, String path) {
    String child(String key) {
      return path.isEmpty() ? key : path + "." + key;
    }
  }

  /** The document's top, or empty with a problem where the text is not YAML or has none. */
  public Optional<Value> parse(String text) {
    try {
      // FileLimits bounds what aliases expand to, so every node may use one
      LoadSettings settings =
          LoadSettings.builder()
              .setLabel(name)
              .setCodePointLimit(FileLimits.MAX_BYTES)
              .setBufferSize(Math.max(1024, text.length() + 1))
              .setMaxAliasesForCollections(Integer.MAX_VALUE)
              .build();
      Parser parser = new FileLimits(new ParserImpl(settings, new StreamReader(settings, text)));
      Optional<Node> node = new Composer(settings, parser).getSingleNode();
      if (node.isEmpty()) {
        problems.add(
            Problem.error(
                ClusterFileError.CLUSTER_FILE_EMPTY,
                name + ":1:1",
                "the file is empty",
                Message.of("Run %s to generate a cluster file.", mainstay("init"))));
      }
      return node.map(top -> new Value(top, ""));
    } catch (FileLimits.Exceeded exceeded) {
      return unreadable(
          ClusterFileError.FILE_LIMIT_EXCEEDED,
          where(exceeded.mark),
          String.valueOf(exceeded.getMessage()),
          "");
    } catch (MarkedYamlEngineException broken) {
      String where = where(broken.getProblemMark());
      String what = String.valueOf(broken.getProblem());
      if (what.contains("found another document")) {
        return unreadable(
            ClusterFileError.INVALID_YAML,
            where,
            "a second YAML document begins here",
            "Keep one cluster in each file.");
      }
      boolean tab = what.contains("TAB");
      return unreadable(
          ClusterFileError.INVALID_YAML,
          where,
          tab ? "YAML does not allow a tab here" : "invalid YAML: " + what,
          tab ? "Indent with spaces." : "");
    } catch (YamlEngineException broken) {
      return unreadable(
          ClusterFileError.INVALID_YAML, name, "invalid YAML: " + broken.getMessage(), "");
    }
  }

  private Optional<Value> unreadable(ErrorCode code, String where, String what, String advice) {
    problems.add(Problem.error(code, where, what, advice));
    return Optional.empty();
  }

  /** Adds a problem of another file that this one refers to. */
  public void add(Problem problem) {
    problems.add(problem);
  }

  public void error(ErrorCode code, Value at, String what, CharSequence advice) {
    problems.add(Problem.error(code, where(at.node()), said(at.path(), what), advice));
  }

  public void warning(ErrorCode code, Value at, String what, CharSequence advice) {
    problems.add(Problem.warning(code, where(at.node()), said(at.path(), what), advice));
  }

  private static String said(String path, String what) {
    String text = path.isEmpty() ? what : path + ": " + what;
    // a message quotes values, and a value may be megabytes long
    return text.length() <= LONGEST_MESSAGE
        ? text
        : text.substring(0, LONGEST_MESSAGE / 2)
            + "..."
            + text.substring(text.length() - LONGEST_MESSAGE / 2);
  }

  private String where(Node node) {
    return where(node.getStartMark());
  }

  private String where(Optional<Mark> at) {
    return at.map(
            mark -> mark.getName() + ":" + (mark.getLine() + 1) + ":" + (mark.getColumn() + 1))
        .orElse(name);
  }

  /** {@code problems} sorted by file, line and column. */
  public static List<Problem> inLineOrder(List<Problem> problems) {
    return problems.stream()
        .sorted(Comparator.comparing(YamlFile::file).thenComparingLong(YamlFile::position))
        .toList();
  }

  private static String file(Problem problem) {
    Matcher at = POSITION.matcher(problem.where());
    return at.find() ? problem.where().substring(0, at.start()) : "";
  }

  private static long position(Problem problem) {
    Matcher at = POSITION.matcher(problem.where());
    return at.find() ? Long.parseLong(at.group(1)) << 32 | Long.parseLong(at.group(2)) : 0;
  }

  /** The values of a mapping; empty where it is none. Reports no problems. */
  public static List<Value> values(Value mapping) {
    return mapping.node() instanceof MappingNode node
        ? tuples(node).stream().map(its -> new Value(its.getValueNode(), mapping.path())).toList()
        : List.of();
  }

  /** The text of a scalar, or of the first item of a list. Reports no problems. */
  public static Optional<String> firstScalar(Value value) {
    Node node =
        value.node() instanceof SequenceNode list && !list.getValue().isEmpty()
            ? list.getValue().getFirst()
            : value.node();
    return node instanceof ScalarNode scalar ? Optional.of(scalar.getValue()) : Optional.empty();
  }

  /**
   * The entries of a mapping in the file's order; a problem and no entries where {@code value} is
   * no mapping; a problem for each key that stands twice or is not text.
   */
  public Map<String, Value> entries(Value value) {
    if (!(value.node() instanceof MappingNode mapping)) {
      String kind = shown(value.node());
      error(
          ClusterFileError.WRONG_VALUE_TYPE,
          value,
          "must be a mapping (key: value), not " + kind,
          kind.equals(NOTHING) ? "Add indented entries below the key, or remove the key." : "");
      return Map.of();
    }
    Map<String, Value> entries = new LinkedHashMap<>();
    for (NodeTuple tuple : tuples(mapping)) {
      if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
        error(
            ClusterFileError.WRONG_VALUE_TYPE,
            new Value(tuple.getKeyNode(), value.path()),
            "a key must be plain text",
            "");
        continue;
      }
      String path = value.child(key.getValue());
      if (entries.putIfAbsent(key.getValue(), new Value(tuple.getValueNode(), path)) != null) {
        error(
            ClusterFileError.DUPLICATE_KEY,
            new Value(key, path),
            "duplicate key",
            "Remove one of the two entries.");
      }
    }
    return entries;
  }

  /** Its own entries, then those it does not have itself of the mappings merged by {@code <<}. */
  public static List<NodeTuple> tuples(MappingNode mapping) {
    List<NodeTuple> tuples = new ArrayList<>();
    collect(mapping, new HashSet<>(), new HashSet<>(), tuples);
    return tuples;
  }

  private static void collect(
      MappingNode mapping, Set<Node> seen, Set<String> taken, List<NodeTuple> tuples) {
    // an anchor may stand for a mapping that merges itself
    if (!seen.add(mapping)) {
      return;
    }
    List<MappingNode> merged = new ArrayList<>();
    Set<String> own = new HashSet<>();
    for (NodeTuple tuple : mapping.getValue()) {
      List<MappingNode> sources = merged(tuple);
      merged.addAll(sources);
      if (sources.isEmpty()
          && !(tuple.getKeyNode() instanceof ScalarNode key && taken.contains(key.getValue()))) {
        tuples.add(tuple);
      }
      if (tuple.getKeyNode() instanceof ScalarNode key) {
        own.add(key.getValue());
      }
    }
    taken.addAll(own);
    merged.forEach(source -> collect(source, seen, taken, tuples));
  }

  /** What {@code tuple} merges: {@code <<: *one} or {@code <<: [*one, *other]}; else nothing. */
  private static List<MappingNode> merged(NodeTuple tuple) {
    if (!(tuple.getKeyNode() instanceof ScalarNode key
        && key.isPlain()
        && key.getValue().equals("<<"))) {
      return List.of();
    }
    return switch (tuple.getValueNode()) {
      case MappingNode one -> List.of(one);
      case SequenceNode several ->
          several.getValue().stream()
              .filter(MappingNode.class::isInstance)
              .map(MappingNode.class::cast)
              .toList();
      default -> List.of();
    };
  }

  /** The entries of a mapping that may have only {@code known} keys; a problem for each other. */
  public Map<String, Value> entries(Value value, List<String> known) {
    return entries(value, known, listOf(known), _ -> Optional.empty());
  }

  /** The end of the message about an unknown key that resembles none of {@code known}. */
  public static String listOf(List<String> known) {
    return "the valid keys are " + String.join(", ", known);
  }

  /**
   * The same, with control over the message about an unknown key.
   *
   * @param all says which keys are valid; shown if no key can be suggested
   * @param equivalent suggests a key for an unknown one that is not just misspelled
   */
  public Map<String, Value> entries(
      Value value, List<String> known, String all, Function<String, Optional<String>> equivalent) {
    Map<String, Value> entries = entries(value);
    if (value.node() instanceof MappingNode mapping) {
      for (NodeTuple tuple : tuples(mapping)) {
        if (tuple.getKeyNode() instanceof ScalarNode key && !known.contains(key.getValue())) {
          Optional<String> instead = UnsupportedKeys.advice(value.path(), key.getValue(), known);
          Optional<String> meant =
              equivalent.apply(key.getValue()).or(() -> Spelling.nearest(key.getValue(), known));
          problems.add(
              Problem.error(
                  ClusterFileError.UNKNOWN_KEY,
                  where(key),
                  said(
                      value.child(key.getValue()),
                      instead.isPresent()
                          ? "this key is not supported"
                          : "unknown key"
                              + meant
                                  .map(word -> "; did you mean \"" + word + "\"?")
                                  .orElse("; " + all)),
                  instead.orElse("")));
        }
      }
    }
    return entries;
  }

  /** The entry of a mapping that was read before; no problem is told again. */
  public Optional<Value> entry(Value mapping, String name) {
    return child(mapping.node(), name)
        .map(tuple -> new Value(tuple.getValueNode(), mapping.child(name)));
  }

  static Optional<NodeTuple> child(Node parent, String key) {
    return parent instanceof MappingNode mapping
        ? tuples(mapping).stream().filter(entry -> hasKey(entry, key)).findFirst()
        : Optional.empty();
  }

  public static boolean hasKey(NodeTuple entry, String key) {
    return entry.getKeyNode() instanceof ScalarNode name && name.getValue().equals(key);
  }

  /** The text of a scalar; a problem and empty where it is none. */
  public Optional<String> text(Value value) {
    if (value.node() instanceof ScalarNode scalar && !scalar.getTag().equals(Tag.NULL)) {
      if (scalar.isPlain() && StrayCharacters.areAtEdgeOf(scalar.getValue())) {
        error(
            ClusterFileError.STRAY_CHARACTER,
            value,
            "starts or ends with an invisible character",
            "");
      }
      if (scalar.getValue().indexOf(0) >= 0) {
        error(
            ClusterFileError.STRAY_CHARACTER,
            value,
            "contains a NUL character",
            "Remove the character.");
        return Optional.empty();
      }
      return Optional.of(scalar.getValue());
    }
    error(ClusterFileError.WRONG_VALUE_TYPE, value, "must be text, not " + shown(value.node()), "");
    return Optional.empty();
  }

  /** The text of a scalar if it is valid; otherwise empty, with a problem about that text. */
  public Optional<String> text(
      Value value,
      Predicate<String> isValid,
      ErrorCode code,
      UnaryOperator<String> what,
      String advice) {
    return parsed(value, text -> Optional.of(text).filter(isValid), code, what, advice);
  }

  /** The result of {@code parser} for a scalar; otherwise empty, with a problem about its text. */
  public <T> Optional<T> parsed(
      Value value,
      Function<String, Optional<T>> parser,
      ErrorCode code,
      UnaryOperator<String> what,
      String advice) {
    Optional<String> text = text(value);
    Optional<T> parsed = text.flatMap(parser);
    if (text.isPresent() && parsed.isEmpty()) {
      error(code, value, what.apply(text.get()), advice);
    }
    return parsed;
  }

  /** The whole number of a scalar between {@code from} and {@code to}; else a problem and empty. */
  public Optional<Integer> number(Value value, int from, int to) {
    if (value.node() instanceof ScalarNode scalar && scalar.getValue().matches("\\d{1,9}")) {
      int number = Integer.parseInt(scalar.getValue());
      if (number >= from && number <= to) {
        return Optional.of(number);
      }
    }
    error(
        ClusterFileError.INVALID_VALUE,
        value,
        "must be a whole number from %d to %d, not %s".formatted(from, to, shown(value.node())),
        "");
    return Optional.empty();
  }

  /** The items of a sequence; a problem and none where it is no sequence. */
  public List<Value> items(Value value) {
    if (!(value.node() instanceof SequenceNode sequence)) {
      error(
          ClusterFileError.WRONG_VALUE_TYPE,
          value,
          "must be a list, not " + shown(value.node()),
          "");
      return List.of();
    }
    List<Value> items = new ArrayList<>();
    for (Node item : sequence.getValue()) {
      items.add(new Value(item, value.path() + "[" + items.size() + "]"));
    }
    return items;
  }

  /** A node as a message shows it: a scalar's text in quotes, else its kind. */
  public static String shown(Node node) {
    return switch (node) {
      case MappingNode mapping -> "a mapping";
      case SequenceNode sequence -> "a list";
      case ScalarNode scalar ->
          scalar.getTag().equals(Tag.NULL) ? NOTHING : "\"" + scalar.getValue() + "\"";
      default -> "something else";
    };
  }
}
