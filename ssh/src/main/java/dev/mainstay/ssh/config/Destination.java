package dev.mainstay.ssh.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Everything that is needed to log in to one host.
 *
 * @param alias what one would type after {@code ssh}
 * @param hostName the name or IP address that the alias stands for
 * @param users the accounts to try, in order; never empty
 */
public record Destination(
    String alias,
    String hostName,
    int port,
    List<String> users,
    Identities identities,
    TrustedKeys trustedKeys,
    Optional<Proxy> proxy) {

  /**
   * The keys that a login offers.
   *
   * @param files private keys, or public keys whose private half the agent has
   * @param only whether the agent's other keys are left out (IdentitiesOnly)
   * @param agent the socket of the SSH agent
   */
  public record Identities(
      Origin origin,
      List<Path> files,
      List<Path> certificates,
      boolean only,
      Optional<Path> agent) {
    /** Where the key files were specified. */
    public enum Origin {
      CLUSTER_FILE,
      SSH_CONFIG,
      DEFAULT
    }
  }

  /**
   * Where the user's trusted host keys are.
   *
   * @param host the name under which the files list this host
   */
  public record TrustedKeys(List<Path> files, String host, int port) {}

  /** The proxy for a connection that is not direct. */
  public sealed interface Proxy {
    /** A jump host, which forwards the connection. */
    record Jump(Destination host) implements Proxy {}

    /** A ProxyCommand, which carries the connection over its standard input and output. */
    record Command(String line) implements Proxy {}
  }
}
