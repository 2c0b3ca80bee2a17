package dev.mainstay.cli.text;

import dev.mainstay.cluster.diff.FileDiff;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.ProblemSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The changes of files on hosts as text, for a person to review. */
public final class FileDiffText {
  private static final int MAX_NODES_LISTED = 10;
  private static final int MAX_LINES_OF_WHOLE_FILE = 40;

  private FileDiffText() {}

  /**
   * The text of {@code diffs}, without a line break at the end.
   *
   * @param isComplete if false, long lists of nodes and long new or deleted files are shortened
   */
  public static String of(List<FileDiff> diffs, boolean isComplete) {
    return diffs.isEmpty()
        ? "The plan changes no configuration files on hosts."
        : diffs.stream().map(diff -> of(diff, isComplete)).collect(Collectors.joining("\n\n"));
  }

  private static String of(FileDiff diff, boolean isComplete) {
    List<String> nodes = diff.nodes().stream().map(NodeName::value).toList();
    boolean isModified = diff.change() == FileDiff.Change.MODIFIED;
    String mode =
        diff.modeAfter().isEmpty() || diff.modeAfter().equals(diff.modeBefore())
            ? ""
            : ", mode " + (isModified ? diff.modeBefore() + " -> " : "") + diff.modeAfter();
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s on %s  [%s%s]"
            .formatted(
                diff.path(),
                isComplete || nodes.size() <= MAX_NODES_LISTED
                    ? String.join(", ", nodes)
                    : ProblemSummary.hosts(nodes),
                diff.change().word(),
                mode));
    int shown =
        isComplete || isModified
            ? diff.lines().size()
            : Math.min(diff.lines().size(), MAX_LINES_OF_WHOLE_FILE);
    lines.addAll(diff.lines().subList(0, shown));
    if (shown < diff.lines().size()) {
      lines.add(
          "(%s; --verbose shows all)"
              .formatted(Counts.of(diff.lines().size() - shown, "more line")));
    }
    note(diff.content()).ifPresent(note -> lines.add("(" + note + ")"));
    return String.join("\n  ", lines);
  }

  private static Optional<String> note(FileDiff.Content content) {
    return switch (content) {
      case SHOWN, UNCHANGED -> Optional.empty();
      case ESTIMATED -> Optional.of("the new version of kubeadm may change more lines");
      case SECRET -> Optional.of("the content is hidden because it may be secret");
      case BINARY -> Optional.of("binary content");
      case LARGE -> Optional.of("the file is too large to compare");
      case GENERATED -> Optional.of("kubeadm generates this file during the run");
      case UNREADABLE -> Optional.of("the current file could not be read from the host");
    };
  }
}
