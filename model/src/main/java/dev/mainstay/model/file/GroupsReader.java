package dev.mainstay.model.file;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Spelling;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;

/** Mutable: reads the entries of {@code masters} and {@code workers} that have a count. */
final class GroupsReader {
  private record Size(int count, int max, Value at) {}

  private final YamlFile yaml;
  private final Map<NodeName, Size> groups = new LinkedHashMap<>();

  GroupsReader(YamlFile yaml) {
    this.yaml = yaml;
  }

  static boolean isNumber(Value value) {
    return value.node() instanceof ScalarNode scalar && scalar.getValue().matches("-?\\d+");
  }

  /**
   * With a provider, an entry without an address is a group, even if its count is misspelled. An
   * entry with a misspelled address is not.
   */
  boolean describesGroup(Value value, Section top) {
    return yaml.entry(value, "count").isPresent()
        || (top.has("provider")
            && value.node() instanceof MappingNode mapping
            && yaml.entry(value, "address").isEmpty()
            && mapping.getValue().stream().noneMatch(GroupsReader::meansAddress));
  }

  private static boolean meansAddress(NodeTuple entry) {
    return entry.getKeyNode() instanceof ScalarNode key
        && Section.equivalent(key.getValue(), NodeKeys.NODE)
            .or(() -> Spelling.nearest(key.getValue(), Key.names(NodeKeys.NODE)))
            .equals(Optional.of("address"));
  }

  /** The entries of the group {@code name}, in the form of a node's. */
  Section read(NodeName name, Value value, Section top) {
    if (!top.has("provider")) {
      yaml.error(
          ClusterFileError.WRONG_VALUE_TYPE,
          value,
          "a number of nodes needs the key `provider`",
          "Add a provider, or list the nodes as `NAME: ADDRESS`.");
    }
    if (!name.value().matches(".{0,19}[a-z]")) {
      yaml.error(
          ClusterFileError.INVALID_NAME,
          value,
          "the name of a group must end with a letter, and have at most 20 characters",
          "Rename it. Mainstay appends a number for each node.");
    }
    Section entries = Section.shorthand(yaml, "count", value, NodeKeys.GROUP);
    if (!entries.has("count")) {
      yaml.error(
          ClusterFileError.MISSING_KEY,
          value,
          "has neither a count nor an address",
          "Write a group as `NAME: {count: NUMBER}`, or a host of your own as `NAME: {address:"
              + " ADDRESS}`.");
    }
    groups.put(name, size(entries, value));
    return entries.declaring(NodeKeys.NODE);
  }

  private Size size(Section entries, Value group) {
    Optional<Value> count = entries.get("count");
    if (count.filter(value -> value.node() instanceof MappingNode).isEmpty()) {
      int number =
          count.flatMap(value -> yaml.number(value, 0, NodeKeys.COUNT.maximum())).orElse(1);
      return new Size(number, number, group);
    }
    Section range = entries.section("count");
    int min = range.number("min").orElse(0);
    range.required(count.orElseThrow(), "max", "10");
    int max = range.number("max").orElse(min);
    if (max < min) {
      range.error(
          ClusterFileError.INVALID_VALUE,
          "max",
          "is less than `min`",
          "Raise `max`, or lower `min`.");
    }
    return new Size(min, Math.max(min, max), group);
  }

  /** The highest number of nodes that the entry {@code name} stands for. */
  int count(String name) {
    Size size = NodeName.isValid(name) ? groups.get(new NodeName(name)) : null;
    return size == null ? 1 : size.max();
  }

  boolean isGroup(NodeSpec entry) {
    return groups.containsKey(entry.name());
  }

  /** The groups among {@code entries}. */
  List<NodeGroup> among(List<NodeSpec> entries) {
    return entries.stream()
        .flatMap(entry ->
            Stream.ofNullable(groups.get(entry.name()))
                .map(size -> new NodeGroup(entry, size.count(), size.max())))
        .toList();
  }

  /** Each change of the masters changes the quorum of etcd. */
  void refuseScaledMasters(List<NodeSpec> entries) {
    for (NodeGroup group : among(entries)) {
      if (group.isScaled() && group.template().isMaster()) {
        yaml.error(
            ClusterFileError.INVALID_VALUE,
            Objects.requireNonNull(groups.get(group.template().name())).at(),
            "only a group of workers can have a range as its count",
            "Write a number, such as `count: 3`.");
      }
    }
  }

  /** Only the stored configuration may list the members of a group. */
  void refuseListedMembers(List<NodeSpec> entries) {
    for (NodeGroup group : among(entries)) {
      entries.stream()
          .map(NodeSpec::name)
          .filter(group::has)
          .forEach(name ->
              yaml.error(
                  ClusterFileError.DUPLICATE_NODE,
                  Objects.requireNonNull(groups.get(group.template().name())).at(),
                  "this group needs the name " + name + ", which a listed machine has",
                  "Give the group another name."));
    }
  }
}
