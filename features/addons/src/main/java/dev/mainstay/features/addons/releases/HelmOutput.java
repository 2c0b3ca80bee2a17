package dev.mainstay.features.addons.releases;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Extracts the message for the user from what Helm prints on standard error. */
public final class HelmOutput {
  private static final int MAX_LINES = 12;

  private HelmOutput() {}

  /**
   * The error, without Helm's log lines and without its hints about flags that users cannot pass.
   */
  public static String error(String stderr) {
    Matcher error = Pattern.compile("^Error: ", Pattern.MULTILINE).matcher(stderr);
    return stderr
        .substring(error.find() ? error.end() : 0)
        .lines()
        .filter(line ->
            !line.isBlank() && !line.startsWith("Use --debug") && !line.startsWith("level="))
        .limit(MAX_LINES)
        .collect(Collectors.joining("\n"))
        .replaceFirst("^(INSTALLATION|UPGRADE) FAILED: ", "");
  }
}
