/** Finds machines whose addresses have changed, by their pinned SSH host keys. */
@NullMarked
package dev.mainstay.cluster.discovery;

import org.jspecify.annotations.NullMarked;
