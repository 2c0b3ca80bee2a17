package dev.mainstay.features.addons.charts;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.PatternSyntaxException;

/** The rules of a chart's {@code .helmignore}. */
public final class HelmIgnore {
  private HelmIgnore() {}

  /** Whether Helm skips a file or a directory below {@code chart}. */
  public static Predicate<Path> of(Path chart) throws IOException {
    Path file = chart.resolve(".helmignore");
    String rules =
        Files.isRegularFile(file)
            ? new String(Files.readAllBytes(file), UTF_8).replace("\ufeff", "")
            : "";
    try {
      List<Predicate<Path>> all =
          (rules + "\ntemplates/.?*")
              .lines()
              .map(String::strip)
              .filter(line -> !line.isEmpty() && !line.startsWith("#"))
              .map(line -> rule(chart, line))
              .toList();
      return path -> !path.equals(chart) && all.stream().anyMatch(rule -> rule.test(path));
    } catch (PatternSyntaxException invalid) {
      throw new IOException(".helmignore has the invalid pattern " + invalid.getPattern(), invalid);
    }
  }

  /** Unlike in Git, a rule that starts with "!" excludes everything that it does not match. */
  private static Predicate<Path> rule(Path chart, String line) {
    String pattern = line.replaceAll("^!|/$", "");
    PathMatcher glob =
        chart
            .getFileSystem()
            .getPathMatcher(
                "glob:" + pattern.replaceFirst("^/", "").replace("[^", "[!").replace("{", "\\{"));
    return path ->
        line.startsWith("!")
            != ((!line.endsWith("/") || Files.isDirectory(path))
                && glob.matches(
                    pattern.contains("/") ? chart.relativize(path) : path.getFileName()));
  }
}
