package dev.mainstay.cli.terminal;

import dev.mainstay.model.ClusterName;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.Reportable;
import dev.mainstay.operations.json.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;

/**
 * The user's terminal. Results go to standard output; progress, questions and errors go to standard
 * error.
 *
 * @param interactive whether a person can answer questions
 * @param colour whether escape sequences may be used
 */
public record Terminal(
    PrintStream out,
    PrintStream err,
    BufferedReader in,
    boolean interactive,
    boolean colour,
    SuggestedCommands suggestions) {
  private static final int USUAL_ROWS = 24;

  /** A terminal that shows suggested commands in their plain form. */
  public Terminal(
      PrintStream out, PrintStream err, BufferedReader in, boolean interactive, boolean colour) {
    this(out, err, in, interactive, colour, SuggestedCommands.PLAIN);
  }

  /** {@code text} with its suggested commands as this user has to type them. */
  public String render(CharSequence text) {
    return Message.from(text).render(suggestions::spell);
  }

  /** Prints a line of the result. */
  public void show(CharSequence line) {
    out.println(render(line));
  }

  /** Prints the result as JSON. */
  public void showJson(Object document) {
    out.println(Json.text(document));
  }

  /** Prints a line to standard error. */
  public void tell(CharSequence line) {
    err.println(render(line));
  }

  /** Prints problems or failures to standard error. */
  public void report(List<? extends Reportable> errors) {
    errors.forEach(error -> tell(error.report()));
  }

  /** Reports the hosts that a list is missing, and returns the exit code of that list. */
  public int exitCodeWithout(List<Failure> unreachable) {
    report(unreachable);
    return unreachable.isEmpty() ? ExitCode.DONE : ExitCode.UNREACHABLE;
  }

  /** Asks and returns the answer; empty at the end of input. */
  public String ask(String question) {
    err.print(question + " ");
    err.flush();
    try {
      String answer = in.readLine();
      return answer == null ? "" : answer.strip();
    } catch (IOException closed) {
      return "";
    }
  }

  public boolean confirm(String question) {
    String answer = ask(question + " [yes/no]").toLowerCase(Locale.ROOT);
    return answer.equals("yes") || answer.equals("y");
  }

  /**
   * Returns only if the user types the name of the cluster.
   *
   * @param danger a sentence that says what is about to happen
   * @throws Failure.Usage otherwise
   */
  public void confirmByName(ClusterName cluster, String danger) {
    if (!interactive
        || !ask(danger + " Type the name of the cluster to continue:").equals(cluster.value())) {
      throw notConfirmed("Type the name of the cluster when asked, or pass `--yes`.");
    }
  }

  public static Failure notConfirmed(String advice) {
    return new Failure.Usage(
        CliError.NOT_CONFIRMED, "the operation was not confirmed, so nothing was changed", advice);
  }

  /** How many rows the person's screen has now; 24 where nobody can tell. */
  public int rows() {
    if (!interactive) {
      return USUAL_ROWS;
    }
    try {
      Process stty =
          new ProcessBuilder("stty", "size")
              .redirectInput(ProcessBuilder.Redirect.INHERIT)
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      try (InputStream said = stty.getInputStream()) {
        String[] size =
            new String(said.readAllBytes(), StandardCharsets.US_ASCII).strip().split(" ", -1);
        int rows = Integer.parseInt(size[0]);
        return rows > 0 ? rows : USUAL_ROWS;
      }
    } catch (IOException | NumberFormatException unknown) {
      return USUAL_ROWS;
    }
  }
}
