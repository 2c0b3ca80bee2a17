package dev.mainstay.cli.manual;

import dev.mainstay.cli.Captured;
import dev.mainstay.cli.Golden;
import dev.mainstay.cli.Main;
import dev.mainstay.cli.options.GlobalOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Generates docs/reference/commands.md from the help texts; {@code -Dgolden=update} rewrites it.
 */
final class CommandReferenceTest {
  private static final String INTRODUCTION =
      """
      # Commands

      <!-- Generated from the help texts by CommandReferenceTest. -->

      `mainstay COMMAND --help` shows the same information.
      See also [exit codes and JSON output](output.md).

      ## Common options

      Commands that act on a cluster accept these options.
      """;

  @Test
  void describesEveryCommandAndOption() {
    List<OptionSpec> common = CommandSpec.forAnnotatedObject(new GlobalOptions()).options();
    StringBuilder page = new StringBuilder(INTRODUCTION).append(table(common));
    Set<String> commonNames =
        common.stream().map(OptionSpec::longestName).collect(Collectors.toSet());
    ManPages.shown(Main.commands(Captured.in(Path.of("~")).session()))
        .forEach(command -> describe(command, commonNames, page));

    Golden.check(Path.of("../docs/reference/commands.md"), page);
  }

  private static void describe(CommandLine command, Set<String> common, StringBuilder page) {
    CommandSpec spec = command.getCommandSpec();
    page.append(spec.parent().parent() == null ? "\n## " : "\n### ")
        .append(spec.qualifiedName())
        .append("\n\n");
    Stream.concat(
            Stream.of(spec.usageMessage().description()), Stream.of(spec.usageMessage().footer()))
        .forEach(line ->
            page.append(
                    line.startsWith("  ")
                        ? "* `" + line.strip().replaceFirst(" {2,}", "`: ")
                        : code(line) + (line.endsWith(":") ? "\n" : ""))
                .append('\n'));
    boolean hasCommon = spec.optionsMap().keySet().containsAll(common);
    List<ArgSpec> arguments = new ArrayList<>(spec.positionalParameters());
    spec.options().stream()
        .filter(
            option -> !option.usageHelp() && !(hasCommon && common.contains(option.longestName())))
        .forEach(arguments::add);
    page.append(table(arguments));
    ManPages.shown(command).forEach(subcommand -> describe(subcommand, common, page));
  }

  private static String table(List<? extends ArgSpec> arguments) {
    return arguments.isEmpty()
        ? ""
        : arguments.stream()
            .map(argument ->
                "| `%s` | %s |\n"
                    .formatted(
                        ManPages.name(argument), code(String.join(" ", argument.description()))))
            .collect(Collectors.joining("", "\n| Argument | Description |\n|---|---|\n", ""));
  }

  /** Keeps Markdown from interpreting options and shell syntax. */
  private static String code(String text) {
    return text.replace("%n", "")
        .replaceAll("(?<=^| )--[a-z-]+|(source <\\(|mainstay completion fish).*", "`$0`");
  }
}
