package dev.mainstay.ssh.mina;

import dev.mainstay.model.Failure;
import dev.mainstay.ssh.config.Destination.Identities;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.sshd.common.config.keys.OpenSshCertificate;

/** What to tell of a login that failed. */
final class LoginFailure {
  /** What MINA says where no key was accepted, and what sshd says before it has heard them all. */
  private static final String NO_MORE_KEYS = "No more authentication methods";

  private static final String TOO_MANY_KEYS = "Too many authentication failures";

  private LoginFailure() {}

  /** Whether sshd hung up before it had heard all keys. */
  static boolean hasTooManyKeys(IOException broken) {
    return reason(broken).contains(TOO_MANY_KEYS);
  }

  static boolean acceptedNoKey(IOException broken) {
    return reason(broken).contains(NO_MORE_KEYS);
  }

  static Failure silentAgent(Login login, Duration waited) {
    return new Failure.Unreachable(
        login.node.label(),
        "the SSH agent was asked for a key, and did not answer within " + waited.toSeconds() + " s",
        "confirm or touch what it asks for in time, name a key file in ssh.key, or leave the"
            + " agent out: unset SSH_AUTH_SOCK",
        true);
  }

  static Failure proxyCommand(Login login, String errors) {
    return new Failure.Unreachable(
        login.node.label(),
        "its ProxyCommand did not connect to an SSH server"
            + (errors.isEmpty() ? "" : ": " + errors),
        "check the ProxyCommand in your ssh_config: ssh -v " + login.destination.alias(),
        true);
  }

  /** The failure for a login that cannot be retried in another way. */
  static Failure explain(Login login, IOException broken, boolean connected) {
    String label = login.node.label();
    String user = String.join(" or ", login.destination.users());
    int port = login.destination.port();
    String why = reason(broken);
    String at = login.endpoint();
    if (why.contains(TOO_MANY_KEYS)) {
      return new Failure.Unreachable(
          label,
          user + " may not log in: too many keys were offered: " + why,
          "name the right key in ssh.key, which is offered first, or leave only that one in the"
              + " agent (ssh-add -D, then ssh-add KEY)",
          false);
    }
    if (connected && why.contains(NO_MORE_KEYS)) {
      return new Failure.Unreachable(
          label,
          user + " may not log in: no key was accepted",
          unusableKeys(login)
              + "Put your public key into ~"
              + login.user
              + "/.ssh/authorized_keys on the host, or name the right key in "
              + (login.isJumpHost()
                  ? "ssh.jump.key or ssh_config. A jump host does not use ssh.user and ssh.key"
                  : "ssh.key")
              + (login.user.equals("root") && !login.isJumpHost()
                  ? ". Where root may not log in at all: ssh: {user: NAME}, an account with sudo"
                  : ""),
          false);
    }
    if (why.contains("refused")) {
      return new Failure.Unreachable(
          label,
          "nothing listens on " + at,
          "is sshd running there, and is ssh.port right? After logins that failed, fail2ban there"
              + " refuses this machine for a while",
          true);
    }
    if (why.contains("timeout")
        || why.contains("timed out")
        || why.contains("imed out")
        || why.contains("No route to host")) {
      return new Failure.Unreachable(
          label,
          "no answer from " + at + " (" + why + ")",
          "is the host on, is the address right, does a firewall drop port " + port + "?",
          true);
    }
    if (connected
        && !login.isMet
        && login.greeting.isBlank()
        && login.destination.proxy().isPresent()) {
      return new Failure.Unreachable(
          label,
          "the jump host did not connect to " + at,
          "check that the host is running, that the jump host can reach it, and that the jump host"
              + " allows TCP forwarding (AllowTcpForwarding, PermitOpen)",
          true);
    }
    if (connected && !login.isMet) {
      return new Failure.Unreachable(
          label,
          "its SSH server hung up at once"
              + (login.greeting.isBlank() ? "" : ": " + login.greeting.strip()),
          "wait some minutes: after logins that failed it may refuse this machine for a while"
              + " (PerSourcePenalties, MaxStartups in its sshd_config; fail2ban)",
          true);
    }
    return new Failure.Unreachable(
        label,
        "cannot log in at " + at + ": " + why,
        "try: ssh -p " + port + " " + login.user + "@" + login.destination.alias(),
        true);
  }

  /** A sentence for each configured key or certificate that could not be offered. */
  private static String unusableKeys(Login login) {
    StringBuilder text = new StringBuilder();
    Identities identities = login.destination.identities();
    for (Path file : identities.files()) {
      if (identities.origin() == Identities.Origin.SSH_CONFIG && !Files.exists(file)) {
        text.append("The IdentityFile ").append(file).append(" does not exist. ");
      }
    }
    for (PrivateKeys.Key key : login.keys) {
      if (key.pair().isEmpty()) {
        text.append(key.file())
            .append(" can only be used through the SSH agent: check ssh-add -l. ");
      }
      if (key.certificates().stream()
          .anyMatch(one ->
              one instanceof OpenSshCertificate its && !OpenSshCertificate.isValidNow(its))) {
        text.append("The certificate of ")
            .append(key.file())
            .append(" has expired or is not valid yet. ");
      }
    }
    return text.toString();
  }

  static String reason(Throwable broken) {
    Throwable cause = broken;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    String message = cause.getMessage();
    return message == null || message.isBlank() ? cause.getClass().getSimpleName() : message;
  }
}
