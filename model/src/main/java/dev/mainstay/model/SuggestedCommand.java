package dev.mainstay.model;

/**
 * A Mainstay command that a {@link Message} recommends. The front end completes it with the path of
 * the program and the option that selects the user's cluster file.
 *
 * @param arguments everything after the program name, such as {@code apply --replace m2}
 */
public record SuggestedCommand(String arguments) {
  /** Meant for a static import: {@code mainstay("apply --replace " + name)}. */
  public static SuggestedCommand mainstay(String arguments) {
    return new SuggestedCommand(arguments);
  }

  @Override
  public String toString() {
    return "mainstay " + arguments;
  }
}
