package dev.mainstay.cluster.diff;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import dev.mainstay.cluster.diff.FileDiff.Change;
import dev.mainstay.cluster.diff.FileDiff.Content;
import dev.mainstay.model.NodeName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Compares two versions of a file. A pure function. */
final class CompareFiles {
  private static final int CONTEXT = 3;
  private static final int HEADER_LINES = 2;

  /** Ends a last line without a line break, so that it differs from the same line with one. */
  private static final String UNTERMINATED = "\0";

  /** These would let the content of a file control the terminal, or reorder what it shows. */
  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}&&[^\\t]]");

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
    List<String> old = lines(before);
    return UnifiedDiffUtils.generateUnifiedDiff(
            old.isEmpty() ? null : "before",
            "after",
            old,
            DiffUtils.diff(old, lines(after)),
            CONTEXT)
        .stream()
        .skip(HEADER_LINES)
        .flatMap(line ->
            line.endsWith(UNTERMINATED)
                ? Stream.of(line.replace(UNTERMINATED, ""), "\\ No newline at end of file")
                : Stream.of(line))
        .map(FileSecrets::mask)
        .map(line ->
            UNPRINTABLE
                .matcher(line)
                .replaceAll(match -> "<U+%04X>".formatted(match.group().codePointAt(0))))
        .toList();
  }

  private static List<String> lines(String text) {
    List<String> lines = new ArrayList<>(List.of(text.split("\n", -1)));
    String rest = lines.removeLast();
    if (!rest.isEmpty()) {
      lines.add(rest + UNTERMINATED);
    }
    return lines;
  }
}
