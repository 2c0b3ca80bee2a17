package dev.mainstay.cluster.access;

import dev.mainstay.model.ClusterName;
import dev.mainstay.model.Failure;
import dev.mainstay.model.yaml.KubernetesYaml;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.api.lowlevel.Present;
import org.snakeyaml.engine.v2.api.lowlevel.Serialize;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Mutable: a user's kubeconfig as a tree of YAML nodes, whose entries {@link MergeKubeconfig}
 * changes. Working on nodes instead of values preserves everything else as it was written: unknown
 * keys, comments, order, and scalars that another YAML parser may read as a different type.
 */
final class KubeconfigText {
  private static final String CURRENT = "current-context";
  static final String EXTENSIONS = "extensions";
  private static final String PROCESS = "process";
  static final String BEFORE = "before";

  /** The lists in a kubeconfig, each with the key that holds the value of an entry. */
  enum Section {
    CLUSTERS("clusters", "cluster"),
    USERS("users", "user"),
    CONTEXTS("contexts", "context");

    final String list;
    final String value;

    Section(String list, String value) {
      this.list = list;
      this.value = value;
    }
  }

  /**
   * The content of Mainstay's extension in an entry.
   *
   * @param process the process of the local endpoint that the entry belongs to; empty for other
   *     entries
   */
  record Mark(String cluster, String authority, String process) {}

  private final String file;
  private final MappingNode root;

  // what goes before it
  private final String comments;

  // from the second document on
  private final String rest;

  private boolean changed;

  private KubeconfigText(String file, MappingNode root, String comments, String rest) {
    this.file = file;
    this.root = root;
    this.comments = comments.isEmpty() || comments.endsWith("\n") ? comments : comments + "\n";
    this.rest = rest;
  }

  /**
   * Reads {@code text}; where it is empty, a kubeconfig with nothing in it. Of several documents
   * kubectl reads the first one: the others stay as they are, whatever they hold.
   *
   * @param file as messages name it
   * @throws Failure.Refused with line and column, if it is no kubeconfig
   */
  static KubeconfigText parse(String file, String text) {
    Optional<Node> top;
    String first;
    LoadSettings settings = LoadSettings.builder().setLabel(file).setParseComments(true).build();
    try {
      first = text.substring(0, endOfFirst(text, settings));
      top = new Compose(settings).composeString(first);
    } catch (MarkedYamlEngineException broken) {
      String where =
          broken
              .getProblemMark()
              .map(mark -> file + ":" + (mark.getLine() + 1) + ":" + (mark.getColumn() + 1))
              .orElse(file);
      throw refused(where + "  is not valid YAML: " + broken.getProblem());
    } catch (YamlEngineException broken) {
      throw refused(file + "  is not valid YAML: " + broken.getMessage());
    }
    String rest = text.substring(first.length());
    if (top.isEmpty() || isNothing(top.get())) {
      MappingNode fresh = new MappingNode(Tag.MAP, new ArrayList<>(), FlowStyle.BLOCK);
      // the parser drops what a file of comments only has
      KubeconfigText empty = new KubeconfigText(file, fresh, top.isPresent() ? first : "", rest);
      empty.put(fresh, "apiVersion", scalar("v1"));
      empty.put(fresh, "kind", scalar("Config"));
      return empty;
    }
    if (!(top.get() instanceof MappingNode mapping)) {
      throw refused(
          where(file, top.get()) + "  is not a kubeconfig: expected a mapping (key: value)");
    }
    KubeconfigText kubeconfig = new KubeconfigText(file, mapping, "", rest);
    kubeconfig.check();
    return kubeconfig;
  }

  /** Where the second document begins; the length of {@code text} where there is none. */
  private static int endOfFirst(String text, LoadSettings settings) {
    int documents = 0;
    for (Event event : new Parse(settings).parseString(text)) {
      if (event.getEventId() == Event.ID.DocumentStart && ++documents == 2) {
        return text.offsetByCodePoints(0, event.getStartMark().orElseThrow().getIndex());
      }
    }
    return text.length();
  }

  private void check() {
    find(root, "kind")
        .ifPresent(kind -> {
          if (!(kind instanceof ScalarNode scalar) || !scalar.getValue().equals("Config")) {
            throw refused(where(file, kind) + "  is not a kubeconfig: its kind is not Config");
          }
        });
    for (Section section : Section.values()) {
      find(root, section.list)
          .filter(list -> !isNull(list))
          .ifPresent(list -> {
            if (!(list instanceof SequenceNode)) {
              throw refused(
                  where(file, list) + "  " + section.list + ": expected a list (- name: ...)");
            }
          });
    }
  }

  /** As messages name it. */
  String file() {
    return file;
  }

  /** Whether anything differs from what was read. */
  boolean isChanged() {
    return changed;
  }

  /** The current context; empty where there is none. */
  String current() {
    return find(root, CURRENT).filter(node -> !isNull(node)).map(KubeconfigText::text).orElse("");
  }

  /**
   * Makes {@code context}, which is here, the current one. That of an endpoint remembers which was
   * so before, for whoever takes it out: the process itself, or another one once it was killed.
   */
  void switchTo(String context) {
    String before = current();
    if (before.equals(context)) {
      return;
    }
    entry(Section.CONTEXTS, context)
        .flatMap(entry -> said(Section.CONTEXTS, entry))
        .filter(said -> !before.isEmpty() && !word(said, PROCESS).isEmpty())
        .ifPresent(said -> put((MappingNode) said, BEFORE, scalar(before)));
    setCurrent(context);
  }

  void setCurrent(String context) {
    if (!current().equals(context)) {
      put(root, CURRENT, scalar(context));
    }
  }

  /** Each entry that is not ours or not of {@code cluster}: where it is, and what; may be empty. */
  List<String> foreign(ClusterName cluster) {
    return entriesOf(mark -> mark.filter(one -> one.cluster().equals(cluster.value())).isEmpty());
  }

  /** Each entry of a cluster that has the name of that of {@code ours} and is another one. */
  List<String> ofNamesake(Kubeconfig ours) {
    MappingNode any = parse("ours", ours.text()).entries(Section.CLUSTERS).getFirst();
    Mark its = mark(Section.CLUSTERS, any).orElseThrow();
    return entriesOf(mark ->
        mark.filter(one ->
                one.cluster().equals(its.cluster()) && !one.authority().equals(its.authority()))
            .isPresent());
  }

  private List<String> entriesOf(Predicate<Optional<Mark>> wanted) {
    List<String> found = new ArrayList<>();
    for (Section section : Section.values()) {
      for (MappingNode entry : entries(section)) {
        if (wanted.test(mark(section, entry))) {
          found.add(where(file, entry) + "  " + section.list + " " + name(entry));
        }
      }
    }
    return found;
  }

  /** The document as it is now. */
  String text() {
    DumpSettings settings =
        DumpSettings.builder()
            .setDumpComments(true)
            .setSplitLines(false)
            .setWidth(Integer.MAX_VALUE)
            .build();
    return comments
        + new Present(settings).emitToString(new Serialize(settings).serializeOne(root).iterator())
        + rest;
  }

  // nodes

  private static Failure refused(String what) {
    return new Failure.Refused(
        AccessError.KUBECONFIG_INVALID,
        what,
        "The file was not changed. Correct it, or choose another file.");
  }

  static String where(String file, Node node) {
    return node.getStartMark()
        .map(mark -> file + ":" + (mark.getLine() + 1) + ":" + (mark.getColumn() + 1))
        .orElse(file);
  }

  List<MappingNode> entries(Section section) {
    List<MappingNode> entries = new ArrayList<>();
    if (find(root, section.list).orElse(null) instanceof SequenceNode sequence) {
      for (Node node : sequence.getValue()) {
        if (node instanceof MappingNode mapping) {
          entries.add(mapping);
        }
      }
    }
    return entries;
  }

  Optional<MappingNode> entry(Section section, String name) {
    return entries(section).stream().filter(entry -> name(entry).equals(name)).findFirst();
  }

  /** The nodes of a list, to be changed; where there is none or an empty one, it is made. */
  private List<Node> list(Section section) {
    if (find(root, section.list).orElse(null) instanceof SequenceNode sequence) {
      if (sequence.getValue().isEmpty()) {
        sequence.setFlowStyle(root.getFlowStyle()); // kubectl writes [] for none
      }
      return sequence.getValue();
    }
    SequenceNode made = new SequenceNode(Tag.SEQ, new ArrayList<>(), root.getFlowStyle());
    put(root, section.list, made);
    return made.getValue();
  }

  void add(Section section, MappingNode entry) {
    list(section).add(entry);
    changed = true;
  }

  void replace(Section section, MappingNode old, MappingNode entry) {
    replace(list(section), old, entry);
  }

  /** Replaces one node of a list in this tree. */
  void replace(List<Node> nodes, Node old, Node fresh) {
    nodes.set(nodes.indexOf(old), fresh);
    changed = true;
  }

  /** Removes all entries that {@code gone} matches, and returns them. */
  List<MappingNode> remove(Section section, Predicate<MappingNode> gone) {
    List<MappingNode> removed = entries(section).stream().filter(gone).toList();
    if (!removed.isEmpty()) {
      list(section).removeAll(removed);
      changed = true;
    }
    return removed;
  }

  /** Sets {@code key} of a mapping in this tree, in its place or at the end. */
  void put(MappingNode mapping, String key, Node value) {
    List<NodeTuple> tuples = mapping.getValue();
    changed = true;
    for (int i = 0; i < tuples.size(); i++) {
      if (text(tuples.get(i).getKeyNode()).equals(key)) {
        tuples.set(i, new NodeTuple(tuples.get(i).getKeyNode(), value));
        return;
      }
    }
    tuples.add(new NodeTuple(scalar(key), value));
  }

  static Optional<Node> find(Node owner, String key) {
    return owner instanceof MappingNode mapping
        ? mapping.getValue().stream()
            .filter(tuple -> text(tuple.getKeyNode()).equals(key))
            .map(NodeTuple::getValueNode)
            .findFirst()
        : Optional.empty();
  }

  static String text(Node node) {
    return node instanceof ScalarNode scalar ? scalar.getValue() : "";
  }

  /** Whether a document has comments at most. */
  private static boolean isNothing(Node top) {
    return top.getTag().equals(Tag.COMMENT) || (isNull(top) && text(top).isEmpty());
  }

  private static boolean isNull(Node node) {
    return node.getTag().equals(Tag.NULL);
  }

  static ScalarNode scalar(String text) {
    return new ScalarNode(
        Tag.STR, text, KubernetesYaml.isText(text) ? ScalarStyle.PLAIN : ScalarStyle.DOUBLE_QUOTED);
  }

  static String name(MappingNode entry) {
    return find(entry, "name").map(KubeconfigText::text).orElse("");
  }

  static Optional<Mark> mark(Section section, MappingNode entry) {
    return said(section, entry)
        .map(said -> new Mark(word(said, "cluster"), word(said, "authority"), word(said, PROCESS)));
  }

  /** What our extension says of an entry, if it has one. */
  static Optional<Node> said(Section section, MappingNode entry) {
    Optional<Node> extensions =
        find(entry, section.value).flatMap(value -> find(value, EXTENSIONS));
    if (!(extensions.orElse(null) instanceof SequenceNode all)) {
      return Optional.empty();
    }
    return all.getValue().stream()
        .filter(KubeconfigText::isMark)
        .flatMap(one -> find(one, "extension").stream())
        .findFirst();
  }

  static boolean isMark(Node extension) {
    return find(extension, "name").map(KubeconfigText::text).equals(Optional.of(Kubeconfig.MARK));
  }

  static String word(Node owner, String key) {
    return find(owner, key).map(KubeconfigText::text).orElse("");
  }

  /** What a node says, however it is written and in whichever order. */
  static Object plain(Node node) {
    if (node instanceof MappingNode mapping) {
      Map<String, Object> values = new LinkedHashMap<>();
      mapping
          .getValue()
          .forEach(tuple -> values.put(text(tuple.getKeyNode()), plain(tuple.getValueNode())));
      return values;
    }
    if (node instanceof SequenceNode sequence) {
      return sequence.getValue().stream().map(KubeconfigText::plain).toList();
    }
    return text(node);
  }
}
