package dev.mainstay.ssh;

import dev.mainstay.ssh.config.Destinations;
import java.util.Optional;

/**
 * What the person who runs Mainstay contributes to a login.
 *
 * @param destinations their ssh_config, with their keys, agent and known_hosts
 * @param sudoPassword for accounts that may not use sudo without one
 */
public record SshUser(
    Destinations destinations,
    HostKeyPolicy policy,
    Passphrases passphrases,
    Optional<Secret> sudoPassword) {}
