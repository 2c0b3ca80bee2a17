package dev.mainstay.ssh.mina;

import dev.mainstay.ssh.HostKeyPolicy;
import dev.mainstay.ssh.Passphrases;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.config.Destinations;
import java.util.Optional;

/**
 * The local user's settings and credentials for SSH logins.
 *
 * @param destinations the user's ssh_config, including keys, agent and known_hosts
 * @param sudoPassword for accounts whose sudo requires a password
 */
public record SshUser(
    Destinations destinations,
    HostKeyPolicy policy,
    Passphrases passphrases,
    Optional<Secret> sudoPassword) {}
