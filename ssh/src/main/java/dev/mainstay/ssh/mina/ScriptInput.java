package dev.mainstay.ssh.mina;

import dev.mainstay.ssh.RemoteCommand;
import dev.mainstay.ssh.Shell;
import dev.mainstay.ssh.Stdin;
import java.nio.charset.StandardCharsets;

/**
 * Passes a script to bash so that the account's login shell never parses it. That shell may be
 * tcsh, fish or any other. The command line is always the same. Standard input has three parts: the
 * line {@code exit}, the script preceded by a line with its length in bytes, and the script's own
 * input.
 *
 * <p>The first line stops any other shell that reads the input by mistake, as after an {@code exec
 * zsh} in {@code ~/.bashrc}. It also prevents a password that sudo did not read from being run as a
 * command. The length prevents a truncated script from running.
 */
final class ScriptInput {
  /** One line without {@code !} or a backslash, so that every shell reads the quotes alike. */
  static final String COMMAND_LINE =
      "bash -c 'read -r a && test \"$a\" = exit && read -r a && LC_ALL=C read -r -N \"$a\" a"
          + " || exit 125; eval \"$a\"' mainstay";

  private ScriptInput() {}

  /** What {@link #COMMAND_LINE} must read to run {@code command}. */
  static Stdin of(RemoteCommand command) {
    byte[] script =
        ("unset a; " + OwnOutput.BEGIN + arguments(command) + command.script())
            .getBytes(StandardCharsets.UTF_8);
    return out -> {
      out.write(("exit\n" + script.length + "\n").getBytes(StandardCharsets.UTF_8));
      out.write(script);
      out.flush();
      command.stdin().writeTo(out);
    };
  }

  /** The shell command that sets the arguments of {@code command}. */
  static String arguments(RemoteCommand command) {
    StringBuilder text = new StringBuilder("set --");
    command.arguments().forEach(argument -> text.append(' ').append(Shell.quote(argument)));
    if (text.indexOf("\0") >= 0) {
      throw new IllegalArgumentException("bash cannot take a NUL character in an argument");
    }
    return text.append("; ").toString();
  }
}
