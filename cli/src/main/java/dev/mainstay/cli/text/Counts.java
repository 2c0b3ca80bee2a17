package dev.mainstay.cli.text;

/** Numbers with their nouns. */
public final class Counts {
  private Counts() {}

  /** {@code 1 step}, {@code 2 steps}. */
  public static String of(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }
}
