/**
 * The interface to providers of servers. Each provider has a package below this one, and decides
 * nothing.
 */
@NullMarked
package dev.mainstay.features.servers.providers;

import org.jspecify.annotations.NullMarked;
