package dev.mainstay.cli.terminal;

import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.HostKeyPolicy;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.config.Destinations;
import dev.mainstay.ssh.config.SshConfig;
import java.io.Console;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Mutable (remembers passphrases): the questions that an SSH login may have for the user. */
public final class SshPrompts {
  private final Session session;
  private final boolean noQuestions;
  private final Map<Path, Optional<Secret>> passphrases = new HashMap<>();

  /** With {@code noQuestions} (--yes), an unknown host key is refused instead of shown. */
  public SshPrompts(Session session, boolean noQuestions) {
    this.session = session;
    this.noQuestions = noQuestions;
  }

  /** Reads the user's ssh_config. */
  public static Destinations destinations(Session session) {
    return new Destinations(SshConfig.of(session.home().resolve(".ssh"), session.environment()));
  }

  /** For --accept-new-host-keys. A key that contradicts the user's known_hosts is pointed out. */
  public HostKeyPolicy acceptNewHostKeys() {
    return new HostKeyPolicy() {
      @Override
      public boolean accepts(NodeSpec node, String fingerprint) {
        return true;
      }

      @Override
      public boolean acceptsDespiteConflict(NodeSpec node, String fingerprint) {
        session
            .terminal()
            .tell(
                Problem.warning(
                        CliError.HOST_KEY_CONFLICT_ACCEPTED,
                        node.label(),
                        "accepted the host key " + fingerprint,
                        "Verify that this is the right machine.")
                    .report());
        return true;
      }
    };
  }

  public boolean trustsHostKey(NodeSpec node, String key) {
    Terminal terminal = session.terminal();
    if (!terminal.interactive() || noQuestions) {
      return false;
    }
    synchronized (terminal) {
      return terminal.confirm(
          "Unknown SSH host key for %s: %s. Trust it?".formatted(node.label(), key));
    }
  }

  public Optional<Secret> passphrase(Path key) {
    synchronized (session.terminal()) {
      return passphrases.computeIfAbsent(key, _ -> readHidden("Passphrase for " + key + ": "));
    }
  }

  public Optional<Secret> sudoPassword(boolean ask) {
    String password = session.environment().get("MAINSTAY_SUDO_PASSWORD");
    if (password != null || !ask) {
      return Optional.ofNullable(password).map(Secret::of);
    }
    return Optional.of(
        readHidden("sudo password: ")
            .orElseThrow(() ->
                new Failure.Usage(
                    GeneralError.USAGE,
                    "--ask-sudo-password needs a terminal",
                    "Set MAINSTAY_SUDO_PASSWORD instead.")));
  }

  /** Empty without a terminal. */
  private static Optional<Secret> readHidden(String prompt) {
    Console console = System.console();
    if (console == null || !console.isTerminal()) {
      return Optional.empty();
    }
    char[] typed = console.readPassword("%s", prompt);
    return Optional.of(Secret.of(typed == null ? "" : new String(typed)));
  }
}
