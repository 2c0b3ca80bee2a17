package dev.mainstay.model.yaml;

import dev.mainstay.model.yaml.YamlFile.Value;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Present;
import org.snakeyaml.engine.v2.api.lowlevel.Serialize;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * The top-level entries, such as Terraform outputs, that a cluster file reads from the node file at
 * {@code path}.
 */
public record NodeFileSelection(String path, List<String> outputs) {
  /**
   * One selection for each node file that {@code clusterFile} uses for nothing else. Paths are
   * compared after {@code normalize}.
   */
  public static List<NodeFileSelection> of(String clusterFile, UnaryOperator<String> normalize) {
    YamlFile yaml = new YamlFile("");
    Optional<Value> top = yaml.parse(clusterFile);
    Map<String, List<String>> outputs = new TreeMap<>();
    Set<Node> references = new HashSet<>();
    for (String group : List.of("masters", "workers")) {
      Optional<Value> nodes = top.flatMap(its -> yaml.entry(its, group));
      Optional<Value> from = nodes.flatMap(its -> yaml.entry(its, "from"));
      String output =
          nodes
              .flatMap(its -> yaml.entry(its, "output"))
              .flatMap(YamlFile::firstScalar)
              .orElse(group);
      from.map(Value::node).ifPresent(references::add);
      from.flatMap(YamlFile::firstScalar)
          .map(normalize)
          .ifPresent(path -> outputs.computeIfAbsent(path, _ -> new ArrayList<>()).add(output));
    }
    top.ifPresent(
        its -> visit(its.node(), references, text -> outputs.remove(normalize.apply(text))));
    return outputs.entrySet().stream()
        .map(file ->
            new NodeFileSelection(file.getKey(), file.getValue().stream().distinct().toList()))
        .toList();
  }

  private static void visit(Node node, Set<Node> seen, Consumer<String> scalars) {
    if (!seen.add(node)) {
      return;
    }
    switch (node) {
      case ScalarNode scalar -> scalars.accept(scalar.getValue());
      case SequenceNode list -> list.getValue().forEach(item -> visit(item, seen, scalars));
      case MappingNode mapping ->
          mapping.getValue().forEach(entry -> visit(entry.getValueNode(), seen, scalars));
      default -> {}
    }
  }

  /**
   * The node file {@code text} with only the selected entries. Empty if it has no others, or does
   * not have the selected ones.
   */
  public Optional<String> extract(String text) {
    YamlFile yaml = new YamlFile(path);
    // JSON may be indented with tabs, which YAML does not allow.
    Optional<Value> top =
        yaml.parse(text.stripLeading().startsWith("{") ? text.replace('\t', ' ') : text);
    if (top.isEmpty() || !(top.get().node() instanceof MappingNode all)) {
      return Optional.empty();
    }
    List<NodeTuple> selected =
        outputs.stream()
            .flatMap(name ->
                yaml
                    .entry(top.get(), name)
                    .map(value ->
                        new NodeTuple(
                            new ScalarNode(Tag.STR, name, ScalarStyle.DOUBLE_QUOTED), value.node()))
                    .stream())
            .toList();
    if (selected.size() < outputs.size() || selected.size() == YamlFile.values(top.get()).size()) {
      return Optional.empty();
    }
    DumpSettings settings =
        DumpSettings.builder().setMultiLineFlow(true).setSplitLines(false).build();
    return Optional.of(
        new Present(settings)
            .emitToString(
                new Serialize(settings)
                    .serializeOne(new MappingNode(Tag.MAP, selected, all.getFlowStyle()))
                    .iterator()));
  }
}
