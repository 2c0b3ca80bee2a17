/**
 * Finds the cluster addresses of nodes that the cluster file specifies by DNS name or ssh_config
 * alias. It does not know what the addresses are used for.
 */
@NullMarked
package dev.mainstay.ssh.names;

import org.jspecify.annotations.NullMarked;
