/**
 * Works out how to reach a host from the cluster file and the user's ssh_config. It opens no
 * connections and does not know the SSH library.
 */
@NullMarked
package dev.mainstay.ssh.config;

import org.jspecify.annotations.NullMarked;
