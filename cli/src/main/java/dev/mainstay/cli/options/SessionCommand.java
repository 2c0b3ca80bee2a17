package dev.mainstay.cli.options;

import dev.mainstay.cli.terminal.Session;
import dev.mainstay.cli.terminal.Terminal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command that runs in the session of its root command. It returns its exit code. */
public abstract class SessionCommand implements Callable<Integer> {
  /** The root of all commands. */
  public interface Root {
    Session session();
  }

  @Spec protected CommandSpec commandSpec = CommandSpec.create();

  static Session sessionOf(CommandSpec command) {
    return ((Root) command.root().userObject()).session();
  }

  protected Session session() {
    return sessionOf(commandSpec);
  }

  protected Terminal terminal() {
    return session().terminal();
  }

  /** Prints a result on standard output. */
  protected void show(CharSequence text) {
    terminal().show(text);
  }

  /** Prints a note on standard error. */
  protected void tell(CharSequence text) {
    terminal().tell(text);
  }
}
