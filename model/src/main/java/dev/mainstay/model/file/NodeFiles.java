package dev.mainstay.model.file;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.Problem;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.model.storage.YamlText;
import dev.mainstay.model.yaml.FileLimits;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Mutable: replaces {@code {from: FILE}} under {@code masters} and {@code workers} with the nodes
 * in that file. The values keep their positions, so later problems name a line of the node file.
 */
final class NodeFiles {
  private static final List<String> GROUPS = List.of("masters", "workers");

  /** No host has such a name, so a node that is called {@code from} stays a node. */
  private static final Pattern FILE_NAME = Pattern.compile("(?is).*(/.*|\\.(json|ya?ml))");

  private static final String NEVER_EMPTY =
      "Check the program that writes the file. Mainstay does not treat missing nodes as a request"
          + " to remove all of them. To run without workers, delete the `workers` key.";

  private final YamlFile yaml;
  private final Function<String, Path> paths;
  private final Map<Path, Optional<Value>> documents = new HashMap<>();

  NodeFiles(YamlFile yaml, Function<String, Path> paths) {
    this.yaml = yaml;
    this.paths = paths;
  }

  /** {@code top} with the nodes of each node file. A file with a problem contributes no nodes. */
  Section expand(Section top) {
    Section expanded = top;
    for (String group : GROUPS) {
      Optional<Value> path = top.get(group).filter(NodeFiles::isFileName);
      if (path.isPresent()) {
        yaml.error(
            ClusterFileError.INVALID_VALUE,
            path.get(),
            "must be a mapping, not the name of a file",
            "To read the nodes from a file, write `" + group + ": {from: FILE}`.");
        expanded = expanded.with(group, mapping(path.get(), List.of()));
      }
      Optional<Value> reference = top.get(group).filter(this::namesFile);
      if (reference.isPresent()) {
        expanded = expanded.with(group, new Value(withFile(reference.get(), group).node(), group));
      }
    }
    Optional<Value> excess = NodesReader.members(expanded).skip(FileLimits.MAX_NODES).findFirst();
    excess.ifPresent(node ->
        yaml.error(ClusterFileError.FILE_LIMIT_EXCEEDED, node, FileLimits.TOO_MANY_NODES, ""));
    return expanded;
  }

  /** The nodes of the file, followed by those that are listed next to {@code from}. */
  private Value withFile(Value written, String group) {
    List<NodeTuple> reference = new ArrayList<>();
    List<NodeTuple> nodes = new ArrayList<>();
    for (NodeTuple entry : YamlFile.tuples((MappingNode) written.node())) {
      boolean isOfFile = NodeKeys.FILE.stream().anyMatch(key -> YamlFile.hasKey(entry, key.name()));
      (isOfFile ? reference : nodes).add(entry);
    }
    Value read =
        read(mapping(written, reference), group).orElseGet(() -> mapping(written, List.of()));
    if (!(read.node() instanceof MappingNode inFile)) {
      return read;
    }
    nodes.addAll(0, YamlFile.tuples(inFile));
    return mapping(read, nodes);
  }

  private boolean namesFile(Value group) {
    return yaml.entry(group, "from").filter(NodeFiles::isFileName).isPresent();
  }

  private static boolean isFileName(Value value) {
    return value.node() instanceof ScalarNode name && FILE_NAME.matcher(name.getValue()).matches();
  }

  private Optional<Value> read(Value reference, String group) {
    Section keys = Section.of(yaml, reference, NodeKeys.FILE);
    Value from = keys.get("from").orElseThrow();
    Optional<String> output = keys.text("output");
    return yaml.text(from)
        .flatMap(name -> documents.computeIfAbsent(paths.apply(name), file -> parse(file, from)))
        .map(document -> new Value(document.node(), group))
        .flatMap(document -> select(document, group, output))
        .flatMap(this::nodes);
  }

  private Optional<Value> parse(Path file, Value from) {
    Optional<String> text = text(file, from);
    if (text.isEmpty()) {
      return Optional.empty();
    }
    YamlFile document = new YamlFile(file.toString());
    // JSON may be indented with tabs, and has no other literal tabs
    boolean isJson =
        text.get().stripLeading().startsWith("{") || text.get().stripLeading().startsWith("[");
    Optional<Value> top = document.parse(isJson ? text.get().replace('\t', ' ') : text.get());
    for (Problem problem : document.problems()) {
      if (problem.code() == ClusterFileError.CLUSTER_FILE_EMPTY) {
        yaml.error(ClusterFileError.NODE_FILE_WITHOUT_NODES, from, file + " is empty", NEVER_EMPTY);
      } else {
        yaml.add(problem);
      }
    }
    return top;
  }

  private Optional<String> text(Path file, Value from) {
    String problem;
    try {
      if (Files.isRegularFile(file)) {
        Optional<String> text = YamlText.read(file, FileLimits.MAX_BYTES);
        if (text.isPresent()) {
          return text;
        }
        problem = "is larger than " + (FileLimits.MAX_BYTES >> 20) + " MiB";
      } else {
        problem = Files.exists(file) ? "is not a regular file" : "does not exist";
      }
    } catch (CharacterCodingException binary) {
      problem = "is not UTF-8 text";
    } catch (IOException unreadable) {
      problem = "cannot be read: " + FileErrors.reason(unreadable);
    }
    yaml.error(
        ClusterFileError.REFERENCED_FILE_UNUSABLE,
        from,
        file + " " + problem,
        "Write the nodes to this file as JSON or YAML. Paths are relative to the cluster file.");
    return Optional.empty();
  }

  /** The part of {@code document} that has the nodes of {@code group}. */
  private Optional<Value> select(Value document, String group, Optional<String> output) {
    List<String> names = keys(document);
    boolean isTerraform =
        !names.isEmpty() && YamlFile.values(document).stream().allMatch(this::isTerraformOutput);
    boolean hasGroups = names.stream().anyMatch(GROUPS::contains);
    if (output.isEmpty() && !isTerraform && !hasGroups) {
      return Optional.of(document);
    }
    String name = output.orElse(group);
    Optional<Value> part = yaml.entry(document, name);
    if (part.isEmpty()) {
      yaml.error(
          ClusterFileError.NODE_FILE_WITHOUT_NODES,
          document,
          "the file has no %s \"%s\"".formatted(isTerraform ? "Terraform output" : "key", name),
          names.isEmpty()
              ? NEVER_EMPTY
              : "It contains: %s. To select one of these, add `output: NAME` next to `from` in the cluster file."
                  .formatted(String.join(", ", names)));
    }
    return part.flatMap(found -> isTerraform ? yaml.entry(found, "value") : Optional.of(found))
        // one output may contain both groups
        .map(value -> new Value(yaml.entry(value, group).orElse(value).node(), group));
  }

  private boolean isTerraformOutput(Value value) {
    return yaml.entry(value, "value").isPresent();
  }

  /** The nodes as the cluster file would have them. */
  private Optional<Value> nodes(Value written) {
    if (isNull(written.node()) || isEmpty(written.node())) {
      yaml.error(
          ClusterFileError.NODE_FILE_WITHOUT_NODES,
          written,
          "the file lists no nodes",
          NEVER_EMPTY);
      return Optional.empty();
    }
    List<NodeTuple> nodes = new ArrayList<>();
    if (written.node() instanceof MappingNode mapping) {
      mapping
          .getValue()
          .forEach(node ->
              nodes.add(new NodeTuple(node.getKeyNode(), withoutNulls(node.getValueNode(), ""))));
    } else if (written.node() instanceof SequenceNode) {
      for (Value item : yaml.items(written)) {
        Optional<Value> name = yaml.entry(item, "name");
        if (name.isEmpty()) {
          yaml.error(
              ClusterFileError.MISSING_KEY,
              item,
              "the node has no name",
              "Write each item as `{name: NAME, address: ADDRESS}`, or write a mapping of names to"
                  + " addresses. A position in a list cannot identify a node, because it changes"
                  + " when another node is removed.");
          return Optional.empty();
        }
        nodes.add(new NodeTuple(name.get().node(), withoutNulls(item.node(), "name")));
      }
    } else {
      return Optional.of(written);
    }
    return Optional.of(mapping(written, nodes));
  }

  /** Also drops the key {@code omitted}. Terraform writes null for an attribute that is not set. */
  private static Node withoutNulls(Node node, String omitted) {
    if (!(node instanceof MappingNode entries)) {
      return node;
    }
    return mapping(
            new Value(node, ""),
            entries.getValue().stream()
                .filter(entry -> !isNull(entry.getValueNode()))
                .filter(entry -> !YamlFile.hasKey(entry, omitted))
                .map(entry ->
                    YamlFile.hasKey(entry, "ssh") && !omitted.equals("ssh")
                        ? new NodeTuple(
                            entry.getKeyNode(), withoutNulls(entry.getValueNode(), "ssh"))
                        : entry)
                .toList())
        .node();
  }

  private static Value mapping(Value at, List<NodeTuple> entries) {
    return new Value(
        new MappingNode(
            Tag.MAP,
            true,
            entries,
            FlowStyle.FLOW,
            at.node().getStartMark(),
            at.node().getEndMark()),
        at.path());
  }

  private static List<String> keys(Value value) {
    return value.node() instanceof MappingNode mapping
        ? mapping.getValue().stream()
            .flatMap(entry -> YamlFile.firstScalar(new Value(entry.getKeyNode(), "")).stream())
            .toList()
        : List.of();
  }

  private static boolean isNull(Node node) {
    return node.getTag().equals(Tag.NULL);
  }

  private static boolean isEmpty(Node node) {
    return (node instanceof MappingNode mapping && mapping.getValue().isEmpty())
        || (node instanceof SequenceNode list && list.getValue().isEmpty());
  }
}
