package dev.mainstay.model.autopilot;

import dev.mainstay.model.Address;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.yaml.YamlEdits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes changes into the text of a cluster file, and keeps its comments and layout. */
public final class ClusterFileEdits {
  private static final List<String> NODES = List.of("masters", "workers");
  private static final List<String> SPARES = List.of("spares");

  /**
   * The edited text.
   *
   * @param done the changes that the text now has, including those that needed no edit
   * @param manual why a person must make each other change, as a lower-case clause; in order
   */
  public record Result(String text, List<Change> done, Map<Change, String> manual) {}

  private sealed interface Outcome {}

  private record Edited(String text) implements Outcome {}

  private record Manual(String reason) implements Outcome {}

  private ClusterFileEdits() {}

  /** Makes each change completely or not at all, in order. */
  public static Result apply(String text, List<Change> changes) {
    String mark = text.startsWith("\ufeff") ? "\ufeff" : "";
    String current = text.substring(mark.length());
    List<Change> done = new ArrayList<>();
    Map<Change, String> manual = new LinkedHashMap<>();
    for (Change change : changes) {
      switch (edit(current, change)) {
        case Edited(String edited) -> {
          current = edited;
          done.add(change);
        }
        case Manual(String reason) -> manual.put(change, reason);
      }
    }
    return new Result(mark + current, List.copyOf(done), Collections.unmodifiableMap(manual));
  }

  private static Outcome edit(String text, Change change) {
    if (YamlEdits.flow(text, List.of("masters")).isEmpty()) {
      return new Manual("the cluster file is invalid");
    }
    if (isInGroup(text, change.node())) {
      return new Edited(text);
    }
    return switch (change.kind()) {
      case MOVE -> move(text, change);
      case REPLACE -> replace(text, change);
      case UPGRADE ->
          outcome(YamlEdits.put(text, List.of("kubernetes"), YamlEdits.quoted(change.to())));
      case CATCH_UP, PREPARE, UPDATE_OS, CREATE, GROW, SHRINK -> new Edited(text);
    };
  }

  private static Outcome move(String text, Change change) {
    Optional<List<String>> machine =
        entry(text, NODES, change.node()).or(() -> entry(text, SPARES, change.node()));
    if (machine.isEmpty()) {
      return unlisted(text, change);
    }
    List<String> address = addressOf(text, machine.get());
    Optional<String> name =
        YamlEdits.scalar(text, address).filter(host -> Address.parse(host).isEmpty());
    return name.isPresent()
        ? new Manual(
            change.node()
                + " is specified by the name "
                + name.get()
                + ", which must resolve to the new address")
        : outcome(YamlEdits.put(text, address, YamlEdits.quoted(change.to())));
  }

  private static Outcome replace(String text, Change change) {
    List<String> dead = entry(text, NODES, change.node()).orElse(null);
    if (dead == null) {
      return entry(text, NODES, change.to()).isPresent()
          ? new Edited(text)
          : unlisted(text, change);
    }
    List<String> spare = entry(text, SPARES, change.to()).orElse(null);
    if (spare == null) {
      return new Manual("the cluster file does not list the spare " + change.to());
    }
    Optional<String> edited = YamlEdits.remove(text, spare);
    if (YamlEdits.scalar(text, dead).isPresent()) {
      edited = edited.flatMap(it -> copy(text, spare, it, dead));
      for (String key : List.of("roles", "pools", "zone")) {
        edited = edited.flatMap(it -> YamlEdits.remove(it, below(dead, key)));
      }
    } else {
      edited =
          edited
              .flatMap(it -> copy(text, addressOf(text, spare), it, below(dead, "address")))
              .flatMap(it -> copy(text, below(spare, "ssh"), it, below(dead, "ssh")))
              .flatMap(it -> copy(text, below(spare, "hostKey"), it, below(dead, "hostKey")))
              .flatMap(it -> YamlEdits.remove(it, below(dead, NodeSpec.PROVIDER_ID)))
              .flatMap(it -> YamlEdits.remove(it, below(dead, "kubelet", NodeSpec.PROVIDER_ID)));
    }
    Optional<String> zone = YamlEdits.scalar(text, below(spare, "zone"));
    return outcome(
        edited
            .flatMap(it -> relabel(it, below(dead, "labels"), zone))
            .flatMap(it -> omitTopologyOfPool(it, dead, zone.isPresent()))
            .flatMap(it -> YamlEdits.rename(it, dead, change.to())));
  }

  /** Replaces the topology labels at {@code labels} with the label for {@code zone}. */
  private static Optional<String> relabel(String text, List<String> labels, Optional<String> zone) {
    Optional<String> edited = Optional.of(text);
    StringJoiner all = new StringJoiner(", ", "{", "}");
    if (zone.isPresent()) {
      String value = YamlEdits.quoted(zone.get());
      edited = YamlEdits.put(text, below(labels, NodeMarks.ZONE), value);
      all.add(YamlEdits.quoted(NodeMarks.ZONE) + ": " + value);
    }
    for (String key : YamlEdits.names(text, labels)) {
      if (!NodeMarks.isTopology(key)) {
        all.add(
            YamlEdits.quoted(key) + ": " + YamlEdits.flow(text, below(labels, key)).orElseThrow());
      } else if (zone.isEmpty() || !key.equals(NodeMarks.ZONE)) {
        edited = edited.flatMap(it -> YamlEdits.remove(it, below(labels, key)));
      }
    }
    // A mapping that is missing, or shared through an alias, is written as a whole.
    return edited.or(() -> YamlEdits.put(text, labels, all.toString()));
  }

  private static Optional<String> omitTopologyOfPool(
      String text, List<String> node, boolean hasZone) {
    List<String> path = below(node, "omitLabels");
    List<String> listed = YamlEdits.names(text, path);
    List<String> added =
        YamlEdits.scalar(text, below(node, "pool")).stream()
            .flatMap(pool -> YamlEdits.names(text, List.of("pools", pool, "labels")).stream())
            .filter(key -> NodeMarks.isTopology(key) && !listed.contains(key))
            .filter(key -> !hasZone || !key.equals(NodeMarks.ZONE))
            .toList();
    return added.isEmpty()
        ? Optional.of(text)
        : YamlEdits.put(
            text,
            path,
            Stream.concat(listed.stream(), added.stream())
                .map(YamlEdits::quoted)
                .collect(Collectors.joining(", ", "[", "]")));
  }

  /** Copies a value, or its absence, from one text to another. */
  private static Optional<String> copy(
      String source, List<String> from, String target, List<String> to) {
    return YamlEdits.flow(source, from)
        .map(value -> YamlEdits.put(target, to, value))
        .orElseGet(() -> YamlEdits.remove(target, to));
  }

  private static Outcome unlisted(String text, Change change) {
    String files =
        NODES.stream()
            .flatMap(group -> YamlEdits.scalar(text, List.of(group, "from")).stream())
            .distinct()
            .collect(Collectors.joining(" or "));
    return files.isEmpty()
        ? new Edited(text)
        : new Manual(change.node() + " comes from the file " + files);
  }

  private static Outcome outcome(Optional<String> edited) {
    return edited
        .<Outcome>map(Edited::new)
        .orElse(new Manual("the layout of the cluster file cannot be edited safely"));
  }

  private static Optional<List<String>> entry(String text, List<String> groups, String name) {
    return groups.stream()
        .map(group -> List.of(group, name))
        .filter(path -> YamlEdits.flow(text, path).isPresent())
        .findFirst();
  }

  private static List<String> addressOf(String text, List<String> machine) {
    return YamlEdits.scalar(text, machine).isPresent() ? machine : below(machine, "address");
  }

  private static List<String> below(List<String> path, String... keys) {
    return Stream.concat(path.stream(), Stream.of(keys)).toList();
  }

  /** The file has only the count of a group, which autopilot never changes. */
  private static boolean isInGroup(String text, String node) {
    String group = node.replaceFirst("\\d+$", "");
    return NODES.stream()
        .anyMatch(role ->
            YamlEdits.scalar(text, List.of(role, group, "count")).isPresent()
                || (role.substring(0, 1).equals(group)
                    && YamlEdits.scalar(text, List.of(role))
                        .filter(count -> count.matches("\\d+"))
                        .isPresent()));
  }
}
