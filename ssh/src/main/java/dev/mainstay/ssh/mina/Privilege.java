package dev.mainstay.ssh.mina;

import dev.mainstay.model.Failure;
import dev.mainstay.ssh.Output;

/** How an account becomes root, and what to tell the user where it cannot. */
enum Privilege {
  IS_ROOT(""),
  SUDO("sudo -n -- "),
  /** With -k sudo always asks, so it always consumes the first line of input. */
  SUDO_WITH_PASSWORD("sudo -k -S -p '' -- ");

  private static final int SUDO_REFUSED = 1;

  private final String prefix;

  Privilege(String prefix) {
    this.prefix = prefix;
  }

  /** The command line that runs {@code line} as root. */
  String asRoot(String line) {
    return prefix + line;
  }

  /** Throws where {@code refusal}, the output of sudo, has a cause that no password removes. */
  static void requirePasswordToHelp(String label, String user, Output refusal) {
    String said = refusal.stderr();
    // csh reports a missing command with exit status 1
    if (refusal.exit() != SUDO_REFUSED || said.contains("sudo: Command not found")) {
      throw denied(label, user + " is not root and the host has no sudo", refusal);
    }
    if (said.contains("must have a tty")) {
      throw new Failure.Unreachable(
          label,
          "sudo requires a terminal for " + user + ": " + refusal.tail(1),
          "run visudo on the host and add this line: Defaults:" + user + " !requiretty",
          false);
    }
  }

  static Failure wrongPassword(String label, String user, Output output) {
    return new Failure.Unreachable(
        label,
        "sudo does not take the password of " + user + ": " + output.tail(2),
        "check the password, and that sudoers allows this user to run every command",
        false);
  }

  static Failure denied(String label, String what, Output output) {
    return new Failure.Unreachable(
        label,
        what + (output.stderr().isBlank() ? "" : ": " + output.tail(2)),
        "log in as root (ssh.user), allow sudo without a password, or pass --ask-sudo-password"
            + " (or MAINSTAY_SUDO_PASSWORD in the environment)",
        false);
  }
}
