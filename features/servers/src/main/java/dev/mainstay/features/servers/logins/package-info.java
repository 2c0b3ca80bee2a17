/**
 * Who may log in to the servers of groups: their SSH keys, and the sources that the provider's
 * firewall allows. It never contacts a provider.
 */
@NullMarked
package dev.mainstay.features.servers.logins;

import org.jspecify.annotations.NullMarked;
