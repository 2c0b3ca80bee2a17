package dev.mainstay.cluster.diff;

import dev.mainstay.cluster.diff.FileDiff.Change;
import dev.mainstay.cluster.diff.FileDiff.Content;
import dev.mainstay.model.NodeName;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Compares two versions of a file. A pure function. */
final class CompareFiles {
  private CompareFiles() {}

  /**
   * The difference; empty if there is none.
   *
   * @param shown what to call the lines if they can be shown
   */
  static Optional<FileDiff> of(
      String path, NodeName node, FileVersion before, FileVersion after, Content shown) {
    boolean hasSameContent = before.sha256().equals(after.sha256());
    if (hasSameContent && before.mode().equals(after.mode())) {
      return Optional.empty();
    }
    Change change =
        !before.exists() ? Change.CREATED : after.exists() ? Change.MODIFIED : Change.DELETED;
    Content content =
        hasSameContent
            ? Content.UNCHANGED
            : Stream.of(before.content(), after.content())
                .filter(one -> one != Content.SHOWN)
                .min(Comparator.naturalOrder())
                .orElse(shown);
    return Optional.of(
        new FileDiff(
            path,
            List.of(node),
            change,
            before.mode(),
            after.mode(),
            content,
            content == shown ? hunks(before.text(), after.text()) : List.of()));
  }

  /** Lines are masked after the comparison, so that a line whose secret changes is listed. */
  private static List<String> hunks(String before, String after) {
    Set<String> secret = FileSecrets.variableLines(before + "\n" + after);
    return LineDiff.hunks(before, after).stream()
        .map(line ->
            secret.contains(line.substring(1))
                ? line.replaceFirst("(. *(?:value: |mainstay[.]dev/additions: )?).*", "$1***")
                : line)
        .map(FileSecrets::mask)
        .map(LineDiff::printable)
        .toList();
  }
}
