package dev.mainstay.model;

import java.util.List;
import java.util.Optional;

/**
 * A Mainstay command that a {@link Message} recommends. The front end completes it with the path of
 * the program and the option that selects the user's cluster file.
 *
 * @param arguments everything after the program name, such as {@code apply --replace m2}
 */
public record SuggestedCommand(String arguments) {
  private static final String PROGRAM = "mainstay ";

  /** Meant for a static import: {@code mainstay("apply --replace " + name)}. */
  public static SuggestedCommand mainstay(String arguments) {
    return new SuggestedCommand(arguments);
  }

  @Override
  public String toString() {
    return PROGRAM + arguments;
  }

  /** The inverse of {@link #toString}; empty if {@code text} is not a Mainstay command. */
  public static Optional<SuggestedCommand> parse(String text) {
    return text.startsWith(PROGRAM)
        ? Optional.of(new SuggestedCommand(text.substring(PROGRAM.length())))
        : Optional.empty();
  }

  /** The arguments, split at spaces. The list is never empty. */
  public List<String> words() {
    return List.of(arguments.split(" ", -1));
  }
}
