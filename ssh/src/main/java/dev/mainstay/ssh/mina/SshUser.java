package dev.mainstay.ssh.mina;

import dev.mainstay.ssh.HostKeyPolicy;
import dev.mainstay.ssh.Passphrases;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.config.Destinations;
import dev.mainstay.ssh.config.SshConfig;
import java.util.Optional;

/**
 * The local user's settings and credentials for SSH logins.
 *
 * @param destinations the user's ssh_config, including keys, agent and known_hosts
 * @param sudoPassword for accounts whose sudo requires a password
 * @param storedKeys if present, used instead of key files
 */
public record SshUser(
    Destinations destinations,
    HostKeyPolicy policy,
    Passphrases passphrases,
    Optional<Secret> sudoPassword,
    Optional<StoredKeys> storedKeys) {

  /** A user whose keys are in files or in the agent. */
  public SshUser(
      Destinations destinations,
      HostKeyPolicy policy,
      Passphrases passphrases,
      Optional<Secret> sudoPassword) {
    this(destinations, policy, passphrases, sudoPassword, Optional.empty());
  }

  /** A user who has only {@code keys}: no ssh_config, agent, key files or known_hosts. */
  public static SshUser isolated(
      StoredKeys keys, HostKeyPolicy policy, Optional<Secret> sudoPassword) {
    return new SshUser(
        new Destinations(SshConfig.isolated()),
        policy,
        Passphrases.NONE,
        sudoPassword,
        Optional.of(keys));
  }
}
