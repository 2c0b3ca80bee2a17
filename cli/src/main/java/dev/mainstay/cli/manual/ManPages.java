package dev.mainstay.cli.manual;

import dev.mainstay.cli.Main;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.cli.terminal.Terminal;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Writes a man page for each command from its help text. {@code ./package} runs it. */
public record ManPages(String version, Instant date) {

  /**
   * Writes them.
   *
   * @param arguments the folder, which must be there; the version; its time in seconds since 1970
   */
  public static void main(String[] arguments) throws IOException {
    Instant date = Instant.ofEpochSecond(Long.parseLong(arguments[2]));
    PrintStream nowhere = new PrintStream(PrintStream.nullOutputStream());
    Terminal terminal =
        new Terminal(nowhere, nowhere, new BufferedReader(Reader.nullReader()), false, false);
    Session session =
        new Session(terminal, Map.of(), Clock.fixed(date, ZoneOffset.UTC), Path.of("~"));
    new ManPages(arguments[1], date).write(Main.commands(session), Path.of(arguments[0]));
  }

  private void write(CommandLine command, Path folder) throws IOException {
    Files.writeString(folder.resolve(page(command) + ".1"), text(command));
    for (CommandLine sub : shown(command)) {
      write(sub, folder);
    }
  }

  /** As man wants it: {@code mainstay-playground-up}. */
  private static String page(CommandLine command) {
    return command.getCommandSpec().qualifiedName("-");
  }

  static List<CommandLine> shown(CommandLine command) {
    return command.getSubcommands().values().stream()
        .filter(sub -> !sub.getCommandSpec().usageMessage().hidden())
        .toList();
  }

  private String text(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    List<String> description = List.of(spec.usageMessage().description());
    List<String> lines = new ArrayList<>();
    lines.add(
        ".TH \"%s\" 1 \"%tF\" \"Mainstay %s\""
            .formatted(
                roff(page(command)).toUpperCase(java.util.Locale.ROOT),
                date.atZone(ZoneOffset.UTC),
                roff(version)));
    lines.add(".SH NAME");
    lines.add(
        roff(page(command))
            + " \\- "
            + roff(String.join(" ", description).replaceFirst("\\.$", "")));
    lines.add(".SH SYNOPSIS");
    // breaks lines as the help page does, after the words "Usage: "
    Help help = new Help(spec, Help.defaultColorScheme(Help.Ansi.OFF));
    lines.addAll(List.of(".nf", roff(help.synopsis(0).stripTrailing()), ".fi"));
    lines.add(".SH DESCRIPTION");
    description.forEach(line -> lines.add(roff(line)));
    for (String line : spec.usageMessage().footer()) {
      lines.add(line.isEmpty() ? ".PP" : roff(line) + "\n.br");
    }
    List<CommandLine> subcommands = shown(command);
    if (!subcommands.isEmpty()) {
      lines.add(".SH COMMANDS");
      subcommands.forEach(sub -> {
        lines.add(".TP");
        lines.add(".BR " + roff(page(sub)) + " (1)");
        lines.add(roff(String.join(" ", sub.getCommandSpec().usageMessage().description())));
      });
    }
    List<ArgSpec> arguments = new ArrayList<>(spec.positionalParameters());
    spec.options().stream()
        .sorted(Comparator.comparing(option -> option.longestName().replaceFirst("^-+", "")))
        .forEach(arguments::add);
    arguments.removeIf(ArgSpec::hidden);
    if (!arguments.isEmpty()) {
      lines.add(".SH OPTIONS");
      arguments.forEach(argument -> {
        lines.add(".TP");
        lines.add("\\fB" + roff(name(argument)) + "\\fR");
        lines.add(roff(String.join(" ", argument.description())));
      });
    }
    if (spec.parent() != null) {
      lines.add(".SH SEE ALSO");
      lines.add(".BR " + roff(page(spec.parent().commandLine())) + " (1)");
    }
    return lines.stream().collect(Collectors.joining("\n", "", "\n"));
  }

  static String name(ArgSpec argument) {
    if (!(argument instanceof OptionSpec option)) {
      return argument.paramLabel();
    }
    String value = option.arity().max() == 0 ? "" : "=" + option.paramLabel();
    return String.join(", ", option.names()) + value;
  }

  /** {@code text} so that nothing in it is taken for formatting. */
  private static String roff(String text) {
    return text.replace("%n", "\n")
        .replace("%%", "%")
        .replace("\\", "\\e")
        .replace("-", "\\-")
        .replaceAll("(?m)^([.'])", "\\\\&$1");
  }
}
