package dev.mainstay.cli.terminal;

import dev.mainstay.model.SuggestedCommand;
import dev.mainstay.ssh.Shell;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Spells suggested commands so that the user can copy them: with the path that started this
 * process, and with its cluster file.
 *
 * @param program {@code mainstay} if that is on the PATH
 * @param file {@code -f FILE} or {@code --playground NAME}; empty for the default file
 */
public record SuggestedCommands(String program, String file) {
  public static final SuggestedCommands PLAIN = new SuggestedCommands("mainstay", "");

  private static final Set<String> READ_CLUSTER_FILE =
      Set.of(
          "apply",
          "autopilot",
          "certs",
          "check",
          "connect",
          "destroy",
          "drill",
          "fence",
          "etcd",
          "kubeconfig",
          "logs",
          "plan",
          "rebuild",
          "release",
          "reset",
          "runs",
          "secrets",
          "status",
          "support-bundle",
          "verify",
          "volumes");

  /** For a command line with these {@code arguments}. */
  public static SuggestedCommands of(@Nullable String program, List<String> arguments) {
    // playground commands also select it with --name
    boolean isPlayground = !arguments.isEmpty() && arguments.getFirst().equals("playground");
    String file = isPlayground ? "--playground demo" : "";
    for (int i = 0; i < arguments.size() && !arguments.get(i).equals("--"); i++) {
      String word = arguments.get(i);
      String next = i + 1 < arguments.size() ? arguments.get(i + 1) : "";
      if (word.equals("-f") || word.equals("--file") || word.equals("--playground")) {
        file = option(word, next);
      } else if (isPlayground && word.startsWith("--name")) {
        file = option("--playground", word.equals("--name") ? next : word.replaceFirst(".*=", ""));
      } else if (word.startsWith("--file=") || word.startsWith("--playground=")) {
        int equals = word.indexOf('=');
        file = option(word.substring(0, equals), word.substring(equals + 1));
      }
    }
    return new SuggestedCommands(program == null ? "mainstay" : program, file);
  }

  private static String option(String name, String value) {
    return (name.equals("--file") ? "-f" : name) + " " + Shell.word(value);
  }

  public String spell(SuggestedCommand command) {
    List<String> words = command.words();
    boolean needsFile =
        !file.isEmpty()
            && READ_CLUSTER_FILE.contains(words.getFirst())
            && Collections.disjoint(words, List.of("-f", "--playground", "--help"));
    return program + " " + command.arguments() + (needsFile ? " " + file : "");
  }
}
