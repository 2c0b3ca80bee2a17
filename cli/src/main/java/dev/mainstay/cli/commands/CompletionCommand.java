package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.SessionCommand;
import dev.mainstay.cli.terminal.ExitCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;

@Command(
    name = "completion",
    description = "Print a shell completion script.",
    footer = {
      "",
      "In bash and zsh: source <(mainstay completion bash)",
      "In fish: mainstay completion fish | source"
    })
public final class CompletionCommand extends SessionCommand {
  /** The supported shells. */
  enum Shell {
    bash,
    zsh,
    fish
  }

  @Parameters(paramLabel = "SHELL", description = "bash, zsh or fish.")
  Shell shell = Shell.bash;

  @Override
  public Integer call() {
    CommandLine program = commandSpec.root().commandLine();
    terminal()
        .out()
        .print(
            shell == Shell.fish
                ? fish(program)
                : AutoComplete.bash(program.getCommandName(), program));
    return ExitCode.DONE;
  }

  private static String fish(CommandLine program) {
    StringBuilder script =
        new StringBuilder(
            """
            # whether the words before the cursor are the command $argv, or begin with it
            function __mainstay_at
                set -l words (commandline -opc)
                test "$words[2..-1]" = "$argv"
            end
            function __mainstay_in
                set -l words (commandline -opc) end
                test "$words[2..-2]" = "$argv"; or string match -q -- "$argv *" "$words[2..-1]"
            end
            complete -c mainstay -f
            """);
    add(program, List.of(), script);
    return script.toString();
  }

  private static void add(CommandLine command, List<String> path, StringBuilder script) {
    String here = String.join(" ", path);
    command
        .getSubcommands()
        .forEach((name, sub) -> {
          if (sub.getCommandSpec().usageMessage().hidden()) {
            return;
          }
          script.append(
              "complete -c mainstay -n '__mainstay_at %s' -a %s -d %s\n"
                  .formatted(
                      here, name, quoted(sub.getCommandSpec().usageMessage().description())));
          List<String> longer = new ArrayList<>(path);
          longer.add(name);
          add(sub, longer, script);
        });
    for (OptionSpec option : command.getCommandSpec().options()) {
      if (option.hidden()) {
        continue;
      }
      script.append(
          "complete -c mainstay -n '__mainstay_%s %s'"
              .formatted(path.isEmpty() ? "at" : "in", here));
      for (String name : option.names()) {
        script
            .append(name.startsWith("--") ? " -l " : " -s ")
            .append(name.replaceFirst("^--?", ""));
      }
      if (option.arity().max() > 0) {
        script.append(option.type().equals(Path.class) ? " -r -F" : " -x");
      }
      script.append(" -d ").append(quoted(option.description())).append('\n');
    }
  }

  /** The first sentence, as one word of fish. */
  private static String quoted(String... description) {
    String first = description.length == 0 ? "" : description[0].replaceFirst("[.:](\\s.*)?$", "");
    return "'" + first.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }
}
