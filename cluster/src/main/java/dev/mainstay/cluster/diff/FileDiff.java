package dev.mainstay.cluster.diff;

import dev.mainstay.model.NodeName;
import dev.mainstay.model.Worded;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One change of a file, which is the same on each of {@code nodes}. It contains no secrets.
 *
 * @param nodes in the order of the cluster file
 * @param modeBefore octal digits; empty if the file does not exist or is unknown
 * @param modeAfter octal digits; empty if the file is deleted or its mode is unknown
 * @param lines the hunks of a unified diff, with the context and line numbers of the first node
 */
public record FileDiff(
    String path,
    List<NodeName> nodes,
    Change change,
    String modeBefore,
    String modeAfter,
    Content content,
    List<String> lines) {
  /** What happens to the file. */
  public enum Change implements Worded {
    CREATED,
    MODIFIED,
    DELETED
  }

  /** What {@code lines} shows, or why it is empty. */
  public enum Content implements Worded {
    /** Every changed line. */
    SHOWN,
    /** The predictable lines of a file that the kubeadm of another version will generate. */
    ESTIMATED,
    /** Only the mode changes. */
    UNCHANGED,
    SECRET,
    BINARY,
    LARGE,
    /** kubeadm generates the file when the node joins. */
    GENERATED,
    /** The host did not return the current file. */
    UNREADABLE
  }

  public FileDiff {
    nodes = List.copyOf(nodes);
    lines = List.copyOf(lines);
  }

  /** A change of which only the path is known. */
  static FileDiff withoutLines(String path, NodeName node, Change change, Content content) {
    return new FileDiff(path, List.of(node), change, "", "", content, List.of());
  }

  /** {@code diffs} sorted by path, with those merged that add and remove the same lines. */
  static List<FileDiff> merge(List<FileDiff> diffs) {
    Map<List<Object>, List<FileDiff>> groups = new LinkedHashMap<>();
    diffs.forEach(
        diff -> groups.computeIfAbsent(diff.identity(), _ -> new ArrayList<>()).add(diff));
    return groups.values().stream()
        .map(group ->
            group.getFirst().on(group.stream().flatMap(diff -> diff.nodes.stream()).toList()))
        .sorted(Comparator.comparing(FileDiff::path))
        .toList();
  }

  private List<Object> identity() {
    return List.of(
        path,
        change,
        modeBefore,
        modeAfter,
        content,
        lines.stream().filter(line -> line.startsWith("+") || line.startsWith("-")).toList());
  }

  private FileDiff on(List<NodeName> all) {
    return new FileDiff(path, all, change, modeBefore, modeAfter, content, lines);
  }
}
