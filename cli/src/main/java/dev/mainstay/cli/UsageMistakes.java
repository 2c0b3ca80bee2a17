package dev.mainstay.cli;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cli.options.Usage;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.Spelling;
import java.util.Collection;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Explains a command line that picocli rejected, and suggests what the user may have meant. */
final class UsageMistakes {
  private UsageMistakes() {}

  static Failure describe(ParameterException mistake) {
    CommandLine command = mistake.getCommandLine();
    String name = command.getCommandSpec().qualifiedName();
    Message help =
        Message.of(
            "Run %s for usage.", mainstay((name + " --help").replaceFirst("^mainstay ", "")));
    if (!(mistake instanceof UnmatchedArgumentException unmatched)
        || unmatched.getUnmatched().isEmpty()) {
      return Usage.error(String.valueOf(mistake.getMessage()), help);
    }
    // picocli's own message is "Unmatched argument at index 0"
    String word = unmatched.getUnmatched().getFirst();
    String kind = unmatched.isUnknownOption() ? "unknown option" : kindOfWord(command);
    Optional<Message> hint = equivalent(command, word).or(() -> nearest(command, word));
    return Usage.error(
        kind + " '" + word + "'", hint.map(first -> Message.of("%s %s", first, help)).orElse(help));
  }

  private static String kindOfWord(CommandLine command) {
    return command.getSubcommands().isEmpty() ? "unexpected argument" : "unknown command";
  }

  /** How to do in Mainstay what {@code word} does in other installers. */
  private static Optional<Message> equivalent(CommandLine command, String word) {
    if (command.getParent() == null && word.equals("upgrade")) {
      return Optional.of(
          Message.of(
              "To upgrade, change `kubernetes` in the cluster file and run %s.",
              mainstay("apply")));
    }
    if (command.getCommandName().equals("apply") && word.matches("--dry-run(=.*)?")) {
      return Optional.of(Message.of("To preview the changes, run %s.", mainstay("plan")));
    }
    if (word.matches("[^-].*[.]ya?ml") && command.getCommandSpec().findOption("--file") != null) {
      return Optional.of(Message.from("Pass the cluster file with `-f`."));
    }
    return Optional.empty();
  }

  private static Optional<Message> nearest(CommandLine command, String word) {
    Collection<String> known =
        word.startsWith("-")
            ? command.getCommandSpec().optionsMap().keySet().stream()
                .filter(option -> option.startsWith("--"))
                .toList()
            : command.getSubcommands().keySet();
    return Spelling.nearest(word.replaceFirst("=.*", ""), known)
        .map(meant -> Message.of("Did you mean \"%s\"?", meant));
  }
}
