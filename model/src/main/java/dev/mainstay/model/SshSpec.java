package dev.mainstay.model;

import java.nio.file.Path;
import java.util.Optional;

/**
 * What the cluster file specifies about the login to a host. The user's ssh_config supplies the
 * rest.
 *
 * @param user the account; any account other than root uses sudo
 * @param key the key file; if empty, the keys come from ssh_config, the agent and the defaults in
 *     {@code ~/.ssh}
 * @param port the TCP port of sshd
 * @param jump the jump host to go through, if any
 * @param hostKey the host's public key as in known_hosts ({@code ssh-ed25519 AAAA...}), if the
 *     cluster file pins it before the first login
 * @param address {@code ssh.address}: the IP address, DNS name or ssh_config alias to connect to,
 *     if that differs from the node's address
 * @param name the DNS name or ssh_config alias that the node's address was resolved from
 * @param defaults whether {@code user} and {@code port} are defaults that ssh_config may override
 */
public record SshSpec(
    String user,
    Optional<Path> key,
    int port,
    Optional<Jump> jump,
    Optional<String> hostKey,
    Optional<String> address,
    Optional<String> name,
    Defaults defaults) {
  public static final String DEFAULT_USER = "root";
  public static final int DEFAULT_PORT = 22;

  /** The settings of a cluster file that has no {@code ssh} key. */
  public static final SshSpec DEFAULT =
      new SshSpec(DEFAULT_USER, Optional.empty(), DEFAULT_PORT, Optional.empty(), Optional.empty())
          .with(Defaults.BOTH);

  /** Which of user and port the cluster file leaves unset. */
  public record Defaults(boolean user, boolean port) {
    public static final Defaults NONE = new Defaults(false, false);
    public static final Defaults BOTH = new Defaults(true, true);

    /** For stored values, which do not record whether the cluster file set them. */
    public static Defaults inferredFrom(String user, int port) {
      return new Defaults(user.equals(DEFAULT_USER), port == DEFAULT_PORT);
    }
  }

  /**
   * A host that forwards the connection to another one.
   *
   * @param address an IP address, a DNS name or an ssh_config alias
   */
  public record Jump(String address, String user, int port, Optional<Path> key, Defaults defaults) {
    public Jump {
      // logins.json of an earlier release does not have the field
      defaults = defaults == null ? Defaults.inferredFrom(user, port) : defaults;
    }
  }

  public SshSpec {
    // logins.json of an earlier release does not have these fields
    address = address == null ? Optional.empty() : address;
    name = name == null ? Optional.empty() : name;
    defaults = defaults == null ? Defaults.inferredFrom(user, port) : defaults;
  }

  /** A login at the node's own address, with user and port set explicitly. */
  public SshSpec(
      String user, Optional<Path> key, int port, Optional<Jump> jump, Optional<String> hostKey) {
    this(user, key, port, jump, hostKey, Optional.empty(), Optional.empty(), Defaults.NONE);
  }

  /** What one would type after {@code ssh}; empty where that is the node's IP address. */
  public Optional<String> destination() {
    return address.or(() -> name);
  }

  public SshSpec with(Defaults others) {
    return new SshSpec(user, key, port, jump, hostKey, address, name, others);
  }

  public SshSpec withAddress(Optional<String> other) {
    return new SshSpec(user, key, port, jump, hostKey, other, name, defaults);
  }

  public SshSpec withName(Optional<String> other) {
    return new SshSpec(user, key, port, jump, hostKey, address, other, defaults);
  }

  public SshSpec withHostKey(Optional<String> other) {
    return new SshSpec(user, key, port, jump, other, address, name, defaults);
  }

  /** The settings for another host of the same cluster: without what identifies this host. */
  public SshSpec ofAnotherHost() {
    return withHostKey(Optional.empty()).withAddress(Optional.empty()).withName(Optional.empty());
  }
}
