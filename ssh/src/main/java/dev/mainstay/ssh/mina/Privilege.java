package dev.mainstay.ssh.mina;

import dev.mainstay.model.Failure;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.SshError;

/** How an account becomes root, and the failures to report if it cannot. */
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
          SshError.SUDO_REQUIRES_TTY,
          label,
          "sudo requires a terminal for " + user + ": " + refusal.tail(1),
          "Run `visudo` on the host and add the line `Defaults:" + user + " !requiretty`.",
          false);
    }
  }

  static Failure wrongPassword(String label, String user, Output output) {
    return new Failure.Unreachable(
        SshError.SUDO_PASSWORD_REJECTED,
        label,
        "sudo rejected the password of " + user + ": " + output.tail(2),
        "Check the password, and check that sudoers allows this user to run all commands.",
        false);
  }

  static Failure denied(String label, String what, Output output) {
    return new Failure.Unreachable(
        SshError.ROOT_ACCESS_REQUIRED,
        label,
        what + (output.stderr().isBlank() ? "" : ": " + output.tail(2)),
        "Log in as root (ssh.user), allow sudo without a password, or provide the password with"
            + " `--ask-sudo-password` or MAINSTAY_SUDO_PASSWORD.",
        false);
  }
}
