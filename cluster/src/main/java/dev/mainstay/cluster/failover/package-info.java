/** Keeps applications available when a node fails. See docs/design/node-failover.md. */
@NullMarked
package dev.mainstay.cluster.failover;

import org.jspecify.annotations.NullMarked;
