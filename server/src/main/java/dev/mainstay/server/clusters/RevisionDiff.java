package dev.mainstay.server.clusters;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The differences between the files of two revisions. */
public record RevisionDiff(long from, long to, List<ChangedFile> files) {
  /** The time to compare two files grows with the product of their lengths. */
  private static final int MAX_LINES = 12_000;

  /**
   * {@code change} is created, modified or deleted. {@code diff} has the lines of a unified diff.
   */
  public record ChangedFile(String path, String change, List<String> diff) {}

  static List<ChangedFile> between(FileSet before, FileSet after) {
    Map<String, byte[]> old = before.contents();
    Map<String, byte[]> now = after.contents();
    return Stream.concat(old.keySet().stream(), now.keySet().stream())
        .distinct()
        .sorted()
        .filter(name -> !Arrays.equals(old.get(name), now.get(name)))
        .map(name ->
            new ChangedFile(
                name,
                !old.containsKey(name) ? "created" : now.containsKey(name) ? "modified" : "deleted",
                before.binaryFiles().containsKey(name) || after.binaryFiles().containsKey(name)
                    ? List.of("The file is binary.")
                    : lines(
                        before.files().getOrDefault(name, ""),
                        after.files().getOrDefault(name, ""))))
        .toList();
  }

  private static List<String> lines(String before, String after) {
    List<String> old = before.lines().toList();
    List<String> now = after.lines().toList();
    if (Math.min(old.size(), now.size()) > 0 && old.size() + now.size() > MAX_LINES) {
      return List.of("The file is too long to compare. Open the revision to read it.");
    }
    return old.equals(now)
        ? List.of("Only the line breaks differ.")
        : UnifiedDiffUtils.generateUnifiedDiff("", "", old, DiffUtils.diff(old, now), 3).stream()
            .skip(2)
            .toList();
  }
}
