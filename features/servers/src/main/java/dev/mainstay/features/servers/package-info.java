/**
 * Decides which servers a cluster needs, and creates and deletes them through any provider. See
 * docs/design/servers.md.
 */
@NullMarked
package dev.mainstay.features.servers;

import org.jspecify.annotations.NullMarked;
