package dev.mainstay.ssh.mina;

import dev.mainstay.model.Failure;
import dev.mainstay.ssh.SshError;
import dev.mainstay.ssh.config.Destination.Identities;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.sshd.common.config.keys.OpenSshCertificate;

/** Turns a failed login into a message with advice. */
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
        SshError.SSH_AGENT_TIMEOUT,
        login.node.label(),
        "the SSH agent did not respond within " + waited.toSeconds() + " s",
        "Check whether the agent is waiting for a confirmation or for you to touch a security key."
            + " If it is not, set ssh.key to a key file, or unset SSH_AUTH_SOCK to bypass the"
            + " agent.",
        true);
  }

  static Failure proxyCommand(Login login, String errors) {
    return new Failure.Unreachable(
        SshError.PROXY_COMMAND_FAILED,
        login.node.label(),
        "its ProxyCommand did not connect to an SSH server"
            + (errors.isEmpty() ? "" : ": " + errors),
        "Check the ProxyCommand in your ssh_config. To debug it, run `ssh -v "
            + login.destination.alias()
            + "`.",
        true);
  }

  /** The failure for a login that cannot be retried in another way. */
  static Failure explain(Login login, IOException broken, boolean connected) {
    String label = login.node.label();
    String user = String.join(" or ", login.destination.users());
    String why = reason(broken);
    if (why.contains(TOO_MANY_KEYS)) {
      return new Failure.Unreachable(
          SshError.SSH_TOO_MANY_KEYS,
          label,
          "cannot log in as " + user + ", because too many keys were offered: " + why,
          "Set ssh.key to the right key, so that it is offered first. Alternatively, keep only that"
              + " key in the agent: run `ssh-add -D`, then `ssh-add KEY`.",
          false);
    }
    if (connected && why.contains(NO_MORE_KEYS)) {
      return new Failure.Unreachable(
          SshError.SSH_KEY_REJECTED,
          label,
          "cannot log in as " + user + ": no key was accepted",
          unusableKeys(login)
              + "Add your public key to ~"
              + login.user
              + "/.ssh/authorized_keys on the host, or specify the right key in "
              + (login.isJumpHost()
                  ? "ssh.jump.key or ssh_config. The settings ssh.user and ssh.key do not apply to"
                      + " a jump host."
                  : "ssh.key.")
              + (login.user.equals("root") && !login.isJumpHost()
                  ? " If root logins are disabled, set ssh.user to an account with sudo."
                  : ""),
          false);
    }
    return connectionFailure(login, why, connected);
  }

  private static Failure connectionFailure(Login login, String why, boolean connected) {
    String label = login.node.label();
    int port = login.destination.port();
    String at = login.endpoint();
    if (why.contains("refused")) {
      return new Failure.Unreachable(
          SshError.SSH_CONNECTION_REFUSED,
          label,
          "the connection to " + at + " was refused",
          "Check that sshd is running on the host and that ssh.port is correct. After failed"
              + " logins, fail2ban may block the control machine for a while.",
          true);
    }
    if (why.contains("timeout")
        || why.contains("imed out")
        || why.contains("No route to host")
        || why.contains("Network is unreachable")
        || why.contains("Host is down")) {

      return new Failure.Unreachable(
          SshError.SSH_HOST_UNREACHABLE,
          label,
          "no response from " + at + " (" + why + ")",
          "Check that the host is running, that the address is correct, and that no firewall blocks"
              + " port "
              + port
              + "."
              + localNetworkAdvice(System.getProperty("os.name"), why),
          true);
    }
    if (connected
        && !login.isMet
        && login.greeting.isBlank()
        && login.destination.proxy().isPresent()) {
      return new Failure.Unreachable(
          SshError.JUMP_FORWARDING_FAILED,
          label,
          "the jump host did not connect to " + at,
          "Check that the host is running, that the jump host can reach it, and that the jump host"
              + " allows TCP forwarding (AllowTcpForwarding, PermitOpen).",
          true);
    }
    if (connected && !login.isMet) {
      return new Failure.Unreachable(
          SshError.SSH_CONNECTION_DROPPED,
          label,
          "its SSH server closed the connection immediately"
              + (login.greeting.isBlank() ? "" : ": " + login.greeting.strip()),
          "Wait a few minutes, then try again. After failed logins, the host may block the control"
              + " machine for a while (PerSourcePenalties or MaxStartups in sshd_config, or"
              + " fail2ban).",
          true);
    }
    return new Failure.Unreachable(
        SshError.SSH_LOGIN_FAILED,
        label,
        "cannot log in at " + at + ": " + why,
        "To investigate, run `ssh -p %s %s@%s`."
            .formatted(port, login.user, login.destination.alias()),
        true);
  }

  static String localNetworkAdvice(String system, String why) {
    return system.startsWith("Mac") && why.contains("No route to host")
        ? " On macOS, also allow your terminal in System Settings > Privacy & Security > Local"
            + " Network."
        : "";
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
            .append(" can only be used through the SSH agent. Check that `ssh-add -l` lists it. ");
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
